// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"context"
	"errors"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// maxSuspect is the limit of status.backup.suspect.
const maxSuspect = 100

// thisSite stands for all instances of a standby.
const thisSite = "this site"

// mayHold reports whether a backup may have the data of a replica that has differed. Releases before 0.6.0 did not
// record the donor.
func mayHold(b *mysqlv1.MySQLBackup, d mysqlv1.ReplicaDifference) bool {
	return (b.Status.Donor == d.Name || d.Name == thisSite || b.Status.Donor == "" && d.Name != naming.StandbySite) &&
		!b.Status.CompletionTime.Before(d.CleanTime) && !d.EndTime.Before(b.Status.StartTime)
}

// disputed returns the replicas that differ or did. While one of them is kept, the primary may be the wrong copy, so it
// is added for the time until the difference was found. Its later backups hold what clients have seen.
func (s *state) disputed() []mysqlv1.ReplicaDifference {
	list := slices.Clone(ptr.Deref(s.cluster.Status.Verification, mysqlv1.VerificationStatus{}).Differences)
	for _, d := range s.cluster.Status.Differences() {
		if d.RepairFrom == "" && d.Name != naming.StandbySite {
			d.Name, d.EndTime = s.cluster.Status.Primary, new(s.condition(mysqlv1.ConditionReplicasVerified).LastTransitionTime)
			list = append(list, d)
		}
	}
	if s.cluster.Status.SiteDiffers() {
		list = append(list, mysqlv1.ReplicaDifference{Name: thisSite, CleanTime: s.cluster.Status.Sites.DiffersSince})
	}
	return list
}

// markSuspect gives the condition Suspect to backups, and lists them in the status. The list does not depend on the
// writes.
func (r *Reconciler) markSuspect(ctx context.Context, s *state) (err error) {
	differences := s.disputed()
	s.status.Suspect = nil
	for _, b := range s.backups.InPhase(mysqlv1.OperationCompleted).Where(isFull) {
		at := slices.IndexFunc(differences, func(d mysqlv1.ReplicaDifference) bool { return mayHold(b, d) })
		isNew := at >= 0 && b.Status.Timeline == s.timeline() && !spec.Suspect(b)
		if (isNew || spec.Suspect(b)) && !spec.Expired(b) {
			s.status.Suspect = append(s.status.Suspect, b.Status.SnapshotID)
		}
		if isNew {
			marked := b.DeepCopy()
			marked.Status.Conditions = kube.SetCondition(marked.Status.Conditions, kube.Condition{
				Type: mysqlv1.ConditionSuspect, Status: metav1.ConditionTrue, Reason: mysqlv1.ReasonDonorDiffered,
				Message: "it may have the data of " + differences[at].Name + ", which was found to differ from another instance",
			}, b.Generation, s.now)
			err = errors.Join(err, client.IgnoreNotFound(kube.StoreStatus(ctx, r.Client, naming.OwnerBackup, b, marked)))
		}
	}
	slices.Sort(s.status.Suspect) // an ID begins with the time
	s.status.Suspect = s.status.Suspect[max(len(s.status.Suspect)-maxSuspect, 0):]
	return err
}

// lastIsSuspect goes by the stored status, from which the next backup takes the list for its manifest.
func (s *state) lastIsSuspect() bool {
	last := s.lastFull()
	return last != nil && slices.Contains(spec.SuspectIDs(s.cluster), last.Status.SnapshotID)
}
