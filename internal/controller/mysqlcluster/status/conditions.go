// SPDX-License-Identifier: Apache-2.0

package status

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/planner"
)

// Conditions computes the conditions; their contracts are the comments in api/v1/conditions.go. Where nothing was
// planned, those that rest on a decision are left as they are: "nothing decided" is not "nobody answers", and an error of
// the operator's own would otherwise wake whoever watches Available.
func Conditions(f Facts) []kube.Condition {
	durable := durableCondition(f)
	list := []kube.Condition{
		durable,
		upToDateCondition(f),
		certificatesCondition(f),
		pausedCondition(f),
		degradedCondition(f, durable),
	}
	if !f.Planned && f.Deleting == "" {
		return list
	}
	available := availableCondition(f)
	return append(list, readyCondition(f, available, durable), available, progressingCondition(f))
}

func isTrue(c kube.Condition) bool { return c.Status == metav1.ConditionTrue }

func yes(t mysqlv1.ConditionType, reason mysqlv1.Reason, message string) kube.Condition {
	return kube.Condition{Type: t, Status: metav1.ConditionTrue, Reason: reason, Message: message}
}

func no(t mysqlv1.ConditionType, reason mysqlv1.Reason, message string) kube.Condition {
	return kube.Condition{Type: t, Status: metav1.ConditionFalse, Reason: reason, Message: message}
}

func unknown(t mysqlv1.ConditionType, reason mysqlv1.Reason, message string) kube.Condition {
	return kube.Condition{Type: t, Status: metav1.ConditionUnknown, Reason: reason, Message: message}
}

// readyCondition: an obstacle that Kubernetes reports comes first, since nothing else can be right before it is gone.
// A single instance is never durable, and that is what was asked for.
func readyCondition(f Facts, available, durable kube.Condition) kube.Condition {
	const t = mysqlv1.ConditionReady
	switch {
	case f.Deleting != "":
		return no(t, mysqlv1.ReasonDeleting, f.Deleting)
	case f.PodFailure.Message != "":
		return no(t, f.PodFailure.Reason, f.PodFailure.Message)
	case !isTrue(available):
		return no(t, available.Reason, available.Message)
	case !isTrue(durable) && durable.Reason != mysqlv1.ReasonSingleInstance:
		return no(t, durable.Reason, durable.Message)
	case len(f.NotReady) > 0:
		return no(t, mysqlv1.ReasonInstancesNotReady, notReadyMessage(f))
	}
	return yes(t, mysqlv1.ReasonAllInstancesReady, fmt.Sprintf("%d of %d instances are Ready", f.Ready, f.Replicas))
}

func notReadyMessage(f Facts) string {
	parts := make([]string, 0, len(f.NotReady))
	for _, name := range f.NotReady {
		if why := f.Why[name]; why != "" {
			name += ": " + why
		}
		parts = append(parts, name)
	}
	return "not Ready: " + strings.Join(parts, "; ")
}

func availableCondition(f Facts) kube.Condition {
	const t = mysqlv1.ConditionAvailable
	available, known := f.Decision.Available.Get()
	switch {
	case f.Deleting != "":
		return no(t, mysqlv1.ReasonDeleting, "the cluster is being deleted")
	case !known:
		return unknown(t, mysqlv1.ReasonPrimaryUnreachable, decisionMessage(f.Decision))
	case available:
		return yes(t, mysqlv1.ReasonPrimaryOpen, f.HA.Primary+" accepts writes")
	}
	return no(t, reasonOf(f.Decision), decisionMessage(f.Decision))
}

// durableCondition speaks of the stored in-sync set: that is what holds every acknowledged write.
func durableCondition(f Facts) kube.Condition {
	const t = mysqlv1.ConditionDurable
	n, need := len(f.HA.InSync), max(f.MinInSync, min(f.Replicas, 2))
	names := make([]string, 0, n)
	for _, m := range f.HA.InSync {
		names = append(names, m.Name)
	}
	message := fmt.Sprintf("%d in sync, %d needed: %s", n, f.MinInSync, strings.Join(slices.Sorted(slices.Values(names)), ", "))
	switch {
	case !f.HA.Bootstrapped:
		return unknown(t, mysqlv1.ReasonNotBootstrapped, "the cluster has no data yet, or has not taken it over")
	case f.Replicas == 1 && len(f.TerminatingPVCs) == 0:
		return no(t, mysqlv1.ReasonSingleInstance, "a single instance has no copy; set replicas to 3 for one that survives the loss of two")
	case n < need:
		return no(t, mysqlv1.ReasonTooFewInSync, message)
	case durableMembers(f) < need:
		return no(t, mysqlv1.ReasonVolumeClaimDeleted, terminatingPVCMessage(f))
	}
	return yes(t, mysqlv1.ReasonInSync, message)
}

func progressingCondition(f Facts) kube.Condition {
	const t = mysqlv1.ConditionProgressing
	switch {
	case f.Deleting != "":
		return yes(t, mysqlv1.ReasonDeleting, f.Deleting)
	case f.Decision.Progressing:
		return yes(t, reasonOf(f.Decision), decisionMessage(f.Decision))
	}
	if f.Decision.Reason == planner.ReasonHealthy || f.Decision.Reason == "" {
		return no(t, mysqlv1.ReasonSteady, "nothing is to be done")
	}
	return no(t, reasonOf(f.Decision), decisionMessage(f.Decision))
}

func upToDateCondition(f Facts) kube.Condition {
	const t = mysqlv1.ConditionUpToDate
	switch {
	case f.Invalid != nil:
		return no(t, mysqlv1.ReasonInvalidSpec, f.Invalid.Error())
	case len(f.Failed) > 0:
		return no(t, mysqlv1.ReasonApplyFailed, strings.Join(f.Failed, "; "))
	case f.SeriesMismatch != "":
		return no(t, mysqlv1.ReasonSeriesRefused, f.SeriesMismatch)
	case f.GrowRefused != "":
		return no(t, mysqlv1.ReasonStorageGrowRefused, f.GrowRefused)
	case len(f.Growing) > 0:
		return no(t, mysqlv1.ReasonStorageGrowing, "growing "+strings.Join(f.Growing, ", "))
	case f.StatefulSetStale:
		return unknown(t, mysqlv1.ReasonWaitingForStatefulSet, "the StatefulSet controller has not looked at the newest pod template yet")
	case len(f.Outdated) > 0:
		return no(t, mysqlv1.ReasonRestartPending,
			"run with older settings or pod template until they are restarted: "+strings.Join(f.Outdated, ", "))
	case f.Paused:
		// Pods are compared with the objects as they were before the pause, so an edit since then would look done.
		return unknown(t, mysqlv1.ReasonPausedByUser, "the cluster is paused, and is not compared with its spec until that ends")
	}
	return yes(t, mysqlv1.ReasonAllUpToDate, "every instance runs what the spec says")
}

func certificatesCondition(f Facts) kube.Condition {
	const t = mysqlv1.ConditionCertificatesValid
	if f.Certificates.Reason != "" {
		return no(t, f.Certificates.Reason, f.Certificates.Message)
	}
	return yes(t, mysqlv1.ReasonCertificatesValid, "certificates are valid and renewed in time")
}

func pausedCondition(f Facts) kube.Condition {
	const t = mysqlv1.ConditionPaused
	if f.Paused {
		return yes(t, mysqlv1.ReasonPausedByUser, "annotation mysql.keelson.dev/paused is \"true\": nothing is changed, but for certificates that would end")
	}
	return no(t, mysqlv1.ReasonNotPaused, "the operator looks after the cluster")
}

func degradedCondition(f Facts, durable kube.Condition) kube.Condition {
	const t = mysqlv1.ConditionDegraded
	switch {
	case len(f.TerminatingPVCs) > 0:
		return yes(t, mysqlv1.ReasonVolumeClaimDeleted, terminatingPVCMessage(f))
	case !isTrue(durable) && durable.Reason != mysqlv1.ReasonSingleInstance:
		return yes(t, durable.Reason, durable.Message)
	case f.Ready < f.Replicas:
		return yes(t, mysqlv1.ReasonInstancesNotReady, notReadyMessage(f))
	case len(f.Hanging) > 0:
		return yes(t, mysqlv1.ReasonInstanceHangs, strings.Join(f.Hanging, "; "))
	case len(f.SlowDisks) > 0:
		return yes(t, mysqlv1.ReasonDiskSlow, fmt.Sprintf("%s: most small writes to the volume take more than %s", strings.Join(f.SlowDisks, ", "), naming.SlowDiskWrite))
	case len(f.OutOfMemory) > 0:
		return yes(t, mysqlv1.ReasonOutOfMemory, strings.Join(f.OutOfMemory, "; "))
	}
	return no(t, mysqlv1.ReasonAllInstancesReady, "every instance is healthy")
}

func reasonOf(d planner.Decision) mysqlv1.Reason {
	if d.Reason == "" {
		return mysqlv1.ReasonSteady
	}
	return mysqlv1.Reason(d.Reason)
}

// decisionMessage is what the planner saw, and why it used none of those it did not use.
func decisionMessage(d planner.Decision) string {
	parts := slices.Clone(d.Because)
	names := make([]string, 0, len(d.Refused))
	for name, why := range d.Refused {
		if !slices.Contains(d.Because, why) { // said once is enough
			names = append(names, name)
		}
	}
	slices.Sort(names)
	for _, name := range names {
		parts = append(parts, "not "+name+": "+d.Refused[name])
	}
	return strings.Join(parts, "; ")
}

// Phases, for people.
const (
	PhasePending      = "Pending"
	PhaseInitializing = "Initializing"
	PhaseRunning      = "Running"
	PhaseDegraded     = "Degraded"
	PhaseUnavailable  = "Unavailable"
	PhaseDeleting     = "Deleting"
)

// Phase sums the conditions up in one word; nothing decides from it.
func Phase(f Facts, list []kube.Condition) string {
	is := func(t mysqlv1.ConditionType) bool {
		return slices.ContainsFunc(list, func(c kube.Condition) bool { return c.Type == t && isTrue(c) })
	}
	first := f.HA.Epoch <= 1 && !f.HA.Opened
	switch {
	case f.Deleting != "":
		return PhaseDeleting
	case is(mysqlv1.ConditionReady):
		return PhaseRunning
	case is(mysqlv1.ConditionAvailable):
		return PhaseDegraded
	case f.HA.Bootstrapping == "" && !f.HA.Bootstrapped:
		return PhasePending
	case first:
		return PhaseInitializing
	}
	return PhaseUnavailable
}

// lasting counts the members of the in-sync set that are not fleeting.
func durableMembers(f Facts) int {
	n := 0
	for _, m := range f.HA.InSync {
		if !slices.Contains(f.TerminatingPVCs, m.Name) {
			n++
		}
	}
	return n
}

func terminatingPVCMessage(f Facts) string {
	message := "volume claims are being deleted, and go with their pods: " + strings.Join(f.TerminatingPVCs, ", ")
	if f.Replicas == 1 {
		return message + ". That is the only copy: set replicas to 3 before its pod ends"
	}
	return message + ". Restart these instances one at a time, while the others are in sync, and each is cloned onto a new volume"
}
