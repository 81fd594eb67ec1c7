// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/planner"
)

// verdict is what an instance found when it compared itself with the source of its stored order.
type verdict struct {
	asked bool
	// theirs and mine are the sets it compared; both are nil when the source has all that is here.
	theirs, mine counters
	cannotRewind string
}

func (v verdict) errant() bool { return v.mine != nil }

// compare asks the source whether it has all that is here. The instance reads its own sets first, so that nothing on its
// way is taken for errant. It returns nil while the source cannot tell.
func (i *Instance) compare(source string) *Instance {
	o := i.ask(source)
	if o == nil || !o.disk.marker.Initialized || o.disk.marker.ClusterUID != i.disk.marker.ClusterUID || !o.knowsItsSets() {
		return nil
	}
	before := i.verdict
	i.verdict.asked = true
	if o.disk.held.holds(i.disk.held) {
		i.verdict.theirs, i.verdict.mine = nil, nil
	} else {
		i.verdict.theirs, i.verdict.mine = slices.Clone(o.disk.held), slices.Clone(i.disk.held)
		if !i.endsInErrant() {
			i.verdict.cannotRewind = "transactions that the source has follow them"
		}
	}
	if !before.asked || !slices.Equal(before.mine, i.verdict.mine) || !slices.Equal(before.theirs, i.verdict.theirs) {
		i.changed()
	}
	return o
}

// endsInErrant tells that what the source lacks is the end of the log.
func (i *Instance) endsInErrant() bool {
	v, ended := i.verdict, false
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

// knowsItsSets tells whether the instance can say what it holds: a server that answers, or a scan of its logs.
func (i *Instance) knowsItsSets() bool {
	if i.server != nil {
		return i.server.up && !i.server.frozen
	}
	return i.scanned && !i.cutting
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
	i.settle()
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
			i.poke(i.w.soon())
		}
	})
	return 0
}

// startStep starts mysqld when it may. A replica starts at once, where a real one reads its logs first (instance.mayStart): it
// follows only whom it is told to. A former primary is scanned first, and starts when somebody who knows says what is to become of its tail.
func (i *Instance) startStep() time.Duration {
	m := &i.disk.marker
	switch {
	case i.notBefore > i.w.now:
		return i.notBefore - i.w.now
	case i.hang.OfDisk():
		return poll
	case m.Role != planner.RolePrimary && !i.disk.led:
		i.start()
	case !i.scanned:
		return i.scan()
	case m.Role == planner.RolePrimary:
		return i.resume(m)
	case m.Source == "":
		i.settle()
	default:
		return i.startBehind(m)
	}
	return 0
}

// resume starts a primary that an operator, or every other member when no operator is heard, says still is one.
func (i *Instance) resume(m *planner.Marker) time.Duration {
	if !i.confirmed && (i.w.heard(i) || !i.peersConfirm(m)) {
		return poll
	}
	i.start()
	return 0
}

// startBehind starts a former primary whose source has all that is here.
func (i *Instance) startBehind(m *planner.Marker) time.Duration {
	if i.compare(m.Source) == nil || i.verdict.errant() {
		return 2 * poll
	}
	i.start()
	return 0
}

// rewind cuts transactions that nobody was told are committed off the end of the log, which takes its time: they are saved first.
func (i *Instance) rewind(from planner.HA, o planner.Order) string {
	if i.server != nil || !i.scanned || i.cutting {
		return "mysqld runs, or something is cut already"
	}
	i.disk.numbered(from)
	i.cutting = true
	kept := i.w.HA.Keeps(i.member())
	takes := i.w.between(time.Millisecond, soon)
	if i.w.oneIn(3) {
		takes += i.w.between(0, aLongCut)
	}
	i.later(takes, func() {
		i.cutting = false
		i.cut(o.Discard, kept)
		i.changed()
		i.poke(i.w.soon())
	})
	return ""
}

// aLongCut is how long a rewind may take that has much to save.
const aLongCut = 3 * time.Second

// cut ends a rewind. The server_uuid changes with it, or its numbers would be given out again (A1).
func (i *Instance) cut(discard gtid.Set, keptWhenOrdered bool) {
	d := i.disk
	keep := len(d.log)
	for keep > 0 && discard.Contains(i.w.single(d.log[keep-1])) {
		keep--
	}
	discarded := i.w.set(nil, d.held).Intersect(discard)
	switch {
	case discarded.Count() != int64(len(d.log)-keep):
		i.verdict.cannotRewind = "what is discarded is not the end of the binlog"
	case keep < d.applied:
		// Seen only once mysqld runs: the GTID is there again, so that nothing but a clone helps (C2).
		i.verdict.cannotRewind = "the engine has committed what was cut"
	default:
		i.w.checkRewind(i, d.log[keep:], keptWhenOrdered)
		d.cut(i.w, keep)
		i.w.counts.Rewinds++
		if !i.w.Bug.KeepsUUID {
			d.source = i.w.newSource(d.marker.Incarnation)
		}
		i.verdict = verdict{}
	}
}

// single is the GTID of one transaction.
func (w *World) single(t int32) gtid.Set {
	tx := w.written[t]
	low, high := make(counters, tx.source+1), make(counters, tx.source+1)
	low[tx.source], high[tx.source] = tx.number-1, tx.number
	return w.set(low, high)
}
