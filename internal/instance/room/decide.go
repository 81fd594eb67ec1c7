// SPDX-License-Identifier: Apache-2.0

package room

import (
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

const (
	kiB = int64(1) << 10
	miB = int64(1) << 20
	giB = int64(1) << 30

	// notable is the memory that a clone, a dump or the dictionary may take without a check.
	notable = 32 * miB
	// limitStep is what a proposed limit is a multiple of.
	limitStep = 256 * miB
	// yieldAfter leaves package pressure the time to interrupt clients, if they are the cause of a shortage.
	yieldAfter = 3 * time.Second
	// regrowAfter keeps the peaks of clients from resizing the pool back and forth.
	regrowAfter = 10 * time.Minute

	adviceJobMemory = "raise the memory limit in spec.backup.resources to "
)

// memory is a reading of the container and its mysqld, in bytes.
type memory struct {
	used, limit int64
	// pool is the size of the buffer pool, and filled the part that holds pages. Its size is a multiple of unit.
	pool, filled, unit, instances int64
	resizing                      bool
	// sessions is held by connections, and dictionary by the tables that InnoDB has loaded.
	sessions, dictionary int64
	// cloned is true if this mysqld has been a clone donor before.
	cloned bool
}

// leastPool is the smallest size to which the pool is reduced. InnoDB needs 1 GiB for several instances.
func (m memory) leastPool() int64 {
	least := 64 * miB
	if m.instances > 1 {
		least = giB
	}
	return min(m.pool, roundUp(least, m.unit))
}

// besidesPool is too high if the pool has free pages that were once used, as after DROP TABLE.
func (m memory) besidesPool() int64 { return m.used - mycnf.Resident(m.filled) }

// poolBeside returns the largest pool that leaves room for need when it is full, or else the least one.
func (m memory) poolBeside(need int64) int64 {
	size := mycnf.PoolWithin(m.limit - mycnf.Margin(m.limit) - m.besidesPool() - need)
	return max(size/m.unit*m.unit, m.leastPool())
}

// lacking returns how much memory is missing for need with the least pool. It is not positive if none is.
func (m memory) lacking(need int64) int64 {
	return m.besidesPool() + mycnf.Resident(m.leastPool()) + need - (m.limit - mycnf.Margin(m.limit))
}

// plan returns the size of the pool beside which need fits. Work that may fit is refused only once the pool has its
// least size, because the reading is exact then. Other work is refused at once, so that its retries leave the pool
// alone.
func (m memory) plan(need int64) (pool int64, possible bool) {
	unfilled := mycnf.Resident(m.pool - m.filled)
	if m.pool == m.leastPool() {
		unfilled = 0
	}
	return min(m.pool, m.poolBeside(need)), m.lacking(need) <= unfilled
}

// ShortageError is the error for work that does not fit into the memory limit.
type ShortageError struct {
	message string
	// Lasting is false if the work would fit without the current sessions.
	Lasting bool
}

func (s ShortageError) Error() string { return s.message }

// shortage proposes a limit with a surplus, because a larger instance has more workers and larger caches.
func (m memory) shortage(r Request, tables, need int64) ShortageError {
	lacking := m.lacking(need)
	limit := roundUp((m.limit+lacking)/4*5, limitStep)
	where, advice := "the donor", naming.AdviceDonorMemory
	if r.restore {
		where, advice = "the restore Job", adviceJobMemory
	} else if r.Work == Clone {
		limit = max(limit, recipientLimit(need))
	}
	return ShortageError{
		Lasting: lacking > m.sessions,
		message: fmt.Sprintf("%s of %d tables needs about %d MiB of memory on %s, whose limit of %d MiB leaves %d MiB; %s%dMi",
			r.Work, tables, need/miB, where, m.limit/miB, max(need-lacking, 0)/miB, advice, limit/miB),
	}
}

// roomAtStart returns what a limit leaves for the definitions, which mysqld holds when it first starts on a clone. The
// server's own structures grow with the limit. An eighth of the definitions is for their pages and tablespaces.
func roomAtStart(limit int64) int64 {
	const server = 280 * miB
	return max(limit-server-limit/16-mycnf.Margin(limit), 0) / 9 * 8
}

func recipientLimit(need int64) int64 {
	limit := limitStep
	for roomAtStart(limit) < need {
		limit += limitStep
	}
	return limit
}

// checkRecipient returns a ShortageError if the recipient could not start on a clone.
func (r Request) checkRecipient(tables, need int64) error {
	if r.Work != Clone || r.RecipientLimit <= 0 || need <= roomAtStart(r.RecipientLimit) {
		return nil
	}
	advice := naming.AdviceDonorMemory
	if r.Backup {
		advice = adviceJobMemory
	}
	return ShortageError{Lasting: true, message: fmt.Sprintf("a clone of %d tables needs about %d MiB of memory on the recipient, "+
		"whose limit of %d MiB leaves %d MiB; %s%dMi",
		tables, need/miB, r.RecipientLimit/miB, roomAtStart(r.RecipientLimit)/miB, advice, recipientLimit(need)/miB)}
}

func roundUp(n, unit int64) int64 { return (n + unit - 1) / unit * unit }

// crowding is how far the pool yields to memory that mysqld keeps until it restarts.
type crowding struct {
	// fits is the smallest size that the pool had to have recently, or 0, and at is when it last had to.
	fits int64
	at   time.Time
	// The pool yields no more than these two. InnoDB's dictionary never evicts a table that has a foreign key, and glibc
	// may keep what a clone has freed.
	dictionary, clone int64
}

// isTight reports whether the pool should yield. It does so early, because a resize takes seconds.
func isTight(used, limit int64) bool { return used > limit-3*mycnf.Margin(limit) }

// workersBeside returns the number of applier workers that leave the margin free. The first may use it.
func workersBeside(used, limit int64) int64 {
	return max((limit-mycnf.Margin(limit)-used)/mycnf.WorkerMemory, 1)
}

// after returns the state after a reading.
func (c crowding) after(m memory, now time.Time) crowding {
	c.dictionary = m.dictionary
	switch fits := m.poolBeside(2 * mycnf.Margin(m.limit)); {
	case c.dictionary+c.clone < notable:
		c.fits = 0
	case m.resizing:
	case c.fits == 0 || fits <= c.fits || now.Sub(c.at) >= regrowAfter:
		c.fits, c.at = fits, now
	}
	return c
}

// pool returns the size of a pool whose settings ask for normal.
func (c crowding) pool(normal int64) int64 {
	if c.fits == 0 {
		return normal
	}
	return min(normal, max(c.fits, normal-c.dictionary-c.clone))
}

// course follows the memory usage during a clone or a dump.
type course struct {
	start, peak int64
	// calm is when the margin was last free.
	calm time.Time
}

// observe reports whether the work must be aborted. That would free nothing unless the usage has grown.
func (c *course) observe(used, limit int64, now time.Time) (abort bool) {
	c.peak = max(c.peak, used)
	if used <= limit-mycnf.Margin(limit) || used < c.start+notable/2 {
		c.calm = now
		return false
	}
	return used > limit-mycnf.Margin(limit)/4 || now.Sub(c.calm) >= yieldAfter
}

// isPastPeak reports whether a clone has released the definitions of the tables, after which it needs little memory.
func (c *course) isPastPeak(used, need int64) bool {
	return c.peak-c.start > need/3 && used-c.start < (c.peak-c.start)/4
}
