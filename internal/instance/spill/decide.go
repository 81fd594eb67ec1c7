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
	// leastRoom lets ordinary statements run on a disk that is just above a threshold.
	leastRoom = 64 * miB
	// maxMargin is more than mysqld writes between two checks.
	maxMargin = 4096 * miB
)

// The causes of a kill, with their remedies.
const (
	causeFiles   = "its temporary files would fill /tmp; split the statement, or give the pods a larger volume tmp"
	causeReplica = "a replica has no room for its temporary files; split the statement, or give the pods a larger volume tmp"
	causeTables  = "its temporary tables would fill the data volume; change the query, or increase spec.storage.size"
	causeBinlog  = "its transaction would not fit on the data volume; split it, or increase spec.storage.size"
)

// quota is the use of one disk by temporary data. Above room the largest sessions are killed, and above limit the small
// ones too: a killed session keeps its files until it has rolled back.
type quota struct{ used, room, limit int64 }

// quotaOf returns a quota that keeps the free space above the highest threshold, in percent, that it would exceed
// without the temporary data. One that the disk has passed anyway is evidently not enforced.
func quotaOf(space volume.Space, used int64, thresholds ...int64) quota {
	free := space.Free + used
	usable := free
	for _, percent := range thresholds {
		if above := free - space.Size/100*percent; above > 0 {
			usable = min(usable, max(above, leastRoom))
		}
	}
	margin := min(usable/4, maxMargin)
	return quota{used: used, room: usable - margin, limit: usable - margin/2}
}

// session is a thread of mysqld that can hold temporary data.
type session struct {
	work
	user, command, state string
	// foreground is true for a connection or a scheduled event, and false for an applier.
	foreground bool
	// operations counts its reads and writes of temporary files.
	operations int64
	// files, largestFile and tables are the bytes that it holds.
	files, largestFile, tables int64
	// writes is true if its transaction is known to have changed rows.
	writes bool
}

// work identifies a transaction of a connection. A statement in autocommit mode is one too.
type work struct{ id, transaction int64 }

func (s session) isAltering() bool { return s.state == "altering table" }

// mayBeKilled spares a commit, which would become visible without its acknowledgement.
func (s session) mayBeKilled() bool {
	committing := strings.Contains(s.state, "handler commit") || strings.Contains(s.state, "semi-sync")
	return s.foreground && !committing && s.command != "Killed" && s.user != naming.AccountManager
}

// limits is the room for temporary data.
type limits struct {
	files, tables quota
	// binlog is the size of the largest transaction that can be committed, and replica the room for files on the replicas.
	binlog, replica int64
}

// victims returns the connections to kill, each with its cause.
func victims(sessions []session, l limits) map[int64]string {
	chosen := map[int64]string{}
	for _, s := range sessions {
		if cause := l.whyTooLarge(s); cause != "" && s.mayBeKilled() {
			chosen[s.id] = cause
		}
	}
	for _, id := range l.files.largest(sessions, func(s session) int64 { return s.files }) {
		chosen[id] = causeFiles
	}
	for _, id := range l.tables.largest(sessions, func(s session) int64 { return s.tables }) {
		chosen[id] = causeTables
	}
	return chosen
}

// whyTooLarge returns why a change must not be committed, or "". The binlog cache of a transaction is one file.
func (l limits) whyTooLarge(s session) string {
	switch {
	case s.files < notable:
	case s.isAltering() && s.files > l.replica, s.writes && s.largestFile > l.replica:
		return causeReplica
	case !s.isAltering() && s.writes && s.largestFile > l.binlog:
		return causeBinlog
	}
	return ""
}

// largest returns the connections that must release their data for the rest to fit.
func (q quota) largest(sessions []session, size func(session) int64) (ids []int64) {
	excess := q.used - q.room
	for _, s := range slices.SortedFunc(slices.Values(sessions), func(a, b session) int { return cmp.Compare(size(b), size(a)) }) {
		if q.used <= q.limit && (excess <= 0 || size(s) < notable) || size(s) < notable/8 {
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
