// SPDX-License-Identifier: Apache-2.0

package autopilot

import (
	"cmp"
	"context"
	"slices"
	"strings"

	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/advice"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/rules"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
)

// slowWindows is how long AllDisksSlow must stand. The move copies all data, so a short peak must not cause it.
const slowWindows = 6

// wantedClass returns the StorageClass to move to now, or "", and the position of the recommendation for it.
func (s *scope) wantedClass(a *mysqlv1.AutopilotStatus) (class string, at int) {
	placement := s.cluster.Spec.Autopilot.Placement
	if !s.policy.Auto || placement == nil || a == nil || a.Action != nil ||
		placement.FasterStorageClass == ptr.Deref(resources.StorageClass(s.cluster), "") {
		return "", 0
	}
	at = slices.IndexFunc(a.Recommendations, func(r mysqlv1.AutopilotRecommendation) bool { return r.Reason == string(rules.AllDisksSlow) })
	if at < 0 || s.now.Sub(a.Recommendations[at].Time.Time) < slowWindows*s.policy.Window ||
		operation.WaitForPrimary(operation.Tuning, s.cluster) != "" {
		return "", 0
	}
	return placement.FasterStorageClass, at
}

// moveStorage adds the faster class to a status that is about to be stored, and returns the record of that. The
// cluster's controller then replaces the volumes.
func (r *Reconciler) moveStorage(ctx context.Context, s *scope, a *mysqlv1.AutopilotStatus) *mysqlv1.AutopilotRecord {
	class, at := s.wantedClass(a)
	if class == "" {
		return nil
	}
	// A PVC of a mistyped class never binds, so no lost volume could be replaced.
	const obstacle = "; spec.autopilot.placement.fasterStorageClass cannot be used: "
	evidence, _, _ := strings.Cut(a.Recommendations[at].Evidence, obstacle)
	if err := r.Uncached.Get(ctx, client.ObjectKey{Name: class}, &storagev1.StorageClass{}); err != nil {
		a.Recommendations[at].Evidence = kube.Truncate(evidence+obstacle+err.Error(), maxText)
		return nil
	}
	const maxFrom = 128
	s.setClass(a, class)
	record := mysqlv1.AutopilotRecord{Result: mysqlv1.AutopilotInconclusive, Time: metav1.NewTime(s.now)}
	record.AutopilotChange = mysqlv1.AutopilotChange{
		Job: mysqlv1.JobStorage, Reason: string(rules.AllDisksSlow), Evidence: evidence, StartTime: record.Time,
		From: kube.Truncate(cmp.Or(a.Basis.StorageClassName, "the default class"), maxFrom), To: class,
		Message: "the volumes are being replaced, as the condition UpToDate shows; the move is not verified or undone",
	}
	a.History, a.Recommendations[at].Evidence = advice.TrimHistory(append(a.History, record)), evidence
	return &record
}

func (s *scope) setClass(a *mysqlv1.AutopilotStatus, class string) {
	if class != "" {
		a.Applied.StorageClassName, a.Basis.StorageClassName = class, ptr.Deref(s.cluster.Spec.Storage.StorageClassName, "")
	}
}
