// SPDX-License-Identifier: Apache-2.0

package events

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// Event is a Kubernetes event. Create it only after the action that it describes has succeeded.
type Event struct {
	Type   string // corev1.EventTypeNormal or Warning
	Reason mysqlv1.Reason
	Action string // what the operator did, in one word
	Note   string
}

// Reasons that are used only by events.
const (
	ReasonPrimaryChanged      mysqlv1.Reason = "PrimaryChanged"
	ReasonSwitchoverStarted   mysqlv1.Reason = "SwitchoverStarted"
	ReasonSwitchoverAborted   mysqlv1.Reason = "SwitchoverAborted"
	ReasonBootstrapping       mysqlv1.Reason = "Bootstrapping"
	ReasonBootstrapped        mysqlv1.Reason = "Bootstrapped"
	ReasonAdopted             mysqlv1.Reason = "Adopted"
	ReasonDiscarded           mysqlv1.Reason = "TransactionsDiscarded"
	ReasonOpened              mysqlv1.Reason = "Opened"
	ReasonJoinedInSync        mysqlv1.Reason = "JoinedInSync"
	ReasonLeftInSync          mysqlv1.Reason = "LeftInSync"
	ReasonReplicaLagging      mysqlv1.Reason = "ReplicaLagging"
	ReasonPodReplaced         mysqlv1.Reason = "PodReplaced"
	ReasonPodRestarted        mysqlv1.Reason = "PodRestarted"
	ReasonVolumesKept         mysqlv1.Reason = "VolumesKept"
	ReasonVolumeGrows         mysqlv1.Reason = "VolumeGrows"
	ReasonSecretRegenerated   mysqlv1.Reason = "SecretRegenerated"
	ReasonCertificatesRenewed mysqlv1.Reason = "CertificatesRenewed"
	ReasonOrderRefused        mysqlv1.Reason = "OrderRefused"
	ReasonRequestDone         mysqlv1.Reason = "RequestDone"
	ReasonRequestRefused      mysqlv1.Reason = "RequestRefused"
)

// ReasonVolumeClaimDeleted is shared with the conditions.
const ReasonVolumeClaimDeleted = mysqlv1.ReasonVolumeClaimDeleted

func normal(reason mysqlv1.Reason, action, format string, args ...any) Event {
	return Event{Type: corev1.EventTypeNormal, Reason: reason, Action: action, Note: fmt.Sprintf(format, args...)}
}

func warning(reason mysqlv1.Reason, action, format string, args ...any) Event {
	return Event{Type: corev1.EventTypeWarning, Reason: reason, Action: action, Note: fmt.Sprintf(format, args...)}
}

// PrimaryChanged is recorded when another instance becomes the primary. The epoch distinguishes repeated changes
// between the same two instances.
func PrimaryChanged(from, to string, epoch int64, because []string) Event {
	if from == "" {
		return normal(ReasonPrimaryChanged, "Elect", "Primary is %s (epoch %d)%s", to, epoch, facts(because))
	}
	return normal(ReasonPrimaryChanged, "Elect", "Primary changed from %s to %s (epoch %d)%s", from, to, epoch, facts(because))
}

// SwitchoverStarted is recorded when the primary begins to close for a switchover. It names the cause.
func SwitchoverStarted(from string, epoch int64, because []string) Event {
	return normal(ReasonSwitchoverStarted, "Switchover", "Closing %s (epoch %d)%s", from, epoch, facts(because))
}

// SwitchoverAborted is recorded when a switchover ends and the primary has not changed.
func SwitchoverAborted(to string, because []string) Event {
	return warning(ReasonSwitchoverAborted, "Switchover", "The switchover to %s was aborted%s", to, facts(because))
}

// Bootstrapping is recorded when an instance is chosen to initialize the cluster's data.
func Bootstrapping(instance string) Event {
	return normal(ReasonBootstrapping, "Bootstrap", "Initializing the data directory on %s", instance)
}

// Bootstrapped is recorded when the cluster has data. The operator never initializes the cluster again after this.
func Bootstrapped(instance string) Event {
	return normal(ReasonBootstrapped, "Bootstrap", "The cluster's data is initialized on %s", instance)
}

// Adopted is recorded when a new MySQLCluster takes over the data on existing PVCs.
func Adopted(instance string) Event {
	return normal(ReasonAdopted, "Bootstrap", "Adopted the existing data of %s; spec.bootstrap did not run", instance)
}

// Opened is recorded when the primary is first allowed to accept writes in an epoch.
func Opened(primary string, epoch int64) Event {
	return normal(ReasonOpened, "Open", "%s accepts writes (epoch %d)", primary, epoch)
}

// TransactionsDiscarded is recorded when an instance has transactions that the primary lacks, and the operator decides
// to remove them. No client was told that they were committed.
func TransactionsDiscarded(count int64, gtids string) Event {
	return warning(ReasonDiscarded, "Discard", "Discarding transactions that are not part of the cluster's history (%d): %s", count, gtids)
}

// InSyncChanged is recorded when an instance joins or leaves the in-sync set.
func InSyncChanged(joined, left []string, requested func(instance string) bool) []Event {
	var out []Event
	for _, name := range slices.Sorted(slices.Values(joined)) {
		out = append(out, normal(ReasonJoinedInSync, "Grow", "%s joined the in-sync set", name))
	}
	for _, name := range slices.Sorted(slices.Values(left)) {
		if requested(name) {
			out = append(out, normal(ReasonLeftInSync, "Shrink", "%s left the in-sync set for a requested change", name))
			continue
		}
		out = append(out, warning(ReasonLeftInSync, "Shrink", "%s left the in-sync set", name))
	}
	return out
}

// ReplicaLagging is recorded when a replica is removed from the read-only Service until it catches up.
func ReplicaLagging(instance, service string, rejoinLag time.Duration) Event {
	return warning(ReasonReplicaLagging, "Route", "%s is lagging; it will serve reads through %s when it is less than %s behind", instance, service, rejoinLag)
}

// PodReplaced is recorded when the operator deletes a pod that cannot start, or is stuck on a node that is not ready,
// so that it is recreated from the current template.
func PodReplaced(pod, cause string) Event {
	why := ""
	if cause != "" {
		why = ": " + cause
	}
	return normal(ReasonPodReplaced, "ReplacePod", "Recreating pod %s%s", pod, why)
}

// VolumeGrows is recorded when a PVC is expanded beyond storage.size, because it is filling up and storage.maxSize
// allows it, or to match the other volumes. It is also recorded when the default backup PVC is expanded.
func VolumeGrows(claim, from, to string) Event {
	return normal(ReasonVolumeGrows, "Grow", "Expanding PVC %s from %s to %s", claim, from, to)
}

// VolumesKept is recorded when PVCs are retained although deletionPolicy is Delete.
func VolumesKept(claims []string) Event {
	return warning(ReasonVolumesKept, "Delete",
		"Retained PVCs %s: the operator did not create them, and no instance found this cluster's data on them", strings.Join(claims, ", "))
}

// VolumeClaimDeleted is recorded when the PVC of a running instance is deleted. The data is lost when the pod is
// deleted.
func VolumeClaimDeleted(instances []string) Event {
	return warning(ReasonVolumeClaimDeleted, "Observe",
		"PVC deletion is pending for %s; each PVC will be removed with its pod. See the Degraded condition for what to do", strings.Join(instances, ", "))
}

// SecretRegenerated is recorded when the operator generates new passwords for a Secret that was deleted or emptied.
func SecretRegenerated(name string) Event {
	return warning(ReasonSecretRegenerated, "Regenerate",
		"Secret %s was missing and has been regenerated; instances apply it within minutes, and applications that use it must reload it", name)
}

// CertificatesRenewed is recorded when instance certificates are issued or renewed.
func CertificatesRenewed(instances []string) Event {
	return normal(ReasonCertificatesRenewed, "IssueCertificates", "Issued certificates for %s", strings.Join(instances, ", "))
}

// OrderRefused is recorded when an instance rejects a command from the operator.
func OrderRefused(instance, kind string, err error) Event {
	return warning(ReasonOrderRefused, "Order", "%s rejected the %s command: %v", instance, kind, err)
}

// OrderPostponed is recorded when an instance rejects a command during a requested change, initialization or clone.
func OrderPostponed(instance, kind string, err error) Event {
	return normal(ReasonOrderRefused, "Order", "%s cannot accept the %s command yet: %v", instance, kind, err)
}

// RequestDone is recorded when the instance named in a promote request has become the primary. The ID identifies the
// request.
func RequestDone(id, instance string) Event {
	return normal(ReasonRequestDone, "Answer", "Request %s: %s is the primary", id, instance)
}

// RequestRefused is recorded when a promote request is rejected or aborted.
func RequestRefused(id, instance string, because []string) Event {
	return warning(ReasonRequestRefused, "Answer", "Request %s: %s was not promoted%s", id, instance, facts(because))
}

// PodRestarted is recorded when the operator deletes a pod because of `kubectl mysql restart`.
func PodRestarted(id, instance string) Event {
	return normal(ReasonPodRestarted, "RestartPod", "Request %s: restarting %s", id, instance)
}

// RestartRefused is recorded when a restart request is rejected, for example because another instance is down.
func RestartRefused(id, instance, cause string) Event {
	return warning(ReasonRequestRefused, "Answer", "Request %s: %s was not restarted: %s", id, instance, cause)
}

// ConditionFalse is recorded when a condition becomes False, or stays False with a new reason that needs user action.
func ConditionFalse(condition mysqlv1.ConditionType, reason mysqlv1.Reason, message string) Event {
	return warning(reason, "Observe", "Not %s: %s", condition, strings.TrimPrefix(message, "not "+string(condition)+": "))
}

// ConditionUnknown is recorded when a condition changes from True to Unknown.
func ConditionUnknown(condition mysqlv1.ConditionType, reason mysqlv1.Reason, message string) Event {
	return warning(reason, "Observe", "%s is unknown: %s", condition, message)
}

// ConditionChanging is recorded when a condition stops being True because of a requested change.
func ConditionChanging(condition mysqlv1.ConditionType, reason mysqlv1.Reason, message string) Event {
	return normal(reason, "Observe", "Not %s for now: %s", condition, message)
}

// ConditionTrue is recorded when a condition becomes True.
func ConditionTrue(condition mysqlv1.ConditionType, reason mysqlv1.Reason, message string) Event {
	return normal(reason, "Observe", "Now %s: %s", condition, message)
}

func facts(because []string) string {
	if len(because) == 0 {
		return ""
	}
	return ": " + strings.Join(because, "; ")
}
