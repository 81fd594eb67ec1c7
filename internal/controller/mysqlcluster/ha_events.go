// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// switchoverEvents returns the event for a stored decision that starts or aborts a switchover.
func switchoverEvents(before mysqlv1.HAStatus, d planner.Decision) []events.Event {
	switch {
	case d.Persist.Step == before.Step:
		return nil
	case d.Reason == planner.ReasonSwitchingOver:
		return []events.Event{events.SwitchoverStarted(before.Primary, before.Epoch, d.Because)}
	case d.Reason == planner.ReasonSwitchoverGivenUp:
		return []events.Event{events.SwitchoverAborted(before.Target, d.Because)}
	}
	return nil
}

// answerEvents returns the event for the result of a promote request. A refusal changes neither the cluster nor its
// conditions, so the event is its only record.
func answerEvents(before, after mysqlv1.HAStatus, r planner.Request, because []string) []events.Event {
	switch {
	case r.ID == "" || after.Answered != r.ID || before.Answered == r.ID:
		return nil
	case after.Primary == r.Promote:
		return []events.Event{events.RequestDone(r.ID, r.Promote)}
	}
	return []events.Event{events.RequestRefused(r.ID, r.Promote, because)}
}

// haEvents returns the events for the differences between two stored HA states. requested reports whether an instance
// is expected to leave the in-sync set.
func haEvents(before, after mysqlv1.HAStatus, because []string, requested func(string) bool) []events.Event {
	var out []events.Event
	if after.Bootstrapping != "" && before.Bootstrapping == "" {
		out = append(out, events.Bootstrapping(after.Bootstrapping))
	}
	if after.Bootstrapped && !before.Bootstrapped {
		out = append(out, firstDataEvent(after))
	}
	if after.Primary != before.Primary && after.Primary != "" {
		out = append(out, events.PrimaryChanged(before.Primary, after.Primary, after.Epoch, because))
	}
	joined, left := memberChanges(before.InSync, after.InSync)
	out = append(out, events.InSyncChanged(joined, left, requested)...)
	if discarded := newlyDiscarded(before, after); !discarded.IsEmpty() {
		out = append(out, events.TransactionsDiscarded(discarded.Count(), discarded.String()))
	}
	if beginsWrites(before, after) {
		out = append(out, events.Opened(after.Primary, after.Epoch))
	}
	return out
}

func newlyDiscarded(before, after mysqlv1.HAStatus) gtid.Set {
	known, _ := gtid.Parse(before.Discarded) // the operator has written both
	now, _ := gtid.Parse(after.Discarded)
	return now.Subtract(known)
}

// firstDataEvent tells new data from adopted data, for which no instance was chosen to initialize.
func firstDataEvent(ha mysqlv1.HAStatus) events.Event {
	if ha.Bootstrapping == "" {
		return events.Adopted(ha.Primary)
	}
	return events.Bootstrapped(ha.Primary)
}

func memberChanges(before, after []mysqlv1.MemberStatus) (joined, left []string) {
	for _, m := range after {
		if !slices.Contains(before, m) {
			joined = append(joined, m.Name)
		}
	}
	for _, m := range before {
		if !slices.Contains(after, m) {
			left = append(left, m.Name)
		}
	}
	return joined, left
}
