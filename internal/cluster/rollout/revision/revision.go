// SPDX-License-Identifier: Apache-2.0

package revision

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// nameBytes is the length of a name. It only has to distinguish the revisions of one cluster.
const nameBytes = 5

// Spec holds the fields of a MySQLClusterSpec that are rolled out. Its JSON form determines the name of a revision, so
// a new field must be omitted while it is unset. Otherwise an operator upgrade would restart every instance.
type Spec struct {
	Version          string                        `json:"version,omitempty"`
	Image            string                        `json:"image,omitempty"`
	ImagePullSecrets []corev1.LocalObjectReference `json:"imagePullSecrets,omitempty"`
	Resources        corev1.ResourceRequirements   `json:"resources,omitzero"`
	MySQL            mysqlv1.MySQLSpec             `json:"mysql,omitzero"`
	PodTemplate      *mysqlv1.PodTemplateSpec      `json:"podTemplate,omitempty"`
	Placement        mysqlv1.PlacementSpec         `json:"placement,omitzero"`
	TopQueries       *int32                        `json:"topQueries,omitempty"`
	SlowQueryTime    *metav1.Duration              `json:"slowQueryTime,omitempty"`
}

// Revision is one state of the rolled-out fields. It shares maps and slices with its source; do not modify them.
type Revision struct {
	Name string
	Spec Spec
}

// Of returns the revision that a cluster's spec asks for.
func Of(cluster *mysqlv1.MySQLCluster) Revision {
	s := &cluster.Spec
	spec := Spec{
		Version: s.Version, Image: s.Image, ImagePullSecrets: s.ImagePullSecrets,
		Resources: orZero(s.Resources), MySQL: orZero(s.MySQL), Placement: orZero(s.Placement),
		TopQueries: s.Monitoring.TopQueries, SlowQueryTime: s.Monitoring.SlowQueryTime,
	}
	if t := s.PodTemplate; t != nil && !equality.Semantic.DeepEqual(*t, mysqlv1.PodTemplateSpec{}) {
		spec.PodTemplate = t
	}
	sum := sha256.Sum256([]byte(spec.encode()))
	return Revision{Name: hex.EncodeToString(sum[:nameBytes]), Spec: spec}
}

// orZero replaces a value that holds only empty maps and lists with the zero value. Without it, a tool that adds
// `config: {}` to a manifest would restart the instances.
func orZero[T any](value T) T {
	var zero T
	if equality.Semantic.DeepEqual(value, zero) {
		return zero
	}
	return value
}

func (s Spec) encode() string {
	text, err := json.Marshal(s)
	if err != nil {
		// Only a podTemplate.spec that is not JSON can cause this, and the API server stores none.
		return fmt.Sprintf("invalid: %v", err)
	}
	return string(text)
}

// Status returns the revision as it is stored in status.rollout.revisions.
func (r Revision) Status() mysqlv1.RevisionStatus {
	return mysqlv1.RevisionStatus{Name: r.Name, Spec: r.Spec.encode()}
}

// Stored returns a revision from a cluster's status, and whether it is there.
func Stored(cluster *mysqlv1.MySQLCluster, name string) (Revision, bool) {
	if cluster.Status.Rollout == nil {
		return Revision{}, false
	}
	for _, stored := range cluster.Status.Rollout.Revisions {
		if r := (Revision{Name: name}); stored.Name == name && json.Unmarshal([]byte(stored.Spec), &r.Spec) == nil {
			return r, true
		}
	}
	return Revision{}, false
}

// Known returns the stored revisions, followed by that of the spec.
func Known(cluster *mysqlv1.MySQLCluster) (list []mysqlv1.RevisionStatus) {
	desired := Of(cluster)
	if status := cluster.Status.Rollout; status != nil {
		list = slices.DeleteFunc(slices.Clone(status.Revisions), func(r mysqlv1.RevisionStatus) bool { return r.Name == desired.Name })
	}
	return append(list, desired.Status())
}

// Apply returns a shallow copy of a cluster whose spec has the fields of the revision.
func (r Revision) Apply(cluster *mysqlv1.MySQLCluster) *mysqlv1.MySQLCluster {
	out := *cluster
	s := &out.Spec
	s.Version, s.Image, s.ImagePullSecrets = r.Spec.Version, r.Spec.Image, r.Spec.ImagePullSecrets
	s.Resources, s.MySQL, s.PodTemplate, s.Placement = r.Spec.Resources, r.Spec.MySQL, r.Spec.PodTemplate, r.Spec.Placement
	s.Monitoring.TopQueries, s.Monitoring.SlowQueryTime = r.Spec.TopQueries, r.Spec.SlowQueryTime
	return &out
}

// Effective returns a cluster with its last good revision, or unchanged if it has none. Pods other than the instances
// use it, so that an image or a placement that is unproven or was rolled back does not break backups.
func Effective(cluster *mysqlv1.MySQLCluster) *mysqlv1.MySQLCluster {
	if status := cluster.Status.Rollout; status != nil {
		if good, found := Stored(cluster, status.LastGoodRevision); found {
			return good.Apply(cluster)
		}
	}
	return cluster
}

// ChangesImage reports whether pods may get another version or image than that of the last good revision. That is so
// from the edit until the update has failed, passed its point of no return or finished.
func ChangesImage(cluster *mysqlv1.MySQLCluster) bool {
	status := cluster.Status.Rollout
	if status == nil || status.FailedRevision != "" || status.Phase == mysqlv1.RolloutPreflightFailed {
		return false
	}
	good, found := Stored(cluster, status.LastGoodRevision)
	return found && (good.Spec.Version != cluster.Spec.Version || good.Spec.Image != cluster.Spec.Image)
}

// Change says which parts of two revisions differ.
type Change struct {
	// Image is true if version or image differs.
	Image bool
	// Pod is true if imagePullSecrets, podTemplate or placement differs.
	Pod bool
	// Resources is true if resources differs.
	Resources bool
	// Settings is true if mysql, monitoring.topQueries or monitoring.slowQueryTime differs.
	Settings bool
}

// Diff compares two revisions.
func Diff(from, to Revision) Change {
	a, b := from.Spec, to.Spec
	pod := func(s Spec) string {
		return Spec{ImagePullSecrets: s.ImagePullSecrets, PodTemplate: s.PodTemplate, Placement: s.Placement}.encode()
	}
	settings := func(s Spec) Spec {
		return Spec{MySQL: s.MySQL, TopQueries: s.TopQueries, SlowQueryTime: s.SlowQueryTime}
	}
	return Change{
		Image:     a.Version != b.Version || a.Image != b.Image,
		Pod:       pod(a) != pod(b),
		Resources: !equality.Semantic.DeepEqual(a.Resources, b.Resources),
		Settings:  !equality.Semantic.DeepEqual(settings(a), settings(b)),
	}
}

// NeedsRestart reports whether the change always needs a new pod. Resources and settings may not.
func (c Change) NeedsRestart() bool { return c.Image || c.Pod }
