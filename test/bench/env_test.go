// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// env is the cluster under test, set by TestMain. runs is the number of repetitions, and peerRuns the number for the
// alternative that failovers are compared with.
var (
	env            *framework.Kubernetes
	runs, peerRuns int
)

func TestMain(m *testing.M) {
	var err, bad, worse error
	env, err = framework.Connect()
	runs, bad = strconv.Atoi(cmp.Or(os.Getenv("RUNS"), "5"))
	peerRuns, worse = strconv.Atoi(cmp.Or(os.Getenv("PEER_RUNS"), strconv.Itoa(runs)))
	if err := errors.Join(err, bad, worse); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func eventually(t *testing.T, ask func() error) {
	t.Helper()
	must(t, framework.Poll(t.Context(), 10*time.Minute, ask))
}

// namespace creates a namespace that is deleted when the test ends.
func namespace(t *testing.T) string {
	t.Helper()
	ns := &corev1.Namespace{GenerateName: "bench-"}
	must(t, env.Create(t.Context(), ns))
	t.Cleanup(func() {
		ctx := context.WithoutCancel(t.Context())
		// Delete the StatefulSets first, because they would recreate their pods.
		err := env.DeleteAllOf(ctx, &appsv1.StatefulSet{}, client.InNamespace(ns.Name), client.HasLabels{labelPlain})
		if err := errors.Join(err, env.DeleteNamespace(ctx, ns)); err != nil {
			t.Errorf("delete namespace: %v", err)
		}
	})
	return ns.Name
}

func resources() corev1.ResourceRequirements {
	return corev1.ResourceRequirements{
		Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("50m"), corev1.ResourceMemory: resource.MustParse("512Mi")},
		Limits:   corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("640Mi")},
	}
}

// withOneGiB sets the memory limit, from which the settings of the buffer pool and the applier follow.
func withOneGiB(s *mysqlv1.MySQLClusterSpec) {
	s.Resources.Limits[corev1.ResourceMemory] = resource.MustParse("1Gi")
}

// cluster creates a MySQLCluster, after applying change to its spec, and waits until it is healthy.
func cluster(t *testing.T, ns, name string, replicas int32, change func(*mysqlv1.MySQLClusterSpec)) *mysqlv1.MySQLCluster {
	t.Helper()
	c := &mysqlv1.MySQLCluster{Namespace: ns, Name: name}
	c.Spec.Version, c.Spec.DeletionPolicy, c.Spec.Replicas = env.Version, mysqlv1.DeletionDelete, &replicas
	c.Spec.Storage.Size = resource.MustParse("1Gi")
	c.Spec.Resources = resources()
	if change != nil {
		change(&c.Spec)
	}
	must(t, env.Create(t.Context(), c))
	eventually(t, func() error { return healthy(t.Context(), c) })
	return c
}

func healthy(ctx context.Context, c *mysqlv1.MySQLCluster) error {
	now, err := env.Read(ctx, c)
	if err != nil {
		return err
	}
	return framework.Healthy(now)
}

// title returns a heading with the subject, the environment and the commit of a measurement.
func title(t *testing.T, what string) string {
	t.Helper()
	commit, err := exec.CommandContext(t.Context(), "git", "describe", "--always", "--dirty").Output()
	must(t, err)
	return fmt.Sprintf("\n%s: MySQL %s, %d runs, %d CPUs, commit %s, %s\n", what, env.Version, runs, runtime.NumCPU(),
		strings.TrimSpace(string(commit)), time.Now().Format(time.DateOnly))
}
