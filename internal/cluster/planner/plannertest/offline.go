// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// errantCheck is the result of comparing an instance's GTID sets with its source's.
type errantCheck struct {
	asked bool
	// theirs and mine are the sets it compared; both are nil when the source has all that is here.
	theirs, mine counters
	cannotRewind string
}

func (v errantCheck) errant() bool { return v.mine != nil }

// compare checks whether the source has every local transaction. The instance reads its own sets first, so that a
// transaction in flight is not mistaken for errant. It returns nil if the source cannot answer.
func (i *Instance) compare(source string) *Instance {
	o := i.ask(source)
	if o == nil || !o.disk.marker.Initialized || o.disk.marker.ClusterUID != i.disk.marker.ClusterUID || !o.hasGTIDSets() {
		return nil
	}
	before := i.errantCheck
	i.errantCheck.asked = true
	if o.disk.held.holds(i.disk.held) {
		i.errantCheck.theirs, i.errantCheck.mine = nil, nil
	} else {
		i.errantCheck.theirs, i.errantCheck.mine = slices.Clone(o.disk.held), slices.Clone(i.disk.held)
		if !i.endsInErrant() {
			i.errantCheck.cannotRewind = "transactions that the source has follow them"
		}
	}
	if !before.asked || !slices.Equal(before.mine, i.errantCheck.mine) || !slices.Equal(before.theirs, i.errantCheck.theirs) {
		i.changed()
	}
	return o
}

// endsInErrant reports whether the errant transactions are at the end of the log.
func (i *Instance) endsInErrant() bool {
	v, ended := i.errantCheck, false
	for _, t := range i.disk.log {
		tx := i.w.written[t]
		lacks := tx.number > v.theirs.of(tx.source)
		if ended && !lacks {
			return false
		}
		ended = ended || lacks
	}
	return true
}

// hasGTIDSets reports whether the instance knows its GTID sets, from a responding server or an offline scan.
func (i *Instance) hasGTIDSets() bool {
	if i.server != nil {
		return i.server.up && !i.server.frozen
	}
	return i.scanned && !i.rewinding
}

// fenceStep keeps mysqld stopped.
func (i *Instance) fenceStep() time.Duration {
	if s := i.server; s != nil {
		if s.up && !s.frozen && !s.commitWaits() {
			i.disk.clean = true
		}
		i.w.notef("%s is fenced", i.Name)
		i.endServer()
		i.changed()
	}
	if !i.scanned {
		return i.scan()
	}
	i.markApplied()
	return 0
}

// scan reads what the logs of a stopped server hold.
func (i *Instance) scan() time.Duration {
	if i.hang.OfDisk() {
		return poll
	}
	i.later(i.w.between(20*time.Millisecond, 300*time.Millisecond), func() {
		if i.server == nil && !i.scanned {
			i.scanned = true
			i.changed()
			i.schedulePass(i.w.soon())
		}
	})
	return 0
}

// startStep starts mysqld when that is safe. A replica starts at once, whereas a real one scans its logs first; it
// replicates only when ordered to. A former primary is scanned first, and starts only when it is known what to do with
// its binlog tail.
func (i *Instance) startStep() time.Duration {
	m := &i.disk.marker
	switch {
	case i.notBefore > i.w.now:
		return i.notBefore - i.w.now
	case i.hang.OfDisk():
		return poll
	case m.Role != planner.RolePrimary && !i.disk.wasPrimary:
		i.start()
	case !i.scanned:
		return i.scan()
	case m.Role == planner.RolePrimary:
		return i.resume(m)
	case m.Source == "":
		i.markApplied()
	default:
		return i.startAsReplica(m)
	}
	return 0
}

// resume starts a primary once its role is confirmed by an operator or, if none is reachable, by all other members.
func (i *Instance) resume(m *planner.Marker) time.Duration {
	if !i.confirmed && (i.w.reachedByOperator(i) || !i.peersConfirm(m)) {
		return poll
	}
	i.start()
	return 0
}

// startAsReplica starts a former primary once its source has all its transactions.
func (i *Instance) startAsReplica(m *planner.Marker) time.Duration {
	if i.compare(m.Source) == nil || i.errantCheck.errant() {
		return 2 * poll
	}
	i.start()
	return 0
}

// rewind truncates unacknowledged transactions from the log. It takes time, because they are saved first.
func (i *Instance) rewind(from planner.HA, o planner.Order) string {
	if i.server != nil || !i.scanned || i.rewinding {
		return "mysqld is running, or a rewind is in progress"
	}
	i.disk.storeEpoch(from)
	i.rewinding = true
	kept := i.w.HA.Keeps(i.member())
	takes := i.w.between(time.Millisecond, soon)
	if i.w.oneIn(3) {
		takes += i.w.between(0, slowRewind)
	}
	i.later(takes, func() {
		i.rewinding = false
		i.finishRewind(o.Discard, kept)
		i.changed()
		i.schedulePass(i.w.soon())
	})
	return ""
}

// slowRewind is the longest duration of a rewind with much to save.
const slowRewind = 3 * time.Second

// finishRewind truncates the log. It changes the server_uuid, or the removed GTIDs would be generated again (HA rule
// A1).
func (i *Instance) finishRewind(discard gtid.Set, keptWhenOrdered bool) {
	d := i.disk
	keep := len(d.log)
	for keep > 0 && discard.Contains(i.w.single(d.log[keep-1])) {
		keep--
	}
	discarded := i.w.set(nil, d.held).Intersect(discard)
	switch {
	case discarded.Count() != int64(len(d.log)-keep):
		i.errantCheck.cannotRewind = "what is discarded is not the end of the binlog"
	case keep < d.applied:
		// This shows only after mysqld starts: the GTID reappears, and only a clone can remove it (HA rule C2).
		i.errantCheck.cannotRewind = "the engine has committed the truncated transactions"
	default:
		i.w.checkRewind(i, d.log[keep:], keptWhenOrdered)
		d.truncate(i.w, keep)
		i.w.counts.Rewinds++
		if !i.w.Bug.KeepsUUID {
			d.source = i.w.newSource(d.marker.Incarnation)
		}
		i.errantCheck = errantCheck{}
	}
}

// single is the GTID of one transaction.
func (w *World) single(t int32) gtid.Set {
	tx := w.written[t]
	low, high := make(counters, tx.source+1), make(counters, tx.source+1)
	low[tx.source], high[tx.source] = tx.number-1, tx.number
	return w.set(low, high)
}
