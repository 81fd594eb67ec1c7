// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"fmt"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// trace keeps one line for each event.
func (w *World) trace(lines *[]string) {
	line := func(format string, args ...any) {
		*lines = append(*lines, fmt.Sprintf("%8.3f ", w.now.Seconds())+w.abbreviateUUIDs(fmt.Sprintf(format, args...)))
	}
	w.noted = line
	last := map[*Operator]string{}
	w.decided = func(o *Operator, d planner.Decision) {
		if text := Brief(d); text != last[o] {
			last[o] = text
			line("%s: %s", o.Name, text)
		}
	}
}

// Brief formats a decision on one line.
func Brief(d planner.Decision) string {
	parts := []string{string(d.Reason), strings.Join(d.Because, "; ")}
	if d.Persist != nil {
		parts = append(parts, "store "+briefHA(*d.Persist))
	}
	for _, o := range d.Orders {
		parts = append(parts, briefOrder(o))
	}
	return strings.Join(parts, " | ")
}

func briefHA(h planner.HA) string {
	text := fmt.Sprintf("epoch=%d primary=%s inSync=%s", h.Epoch, h.Primary, memberNames(h.InSync))
	if len(h.Joining) > 0 {
		text += " joining=" + memberNames(h.Joining)
	}
	if h.Opened {
		text += " opened"
	}
	if h.Step != "" {
		text += " step=" + h.Step
	}
	return text
}

func memberNames(list []planner.Member) string {
	var names []string
	for _, m := range list {
		names = append(names, m.Name)
	}
	return strings.Join(names, ",")
}

func briefOrder(o planner.Order) string {
	switch {
	case o.Kind == planner.OrderClone:
		return fmt.Sprintf("%s: clone from %s", o.Instance, o.Donor)
	case o.Kind == planner.OrderRewind:
		return fmt.Sprintf("%s: rewind %s", o.Instance, o.Discard)
	case o.Kind == planner.OrderUnblock:
		return o.Instance + ": unblock"
	case o.Kind == planner.OrderInitialize:
		return o.Instance + ": initialize"
	case o.Role == planner.RolePrimary:
		return fmt.Sprintf("%s: %s of %s, wait for %d", o.Instance, openness(o), memberNames(o.Members), o.WaitFor)
	case o.Role == planner.RoleReplica && o.Source == "":
		return o.Instance + ": stop replicating"
	case o.Role == planner.RoleReplica && o.Acking:
		return fmt.Sprintf("%s: replicate from %s and acknowledge", o.Instance, o.Source)
	case o.Role == planner.RoleReplica:
		return fmt.Sprintf("%s: replicate from %s", o.Instance, o.Source)
	}
	return fmt.Sprintf("%s: %s", o.Instance, o.Role)
}

func openness(o planner.Order) string {
	switch {
	case o.Open:
		return "open primary"
	case o.Drain:
		return "draining primary"
	}
	return "closed primary"
}
