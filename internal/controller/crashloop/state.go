// SPDX-License-Identifier: Apache-2.0

package crashloop

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/diagnosis"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
)

// +kubebuilder:rbac:groups="",resources=configmaps,verbs=create;get;list;patch;watch

const (
	// keyState is the key of the ConfigMap that holds the progress. Each other key is a report.
	keyState = "state.json"
	// maxReports is how many reports the ConfigMap keeps.
	maxReports = 5
	fieldOwner = "mysql-operator/diagnosis"
)

// ConfigMapName returns the name of the ConfigMap with the reports of a cluster.
func ConfigMapName(cluster string) string { return cluster + "-diagnosis" }

// progress is what a restarted operator must know.
type progress struct {
	// Reported lists the instances whose current incident has a report.
	Reported []string `json:"reported,omitempty"`
	// Latest is the file name of the latest report.
	Latest string `json:"latest,omitempty"`
	// Pending is set until the latest report is in its final place and has been announced.
	Pending *pending `json:"pending,omitempty"`
}

type pending struct {
	Since   time.Time `json:"since"`
	Summary string    `json:"summary"`
}

// state is the content of the ConfigMap.
type state struct {
	progress

	cluster *mysqlv1.MySQLCluster
	reports map[string]string
	// stored is nil until the first report is written.
	stored *corev1.ConfigMap
}

func (r *Reconciler) load(ctx context.Context, cluster *mysqlv1.MySQLCluster) (*state, error) {
	s := &state{cluster: cluster, reports: map[string]string{}}
	stored := &corev1.ConfigMap{}
	err := r.Client.Get(ctx, client.ObjectKey{Namespace: cluster.Namespace, Name: ConfigMapName(cluster.Name)}, stored)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("get ConfigMap %s: %w", ConfigMapName(cluster.Name), err)
	}
	// An earlier cluster of the same name may have left it behind. save then adopts it, with its reports.
	if _, ours := stored.Data[keyState]; !metav1.IsControlledBy(stored, cluster) && (!ours || stored.Labels[naming.LabelCluster] != cluster.Name) {
		return s, nil
	}
	s.stored = stored
	if !metav1.IsControlledBy(stored, cluster) || json.Unmarshal([]byte(stored.Data[keyState]), &s.progress) != nil {
		s.progress = progress{} // after a manual edit, one report too many is better than no more reports
	}
	maps.Copy(s.reports, stored.Data)
	maps.DeleteFunc(s.reports, func(key, _ string) bool { return !strings.HasPrefix(key, diagnosis.FilePrefix) })
	return s, nil
}

// dueInstances returns the instances to report now. Those that began to crash a little later share the report.
func (s *state) dueInstances(now time.Time, loops map[string]diagnosis.Loop) []string {
	if s.Pending != nil || s.Latest == diagnosis.FileName(now) {
		return nil
	}
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(loops)), func(name string) bool {
		return !loops[name].IsLooping() || slices.Contains(s.Reported, name)
	})
	if !slices.ContainsFunc(names, func(name string) bool { return loops[name].IsDue(now) }) {
		return nil
	}
	return names
}

// save writes the state if it has changed, and fails if the ConfigMap has changed since it was read.
func (r *Reconciler) save(ctx context.Context, s *state) error {
	if s.stored == nil && s.Latest == "" {
		return nil
	}
	text, err := json.Marshal(s.progress)
	if err != nil {
		return fmt.Errorf("encode the diagnosis state: %w", err)
	}
	want := s.configMap()
	want.Data = maps.Clone(s.reports)
	want.Data[keyState] = string(text)
	switch {
	case s.stored == nil:
		err = r.Client.Create(ctx, want, client.FieldOwner(fieldOwner))
	case resources.Inherited(s.cluster).SetOn(want.DeepCopy()) || !maps.Equal(s.stored.Data, want.Data):
		resources.Inherited(s.cluster).SetOn(want)
		err = kube.PatchExact(ctx, r.Client, s.stored, want, fieldOwner)
	}
	if err != nil {
		return fmt.Errorf("write ConfigMap %s: %w", want.Name, err)
	}
	s.stored = want
	return nil
}

func (s *state) configMap() *corev1.ConfigMap {
	if s.stored != nil {
		out := s.stored.DeepCopy()
		if !metav1.IsControlledBy(out, s.cluster) {
			out.OwnerReferences = []metav1.OwnerReference{backuppod.OwnedBy(s.cluster, "MySQLCluster")}
		}
		return out
	}
	out := &corev1.ConfigMap{
		Namespace: s.cluster.Namespace, Name: ConfigMapName(s.cluster.Name),
		Labels:          map[string]string{naming.LabelCluster: s.cluster.Name, naming.LabelAppManagedBy: naming.AppManagedBy},
		OwnerReferences: []metav1.OwnerReference{backuppod.OwnedBy(s.cluster, "MySQLCluster")},
	}
	resources.Inherited(s.cluster).SetOn(out)
	return out
}
