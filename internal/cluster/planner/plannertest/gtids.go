// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// transaction is a written transaction. Its GTID is (source, number), and its payload is its index in World.written. A
// reused GTID therefore has a different payload, which violates I10.
type transaction struct {
	source, number int32
	at             time.Duration
	// aclStatement marks an account-management statement, which blocks all logins while it waits for its acknowledgement
	// (HA rule B1).
	aclStatement bool
	client       *client
	// takes is how long a long statement ran on the primary. Each replica needs as long.
	takes time.Duration
}

// counters is a GTID set that holds the numbers 1 to n of each source. That is sufficient, because a source's
// transactions are received in order and only the end of a log is ever truncated.
type counters []int32

func (c counters) of(source int32) int32 {
	if int(source) < len(c) {
		return c[source]
	}
	return 0
}

// with adds a transaction.
func (c counters) with(t transaction) counters {
	for len(c) <= int(t.source) {
		c = append(c, 0)
	}
	c[t.source] = max(c[t.source], t.number)
	return c
}

// holds reports whether c contains o.
func (c counters) holds(o counters) bool {
	for source, n := range o {
		if n > c.of(int32(source)) {
			return false
		}
	}
	return true
}

// history is what a volume holds: transactions in the order of its binlog, and after them what is prepared or received
// and not committed yet.
type history struct {
	log []int32 // indexes in World.written
	// applied is how many of them the engine has committed, and synced how many survive a node reset.
	applied, synced int
	// purged is how many are no longer in the binlog.
	purged int

	held, executed, gone counters // of log, of log[:applied], of log[:purged]
}

func (h *history) add(w *World, n int32) {
	h.log = append(h.log, n)
	h.held = h.held.with(w.written[n])
}

// commit lets the engine commit the first n.
func (h *history) commit(w *World, n int) {
	for ; h.applied < n; h.applied++ {
		h.executed = h.executed.with(w.written[h.log[h.applied]])
	}
	h.synced = max(h.synced, h.applied)
}

// truncate drops everything after the first n. It copies the log, because connections may still be reading it.
func (h *history) truncate(w *World, n int) {
	h.log = slices.Clone(h.log[:n])
	h.held, h.executed = nil, nil
	h.synced = min(h.synced, n)
	for place, t := range h.log {
		h.held = h.held.with(w.written[t])
		if place < h.applied {
			h.executed = h.executed.with(w.written[t])
		}
	}
}

// copied returns what a clone of it holds: the committed part, and no binlog of it.
func (h *history) copied() history {
	out := history{log: slices.Clone(h.log[:h.applied]), applied: h.applied, synced: h.applied}
	out.held, out.executed = slices.Clone(h.executed), slices.Clone(h.executed)
	out.purged, out.gone = out.applied, slices.Clone(out.executed)
	return out
}

// snapshot returns a deep copy.
func (h *history) snapshot() history {
	out := *h
	out.log = slices.Clone(h.log)
	out.held, out.executed, out.gone = slices.Clone(h.held), slices.Clone(h.executed), slices.Clone(h.gone)
	return out
}

// newIncarnation returns a new incarnation of the real length. It begins with the ordinal.
func (w *World) newIncarnation(ordinal int) string {
	w.ids++
	return fmt.Sprintf("%08d%016d", ordinal, w.ids)
}

// newSource returns a new server_uuid. It begins with the incarnation and ends with a per-instance counter.
func (w *World) newSource(incarnation string) int32 {
	n := 1
	for _, text := range w.sources {
		if text[:8] == incarnation[:8] {
			n++
		}
	}
	all := fmt.Sprintf("%s%08d", incarnation, n)
	w.sources = append(w.sources, strings.Join([]string{all[:8], all[8:12], all[12:16], all[16:20], all[20:]}, "-"))
	return int32(len(w.sources) - 1)
}

// abbreviateUUIDs writes c-1.2 for the second server_uuid of c-1.
func (w *World) abbreviateUUIDs(text string) string {
	for _, source := range w.sources {
		ordinal, n := strings.TrimLeft(source[:7], "0")+source[7:8], strings.TrimLeft(source[28:], "0")
		text = strings.ReplaceAll(text, source, "c-"+ordinal+"."+n)
	}
	return text
}

// set returns high minus low as a gtid.Set. Sets are cached, because building them is most of the cost of a report.
func (w *World) set(low, high counters) gtid.Set {
	key := w.key[:0]
	for source, last := range high {
		if first := low.of(int32(source)); last > first {
			key = append(key, byte(source), byte(source>>8), byte(first), byte(first>>8), byte(last), byte(last>>8))
		}
	}
	w.key = key
	if set, known := w.sets[string(key)]; known {
		return set
	}
	var parts []string
	for source, last := range high {
		if first := low.of(int32(source)); last > first {
			parts = append(parts, fmt.Sprintf("%s:%d-%d", w.sources[source], first+1, last))
		}
	}
	set := gtid.MustParse(strings.Join(parts, ","))
	w.sets[string(key)] = set
	return set
}
