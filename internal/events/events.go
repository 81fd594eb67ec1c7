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

// Event is one thing that happened. It is collected once it has, so that no event tells of what did not happen.
type Event struct {
	Type   string // corev1.EventTypeNormal or Warning
	Reason mysqlv1.Reason
	Action string // what the operator did, in one word
	Note   string
}

// Reasons of events that are no reasons of conditions.
const (
	ReasonPrimaryChanged      mysqlv1.Reason = "PrimaryChanged"
	ReasonBootstrapping       mysqlv1.Reason = "Bootstrapping"
	ReasonBootstrapped        mysqlv1.Reason = "Bootstrapped"
	ReasonOpened              mysqlv1.Reason = "Opened"
	ReasonJoinedInSync        mysqlv1.Reason = "JoinedInSync"
	ReasonLeftInSync          mysqlv1.Reason = "LeftInSync"
	ReasonReplicaLagging      mysqlv1.Reason = "ReplicaLagging"
	ReasonPodReplaced         mysqlv1.Reason = "PodReplaced"
	ReasonVolumesKept         mysqlv1.Reason = "VolumesKept"
	ReasonVolumeGrows         mysqlv1.Reason = "VolumeGrows"
	ReasonSecretRegenerated   mysqlv1.Reason = "SecretRegenerated"
	ReasonCertificatesRenewed mysqlv1.Reason = "CertificatesRenewed"
	ReasonOrderRefused        mysqlv1.Reason = "OrderRefused"
	ReasonRequestDone         mysqlv1.Reason = "RequestDone"
	ReasonRequestRefused      mysqlv1.Reason = "RequestRefused"
)

// ReasonVolumeClaimDeleted is that of the conditions.
const ReasonVolumeClaimDeleted = mysqlv1.ReasonVolumeClaimDeleted

func normal(reason mysqlv1.Reason, action, format string, args ...any) Event {
	return Event{Type: corev1.EventTypeNormal, Reason: reason, Action: action, Note: fmt.Sprintf(format, args...)}
}

func warning(reason mysqlv1.Reason, action, format string, args ...any) Event {
	return Event{Type: corev1.EventTypeWarning, Reason: reason, Action: action, Note: fmt.Sprintf(format, args...)}
}

// PrimaryChanged tells that the primary of record is another one. The epoch tells one change from the next between the same
// two: the same event is not said twice.
func PrimaryChanged(from, to string, epoch int64, because []string) Event {
	if from == "" {
		return normal(ReasonPrimaryChanged, "Elect", "Primary is %s (epoch %d)%s", to, epoch, facts(because))
	}
	return normal(ReasonPrimaryChanged, "Elect", "Primary was %s and is %s now (epoch %d)%s", from, to, epoch, facts(because))
}

// Bootstrapping tells that the first instance was chosen to make the first data.
func Bootstrapping(instance string) Event {
	return normal(ReasonBootstrapping, "Bootstrap", "Making the first data on %s", instance)
}

// Bootstrapped tells that data exists: from here on nothing is initialised from scratch again.
func Bootstrapped(instance string) Event {
	return normal(ReasonBootstrapped, "Bootstrap", "%s has the cluster's first data", instance)
}

// Opened tells that the primary was let open for the first time in this epoch.
func Opened(primary string, epoch int64) Event {
	return normal(ReasonOpened, "Open", "%s accepts writes (epoch %d)", primary, epoch)
}

// InSyncChanged tells who joined and who left the in-sync set.
func InSyncChanged(joined, left []string) []Event {
	var out []Event
	for _, name := range slices.Sorted(slices.Values(joined)) {
		out = append(out, normal(ReasonJoinedInSync, "Grow", "%s holds every acknowledged write from now on", name))
	}
	for _, name := range slices.Sorted(slices.Values(left)) {
		out = append(out, warning(ReasonLeftInSync, "Shrink", "%s is no longer in sync", name))
	}
	return out
}

// ReplicaLagging tells that a replica serves no reads any more until it has caught up.
func ReplicaLagging(instance, service string, rejoinLag time.Duration) Event {
	return warning(ReasonReplicaLagging, "Route", "%s lags, and serves reads through %s once it is less than %s behind", instance, service, rejoinLag)
}

// PodReplaced tells that a pod was deleted that could not start, or not on its node, so that it starts anew with the present template.
func PodReplaced(pod, cause string) Event {
	why := ""
	if cause != "" {
		why = ": " + cause
	}
	return normal(ReasonPodReplaced, "ReplacePod", "Starting pod %s anew%s", pod, why)
}

// VolumeGrows tells that a volume is made larger than storage.size: it fills up, and storage.maxSize allows it, or the others are.
func VolumeGrows(claim, from, to string) Event {
	return normal(ReasonVolumeGrows, "Grow", "Volume claim %s grows from %s to %s, so that its data have room", claim, from, to)
}

// VolumesKept tells which volume claims were not deleted with their cluster although deletionPolicy is Delete.
func VolumesKept(claims []string) Event {
	return warning(ReasonVolumesKept, "Delete",
		"Volume claims %s stay: the operator did not make them, and no instance has found data of this cluster on them", strings.Join(claims, ", "))
}

// VolumeClaimDeleted tells of instances whose volume goes with their pod, since somebody deleted its claim.
func VolumeClaimDeleted(instances []string) Event {
	return warning(ReasonVolumeClaimDeleted, "Observe",
		"Volume claims of %s are being deleted, and go with their pods: the condition Degraded says what to do", strings.Join(instances, ", "))
}

// SecretRegenerated tells that a Secret that was lost has new content.
func SecretRegenerated(name string) Event {
	return warning(ReasonSecretRegenerated, "Regenerate",
		"Secret %s was lost and has new content; instances take it within minutes, and applications that use it must read it again", name)
}

// CertificatesRenewed tells for which instances certificates were issued.
func CertificatesRenewed(instances []string) Event {
	return normal(ReasonCertificatesRenewed, "IssueCertificates", "Issued certificates of %s", strings.Join(instances, ", "))
}

// OrderRefused tells that an instance refused an order.
func OrderRefused(instance, kind string, err error) Event {
	return warning(ReasonOrderRefused, "Order", "%s refused %s: %v", instance, kind, err)
}

// RequestDone tells that the instance that a person asked for is the primary of record. The ID tells whoever waits which
// request is meant, and makes the same question a new one.
func RequestDone(id, instance string) Event {
	return normal(ReasonRequestDone, "Answer", "Request %s: %s is the primary", id, instance)
}

// RequestRefused tells that what a person asked for was not done, or was given up, and why.
func RequestRefused(id, instance string, because []string) Event {
	return warning(ReasonRequestRefused, "Answer", "Request %s: %s was not made the primary%s", id, instance, facts(because))
}

// ConditionFalse tells that a condition became False, or False for another reason.
func ConditionFalse(condition mysqlv1.ConditionType, reason mysqlv1.Reason, message string) Event {
	return warning(reason, "Observe", "Not %s: %s", condition, strings.TrimPrefix(message, "not "+string(condition)+": "))
}

// ConditionUnknown tells that nobody can tell any more how a condition is.
func ConditionUnknown(condition mysqlv1.ConditionType, reason mysqlv1.Reason, message string) Event {
	return warning(reason, "Observe", "Cannot tell whether %s: %s", condition, message)
}

// ConditionTrue tells that a condition is True again.
func ConditionTrue(condition mysqlv1.ConditionType, reason mysqlv1.Reason, message string) Event {
	return normal(reason, "Observe", "%s again: %s", condition, message)
}

func facts(because []string) string {
	if len(because) == 0 {
		return ""
	}
	return ": " + strings.Join(because, "; ")
}
