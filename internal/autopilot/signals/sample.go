// SPDX-License-Identifier: Apache-2.0

package signals

import "time"

// SamplesPerWindow is how many samples an instance takes in one window.
const SamplesPerWindow = 10

// Sample describes one instance over one interval. No sample covers a restart of mysqld or a time in which it did not
// respond. A summary is a Sample that covers a whole window.
type Sample struct {
	// Time is the end of the interval, and Duration its length.
	Time     time.Time
	Duration time.Duration
	// Primary is true if the instance accepted writes at the end of the interval.
	Primary bool
	// SlowDisk is the instance's slow-disk report at the end of the interval.
	SlowDisk bool

	// Statements counts the client statements that finished, and StatementSeconds is the time spent in all. Neither
	// includes the applier or the instance manager.
	Statements       int64
	StatementSeconds float64
	// These are the parts of StatementSeconds in which sessions waited; the rest is CPU. WaitsKnown is false if no session
	// was seen at work, and in the samples of release 0.3.0.
	WaitsKnown                           bool
	IOSeconds, LockSeconds, OtherSeconds float64

	// CPUKnown is false if the container's cgroup could not be read. CPUSeconds is the container's CPU time.
	CPUKnown   bool
	CPUSeconds float64

	// PoolBytes is the size of the buffer pool, which is a multiple of PoolChunkBytes times PoolInstances.
	PoolBytes, PoolChunkBytes, PoolInstances int64
	// PoolPages and PoolFreePages are the pool's total and free pages. A summary has the fewest free pages.
	PoolPages, PoolFreePages int64
	// PoolReads counts logical reads, and PoolMisses those that went to the disk.
	PoolReads, PoolMisses int64

	// CheckpointAge is the redo log in use, in bytes. A summary has the largest.
	CheckpointAge int64
	// RedoCapacity is innodb_redo_log_capacity.
	RedoCapacity int64
	// RedoBytes is the redo written, and PagesFlushed the buffer pool pages written.
	RedoBytes, PagesFlushed int64

	// Commits counts the transactions written to the binlog. CommitSeconds is the time spent writing and syncing the redo
	// log and the binlog, which is the part of a commit that depends on the disk.
	Commits       int64
	CommitSeconds float64

	// OldestTransaction is the age of the oldest open InnoDB transaction. A summary has the largest.
	OldestTransaction time.Duration
}

// Load returns the seconds spent in client statements per second.
func (s Sample) Load() float64 { return ratio(s.StatementSeconds, s.Duration.Seconds()) }

// WorkLoad returns the part of the load that more servers can share, which is CPU and I/O.
func (s Sample) WorkLoad() float64 {
	return ratio(max(s.StatementSeconds-s.LockSeconds-s.OtherSeconds, 0), s.Duration.Seconds())
}

// CPULoad returns the mean number of sessions that used a CPU or waited for one.
func (s Sample) CPULoad() float64 {
	return max(s.WorkLoad()-ratio(s.IOSeconds, s.Duration.Seconds()), 0)
}

// CPU returns the container's CPU use in cores. It is meaningful only if CPUKnown is true.
func (s Sample) CPU() float64 { return ratio(s.CPUSeconds, s.Duration.Seconds()) }

// PerSecond converts one of the sample's counts to a rate.
func (s Sample) PerSecond(count int64) float64 { return ratio(float64(count), s.Duration.Seconds()) }

// MissRatio returns the share of buffer pool reads that went to the disk.
func (s Sample) MissRatio() float64 { return ratio(float64(s.PoolMisses), float64(s.PoolReads)) }

// FreeRatio returns the share of the buffer pool that is free.
func (s Sample) FreeRatio() float64 { return ratio(float64(s.PoolFreePages), float64(s.PoolPages)) }

// RedoRatio returns the share of the redo log's capacity that is in use.
func (s Sample) RedoRatio() float64 { return ratio(float64(s.CheckpointAge), float64(s.RedoCapacity)) }

func ratio(a, b float64) float64 {
	if b <= 0 {
		return 0
	}
	return a / b
}

// Merge summarizes samples, which must be oldest first. Counts and durations are added, and sizes are those of the last
// sample. The result for no samples is the zero Sample.
func Merge(samples []Sample) Sample {
	if len(samples) == 0 {
		return Sample{}
	}
	sum := samples[len(samples)-1]
	for _, s := range samples[:len(samples)-1] {
		sum.Duration += s.Duration
		sum.Statements += s.Statements
		sum.StatementSeconds += s.StatementSeconds
		sum.WaitsKnown = sum.WaitsKnown || s.WaitsKnown
		sum.IOSeconds += s.IOSeconds
		sum.LockSeconds += s.LockSeconds
		sum.OtherSeconds += s.OtherSeconds
		sum.CPUKnown = sum.CPUKnown && s.CPUKnown
		sum.CPUSeconds += s.CPUSeconds
		sum.PoolFreePages = min(sum.PoolFreePages, s.PoolFreePages)
		sum.PoolReads += s.PoolReads
		sum.PoolMisses += s.PoolMisses
		sum.CheckpointAge = max(sum.CheckpointAge, s.CheckpointAge)
		sum.RedoBytes += s.RedoBytes
		sum.PagesFlushed += s.PagesFlushed
		sum.Commits += s.Commits
		sum.CommitSeconds += s.CommitSeconds
		sum.OldestTransaction = max(sum.OldestTransaction, s.OldestTransaction)
	}
	return sum
}
