// SPDX-License-Identifier: Apache-2.0

package binloghold

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/positions"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const (
	// sharePercent is how much of the volume the binlogs may take if nothing needs them.
	sharePercent = 25
	// consumerPercent is how much they may take if only a consumer needs them, and consumerReserve how much of the volume
	// must stay free beyond sharePercent. An absent consumer thus causes no expansion and no warning about the volume.
	consumerPercent, consumerReserve = 50, 25
	// marginPercent is how early a consumer is reported.
	marginPercent = 10
	// reservePercent is the free space that is kept at the expense of needed files. It is reached after a volume is
	// expanded (at 80% usage) and after the operator warns (85%).
	reservePercent = 10
	// maxReserve limits that reserve for files that have not expired, because a tenth of a large volume is no emergency.
	maxReserve = 10 << 30
	// stepsPerReserve is how many passes run while writes use up the reserve.
	stepsPerReserve = 10
	// markDelay is how long the manager may take to record a rotation in the marker. Until then the closed file may be the
	// only record of a commit without an XID that waited for its acknowledgement during the rotation.
	markDelay = 25 * time.Second
)

// neededByArchive names the archive in the result of facts.neededBy.
const neededByArchive = "the archive"

// hold is the operator's most recent request.
type hold struct {
	enabled  bool
	archived gtid.Set
}

// file is one binlog file.
type file struct {
	name string
	size int64
	// age is the time since the last write.
	age time.Duration
}

// peer is another instance of the cluster.
type peer struct {
	name string
	// executed is its last known set. It is empty if the instance has not answered yet.
	executed gtid.Set
}

// facts is the input of decide.
type facts struct {
	hold
	peers     []peer
	consumers positions.Book
	// purgeConfigured is false if spec.mysql.config turns binlog_expire_logs_auto_purge off.
	purgeConfigured bool
	// limitShare is false for a cluster that keeps the defaults of release 0.2.0.
	limitShare bool
	// expiry is binlog_expire_logs_seconds. With zero, no file expires.
	expiry time.Duration
	// freeBytes and sizeBytes describe the volume. They are zero if it could not be measured.
	freeBytes, sizeBytes int64
	// files are oldest first. The last one is being written.
	files []file
	// transactions returns the GTIDs in a file, or false if it is unreadable. It is a function, because reading is
	// expensive and only the oldest files matter.
	transactions func(file) (gtid.Set, bool)
}

// victim is a file to purge.
type victim struct {
	name string
	// neededBy names one reader that lacks its transactions, or is empty.
	neededBy string
}

// decide returns the files to purge, which are the oldest of f.files.
func decide(f facts) (purge []victim) {
	if !f.purgeConfigured {
		return nil
	}
	total := sizeOf(f.files)
	// If the data fills the volume, purging a few small files would cost a clone or an archive gap and gain nothing.
	worthwhile := sizeOf(f.closed()) >= step(f.sizeBytes)
	for _, one := range f.closed() {
		forced := worthwhile && f.mustPurge(one)
		if !forced && !f.expired(one) && !f.exceedsShare(one, total) {
			break
		}
		neededBy := f.neededBy(one)
		if neededBy != "" && (!forced || f.awaitsMark(one)) || f.keptForConsumers(one, total) {
			break
		}
		purge = append(purge, victim{name: one.name, neededBy: neededBy})
		total, f.freeBytes = total-one.size, f.freeBytes+one.size
	}
	return purge
}

// overdue returns the consumers that lack the oldest file, if that is due to be purged, or will be after marginPercent
// of the volume have been written. The hold itself may have no room to give them time.
func overdue(f facts) []string {
	margin := f.sizeBytes / 100 * marginPercent
	total := sizeOf(f.files) + margin
	f.freeBytes -= margin
	if closed := f.closed(); f.purgeConfigured && len(closed) > 0 && (f.expired(closed[0]) || f.exceedsShare(closed[0], total) || f.mustPurge(closed[0])) {
		return f.consumersLacking(closed[0])
	}
	return nil
}

func (f facts) keptForConsumers(one file, total int64) bool {
	percent := f.sizeBytes / 100
	hasRoom := total <= percent*sharePercent && !f.mustPurge(one) || total <= percent*consumerPercent && f.freeBytes >= percent*consumerReserve
	return hasRoom && len(f.consumersLacking(one)) > 0
}

func (f facts) consumersLacking(one file) (users []string) {
	for user, position := range f.consumers {
		if transactions, readable := f.transactions(one); !readable || !position.Kept.Contains(transactions) {
			users = append(users, user)
		}
	}
	return users
}

func sizeOf(files []file) (total int64) {
	for _, one := range files {
		total += one.size
	}
	return total
}

// step is the smallest amount of space that matters on a volume of this size.
func step(sizeBytes int64) int64 {
	return min(sizeBytes/100*reservePercent, maxReserve) / stepsPerReserve
}

func (f facts) closed() []file { return f.files[:max(0, len(f.files)-1)] }

func (f facts) expired(one file) bool { return f.expiry > 0 && one.age > f.expiry }

// mustPurge reports whether the volume is so full that the file is purged even if it is needed.
func (f facts) mustPurge(one file) bool {
	reserve := f.sizeBytes / 100 * reservePercent
	if !f.expired(one) {
		reserve = min(reserve, maxReserve)
	}
	return f.freeBytes < reserve
}

// awaitsMark spares the file that was closed last, for markDelay or until half of the reserve is used up. A commit in
// an earlier file cannot still be waiting, because later ones would have waited behind it.
func (f facts) awaitsMark(one file) bool {
	closed := f.closed()
	return len(f.peers) > 0 && one == closed[len(closed)-1] && one.age < markDelay && f.freeBytes > stepsPerReserve/2*step(f.sizeBytes)
}

// exceedsShare spares a file that was closed within markDelay while there is plenty of room.
func (f facts) exceedsShare(one file, total int64) bool {
	if len(f.peers) > 0 && one.age < markDelay && f.freeBytes > f.sizeBytes/2 {
		return false
	}
	return f.limitShare && f.sizeBytes > 0 && total > f.sizeBytes/100*sharePercent
}

// neededBy names a reader that lacks transactions of the file, or returns "". A replica's relay log does not count,
// because it is discarded when the source changes.
func (f facts) neededBy(one file) string {
	readers := f.peers
	if f.enabled {
		readers = append([]peer{{name: neededByArchive, executed: f.archived}}, readers...)
	}
	if len(readers) == 0 {
		return ""
	}
	transactions, readable := f.transactions(one)
	for _, reader := range readers {
		if !readable || !reader.executed.Contains(transactions) {
			return reader.name
		}
	}
	return ""
}
