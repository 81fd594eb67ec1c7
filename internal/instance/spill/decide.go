// SPDX-License-Identifier: Apache-2.0

package spill

import (
	"cmp"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/instance/volume"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	miB = int64(1) << 20
	// notable is the amount of temporary data below which a session is killed only if the disk is about to be full.
	notable = 2 * miB
	// evictionPercent is the highest of the kubelet's usual thresholds, and evictionStep the distance between them.
	evictionPercent, evictionStep = 15, 5
	// Binlogs are purged early if the data volume has less than both purgePercent and purgeBytes free.
	purgePercent, purgeBytes = 10, 10240 * miB
	// maxMargin is more than mysqld writes between two checks.
	maxMargin = 4096 * miB
	// leastFilesMargin covers a check that is late for lack of CPU time. A commit that finds /tmp full aborts mysqld.
	leastFilesMargin = 1024 * miB
)

// The causes of a kill, with their remedies.
const (
	causeFiles   = "its temporary files would fill /tmp; split the statement, or give the pods a larger volume tmp"
	causeReplica = "a replica has no room for its temporary files; split the statement, or give the pods a larger volume tmp"
	causeTables  = "its temporary tables would fill the data volume; change the query, or increase spec.storage.size"
	causeBinlog  = "its transaction would not fit on the data volume; split it, or increase spec.storage.size"
	causeGrowth  = "it added temporary data while other work had nearly filled the disk; try it again"
)

// quota is the use of one disk by temporary data. Above room the largest sessions are killed. They keep their files
// until they have rolled back, so above limit those that keep growing are killed too.
type quota struct{ used, room, limit int64 }

// filesQuota keeps a node's disk above the eviction thresholds. Which of them the kubelet enforces is unknown, so one
// step is always usable. Otherwise a disk just above a threshold would have less room than one just below it.
func filesQuota(space volume.Space, used int64, onNode bool) quota { //nolint:revive // a fact about the disk
	usable := space.Free + used
	if onNode {
		usable = max(usable-space.Size/100*evictionPercent, min(usable, space.Size/100*evictionStep))
	}
	q := quotaOf(usable, used)
	q.room = min(q.room, max(usable/2, usable-leastFilesMargin))
	return q
}

// tablesQuota keeps temporary tables from causing an early purge, unless that takes most of the free space. That
// reserve also keeps the disk from filling, so other sessions can use the whole margin while a killed one ends.
func tablesQuota(space volume.Space, used int64) quota {
	free := space.Free + used
	usable := free - min(space.Size/100*purgePercent, purgeBytes, free/2)
	return quota{used: used, room: quotaOf(usable, used).room, limit: usable}
}

func quotaOf(usable, used int64) quota {
	margin := min(usable/4, maxMargin)
	return quota{used: used, room: usable - margin, limit: usable - margin/2}
}

// session is a thread of mysqld that can hold temporary data.
type session struct {
	work
	user, command, state string
	// foreground is true for a connection or a scheduled event, and applier for a thread that applies transactions.
	foreground, applier bool
	// seconds is how long it has been in its statement.
	seconds int64
	// operations counts its reads and writes of temporary files.
	operations int64
	// files and tables are the bytes that it holds. binlogCache is a part of files.
	files, binlogCache, tables int64
	// writes is true if its transaction is known to have changed rows.
	writes bool
}

// work identifies a transaction of a connection. A statement in autocommit mode is one too.
type work struct{ id, transaction int64 }

func (s session) isAltering() bool { return s.state == "altering table" }
func (s session) isIdle() bool     { return s.command == "Sleep" }

// isEnding spares a commit, which would become visible without its acknowledgement.
func (s session) isEnding() bool {
	return strings.Contains(s.state, "handler commit") || strings.Contains(s.state, "semi-sync") || s.command == killed
}

const killed = "Killed"

// markKilled carries a kill over to the next pass, because the Performance Schema keeps showing the session's command.
func markKilled(sessions, before []session) {
	for _, old := range before {
		if old.command != killed {
			continue
		}
		if i := slices.IndexFunc(sessions, func(s session) bool { return s.id == old.id }); i >= 0 {
			sessions[i].command = killed
		}
	}
}

func (s session) mayBeKilled() bool {
	return s.foreground && !s.isEnding() && s.user != naming.AccountManager
}

func filesOf(s session) int64  { return s.files }
func tablesOf(s session) int64 { return s.tables }

// limits is the room for temporary data.
type limits struct {
	files, tables quota
	// binlog is the size of the largest transaction that can be committed, and replica the room for files on the replicas.
	binlog, replica int64
}

// sample is what one pass has measured.
type sample struct {
	limits
	sessions []session
}

// victims returns the connections to kill, each with its cause.
func victims(now, before sample) map[int64]string {
	chosen := map[int64]string{}
	for _, s := range now.sessions {
		if cause := now.whyTooLarge(s); cause != "" && s.mayBeKilled() {
			chosen[s.id] = cause
		}
	}
	choose := func(cause string, q, previous quota, size func(session) int64) {
		ids := q.largest(now.sessions, size)
		if len(ids) == 0 && q.used > q.limit && previous.used > previous.room {
			ids, cause = growing(now.sessions, before.sessions, size, q.used-previous.used), causeGrowth
		}
		for _, id := range ids {
			chosen[id] = cause
		}
	}
	choose(causeFiles, now.files, before.files, filesOf)
	choose(causeTables, now.tables, before.tables, tablesOf)
	return chosen
}

// whyTooLarge returns why a change must not be committed, or "".
func (l limits) whyTooLarge(s session) string {
	switch {
	case s.files < notable:
	case s.isAltering() && s.files > l.replica, s.writes && s.binlogCache > l.replica:
		return causeReplica
	case !s.isAltering() && s.writes && s.binlogCache > l.binlog:
		return causeBinlog
	}
	return ""
}

// largest returns the connections that must release their data for the rest to fit. Data without an owner does not
// count, because it is usually that of a session which has just ended.
func (q quota) largest(sessions []session, size func(session) int64) []int64 {
	var owned int64
	for _, s := range sessions {
		owned += size(s)
	}
	return covering(sessions, size, min(q.used, owned)-q.room, notable)
}

// growing returns the connections that account for the growth since the previous pass.
func growing(sessions, before []session, size func(session) int64, growth int64) []int64 {
	held := map[int64]int64{}
	for _, s := range before {
		held[s.id] = size(s)
	}
	return covering(sessions, func(s session) int64 { return size(s) - held[s.id] }, growth, notable/8)
}

// covering returns the fewest connections, none smaller than least, whose sizes add up to excess.
func covering(sessions []session, size func(session) int64, excess, least int64) (ids []int64) {
	for _, s := range slices.SortedFunc(slices.Values(sessions), func(a, b session) int { return cmp.Compare(size(b), size(a)) }) {
		if excess <= 0 || size(s) < least {
			break
		}
		if s.mayBeKilled() {
			ids = append(ids, s.id)
		}
		if s.foreground {
			excess -= size(s)
		}
	}
	return ids
}
