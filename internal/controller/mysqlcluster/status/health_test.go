// SPDX-License-Identifier: Apache-2.0

package status

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/testing/golden"
)

// test/gitops runs the Argo CD and Flux health checks against these golden files.
func TestStatusGoldenFiles(t *testing.T) {
	const directory = "testdata/health"
	written := map[string]bool{}
	for name, change := range map[string]func(*Facts){
		"ready": func(*Facts) {},
		"waiting for instances": func(f *Facts) {
			f.HA, f.Ready, f.NotReady = mysqlv1.HAStatus{}, 0, []string{"c-0"}
			f.Decision = planner.Decision{Reason: planner.ReasonBootstrapWaiting, Available: planner.Of(false), Progressing: true, Because: []string{"c-0 did not answer yet"}}
		},
		"first data is made": func(f *Facts) {
			f.HA, f.Ready, f.NotReady = mysqlv1.HAStatus{Bootstrapping: "c-0", Epoch: 1}, 0, []string{"c-0", "c-1", "c-2"}
			f.Decision = planner.Decision{Reason: planner.ReasonBootstrapping, Available: planner.Of(false), Progressing: true, Because: []string{"c-0 is initializing the data directory"}}
		},
		"failover": func(f *Facts) {
			f.Ready, f.NotReady = 2, []string{"c-0"}
			f.Decision = planner.Decision{Reason: planner.ReasonPrimaryDown, Available: planner.Of(false), Progressing: true, Because: []string{"mysqld of c-0 does not run"}}
		},
		"replica is down": func(f *Facts) { f.Ready, f.NotReady = 2, []string{"c-2"} },
		"image cannot be pulled": func(f *Facts) {
			f.PodFailure = Problem{Reason: mysqlv1.ReasonImagePullFailed, Message: "c-2: container mysql: ErrImagePull: not found"}
			f.Ready, f.NotReady = 2, []string{"c-2"}
		},
		"no node has room": func(f *Facts) {
			f.PodFailure = Problem{Reason: mysqlv1.ReasonPodUnschedulable, Message: "c-2: 0/3 nodes are available"}
			f.Ready, f.NotReady = 2, []string{"c-2"}
		},
		"setting waits for a restart": func(f *Facts) { f.Outdated = []string{"c-0", "c-1", "c-2"} },
		"change is rolling out": func(f *Facts) {
			f.Rollout = mysqlv1.RolloutStatus{Phase: mysqlv1.RolloutCanary, Instance: "c-2", Message: "restarting c-2"}
		},
		"instance is being added": func(f *Facts) {
			f.Ready, f.NotReady, f.Change.Instances, f.Outdated = 2, []string{"c-2"}, []string{"c-2"}, []string{"c-0", "c-1"}
		},
		"change was rolled back": func(f *Facts) {
			f.Rollout = mysqlv1.RolloutStatus{Phase: mysqlv1.RolloutRolledBack, LastGoodRevision: "a", FailedRevision: "b", Failure: "c-2: mysqld exited"}
		},
		"volumes grow":        func(f *Facts) { f.Growing = []string{"data-c-0"} },
		"volumes cannot grow": func(f *Facts) { f.GrowRefused = "StorageClass local does not let its volumes grow" },
		"paused":              func(f *Facts) { f.Paused = true },
		"single instance":     func(f *Facts) { f.Replicas, f.Ready, f.MinInSync, f.HA.InSync = 1, 1, 1, f.HA.InSync[:1] },
	} {
		t.Run(name, func(t *testing.T) {
			f := healthyFacts()
			change(&f)
			text, err := yaml.Marshal(clusterWith(f))
			if err != nil {
				t.Fatal(err)
			}
			file := filepath.Join(directory, strings.ReplaceAll(name, " ", "-")+".golden.yaml")
			written[file] = true
			golden.Compare(t, file, text)
		})
	}
	golden.NoOrphans(t, directory, written)
}

// clusterWith returns what a client reads when the facts are these.
func clusterWith(f Facts) *mysqlv1.MySQLCluster {
	const generation = 2
	list := Conditions(f)
	cluster := &mysqlv1.MySQLCluster{
		APIVersion: mysqlv1.GroupVersion.String(), Kind: "MySQLCluster",
		Namespace: "shop", Name: "c", Generation: generation,
		Status: mysqlv1.MySQLClusterStatus{
			ObservedGeneration: generation, Phase: Phase(f, list), ReadyReplicas: int32(f.Ready), Primary: f.HA.Primary, HA: &f.HA,
		},
	}
	for _, c := range list {
		cluster.Status.Conditions = kube.SetCondition(cluster.Status.Conditions, c, generation, time.Unix(1_800_000_000, 0).UTC())
	}
	return cluster
}
