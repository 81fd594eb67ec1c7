// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// transcript records what a user would notice in a scenario and omits transient states. It prints each stored
// decision, each order that changes data, each decision that lasts or is the final one, and the effect on clients.
type transcript struct {
	w    *World
	full bool // every decision and every order
	out  []string

	began    time.Duration // start of the paragraph
	decision string        // the operator's last decision
	at       time.Duration // when it was first made
	printed  bool          // whether it has been printed

	closed time.Duration // how long clients have been blocked
}

const (
	// minPrintDuration is how long a decision must last to be printed.
	minPrintDuration = 2 * time.Second
	// sampleInterval is how often availability is sampled.
	sampleInterval = 20 * time.Millisecond
)

// listen starts recording.
func (t *transcript) listen() {
	t.began, t.w.decided = t.w.now, t.decided
	if o := t.w.Operators[0]; t.w.HA.Bootstrapped {
		t.decision, t.printed = summary(o.last), true
	}
	t.sampleAvailability()
}

// sampleAvailability measures how long clients are blocked.
func (t *transcript) sampleAvailability() {
	if t.blocked() {
		t.closed += sampleInterval
	}
	t.w.after(sampleInterval, t.sampleAvailability)
}

// blocked reports whether the primary accepts no clients now.
func (t *transcript) blocked() bool {
	p := t.w.find(t.w.HA.Primary)
	return p == nil || p.server == nil || !p.server.open || p.server.stopped()
}

func (t *transcript) addLine(line string) { t.out = append(t.out, line) }

// timed prints a line with the seconds since the start of the paragraph.
func (t *transcript) timed(at time.Duration, text string) {
	t.addLine(fmt.Sprintf("%2ds %s", int(max(0, at-t.began).Seconds()), text))
}

func summary(d planner.Decision) string {
	if len(d.Because) == 0 {
		return string(d.Reason)
	}
	return string(d.Reason) + ": " + strings.Join(d.Because, "; ")
}

// decided records a decision.
func (t *transcript) decided(o *Operator, d planner.Decision) {
	text := summary(d)
	if o != t.w.Operators[0] {
		text = "(" + o.Name + ") " + text
	}
	stored, news := t.change(o.ha, d.Persist)
	if text != t.decision {
		t.flushIfLasting()
		t.decision, t.at, t.printed = text, t.w.now, false
	}
	orders := t.orders(d)
	if !news && len(orders) == 0 && !t.full {
		return
	}
	if !t.printed || news {
		t.timed(t.w.now, text+stored)
		t.printed = true
	}
	t.out = append(t.out, orders...)
	t.refusals(d)
}

// flushIfLasting prints the last decision if it lasted for minPrintDuration.
func (t *transcript) flushIfLasting() {
	if !t.printed && t.w.now-t.at >= minPrintDuration {
		t.timed(t.at, t.decision)
	}
}

// refusals prints why other instances were not chosen, unless the decision already says so or they were equally good.
func (t *transcript) refusals(d planner.Decision) {
	for _, name := range slices.Sorted(maps.Keys(d.Refused)) {
		why := d.Refused[name]
		if d.Persist != nil && !slices.Contains(d.Because, why) && (t.full || !strings.Contains(why, "is an equally good candidate")) {
			t.addLine("    not " + name + ": " + why)
		}
	}
}

// change describes what a status write changes. A joining replica is printed only in full mode.
func (t *transcript) change(from planner.HA, to *planner.HA) (text string, news bool) {
	if to == nil {
		return "", false
	}
	if t.full {
		return " [" + briefHA(*to) + "]", true
	}
	var parts []string
	note := func(is bool, text string) {
		if is {
			parts = append(parts, text)
		}
	}
	note(to.Epoch != from.Epoch, fmt.Sprintf("epoch %d", to.Epoch))
	note(to.Primary != from.Primary, "primary "+to.Primary)
	note(!slices.Equal(to.InSync, from.InSync), "in sync "+memberNames(to.InSync))
	note(from.Opened && !to.Opened, "closed")
	note(!from.Opened && to.Opened, "open")
	note(to.Step != from.Step && to.Step != "", "step "+to.Step)
	if len(parts) == 0 {
		return "", len(to.Joining) <= len(from.Joining)
	}
	return " [" + strings.Join(parts, ", ") + "]", true
}

// orders describes the orders. Roles are printed only in full mode.
func (t *transcript) orders(d planner.Decision) []string {
	var out []string
	for _, o := range d.Orders {
		if t.full || o.Kind != planner.OrderSetRole {
			out = append(out, "    "+briefOrder(o))
		}
	}
	return out
}

// flush prints the current decision.
func (t *transcript) flush() {
	if !t.printed {
		t.timed(t.at, t.decision)
		t.printed = true
	}
}

// paragraph ends a paragraph and returns its transcript.
func (t *transcript) paragraph() []string {
	t.flush()
	t.clients()
	out := t.out
	t.out, t.began, t.closed = nil, t.w.now, 0
	return out
}

// clients prints how long clients were blocked and the outcome of their writes.
func (t *transcript) clients() {
	switch {
	case t.blocked():
		t.addLine("    clients are blocked")
	case t.closed > sampleInterval:
		t.addLine(fmt.Sprintf("    clients were blocked for %.1fs", t.closed.Seconds()))
	}
	var answered, waiting, unknown int
	var slowest time.Duration
	for _, c := range t.w.clients {
		switch {
		case c.took > 0:
			answered++
			slowest = max(slowest, c.took)
		case c.waiting >= 0:
			waiting++
		default:
			unknown++
		}
	}
	var parts []string
	if answered > 0 {
		parts = append(parts, fmt.Sprintf("%d acknowledged within %.1fs", answered, slowest.Seconds()))
	}
	if waiting > 0 {
		parts = append(parts, fmt.Sprintf("%d waiting", waiting))
	}
	if unknown > 0 {
		parts = append(parts, fmt.Sprintf("%d with unknown outcome", unknown))
	}
	if len(parts) > 0 {
		t.addLine("    writes: " + strings.Join(parts, ", "))
	}
	t.w.clients = slices.DeleteFunc(t.w.clients, func(c *client) bool { return c.waiting < 0 })
}
