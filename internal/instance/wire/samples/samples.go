// SPDX-License-Identifier: Apache-2.0

package samples

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// Encode converts samples to messages.
func Encode(list []signals.Sample) []*wire.Sample {
	out := make([]*wire.Sample, 0, len(list))
	for _, s := range list {
		out = append(out, &wire.Sample{
			UnixMilliseconds: s.Time.UnixMilli(), DurationMicroseconds: s.Duration.Microseconds(),
			Primary: s.Primary, SlowDisk: s.SlowDisk,
			Statements: s.Statements, StatementSeconds: s.StatementSeconds,
			WaitsKnown: s.WaitsKnown, IoSeconds: s.IOSeconds, LockSeconds: s.LockSeconds, OtherSeconds: s.OtherSeconds,
			CpuKnown: s.CPUKnown, CpuSeconds: s.CPUSeconds,
			PoolBytes: s.PoolBytes, PoolChunkBytes: s.PoolChunkBytes, PoolInstances: s.PoolInstances,
			PoolPages: s.PoolPages, PoolFreePages: s.PoolFreePages, PoolReads: s.PoolReads, PoolMisses: s.PoolMisses,
			CheckpointAge: s.CheckpointAge, RedoCapacity: s.RedoCapacity, RedoBytes: s.RedoBytes, PagesFlushed: s.PagesFlushed,
			Commits: s.Commits, CommitSeconds: s.CommitSeconds,
			OldestTransactionSeconds: int64(s.OldestTransaction / time.Second),
		})
	}
	return out
}

// Decode converts messages to samples, and adds shift to their times.
func Decode(list []*wire.Sample, shift time.Duration) []signals.Sample {
	out := make([]signals.Sample, 0, len(list))
	for _, s := range list {
		out = append(out, signals.Sample{
			Time:     time.UnixMilli(s.GetUnixMilliseconds()).Add(shift),
			Duration: time.Duration(s.GetDurationMicroseconds()) * time.Microsecond,
			Primary:  s.GetPrimary(), SlowDisk: s.GetSlowDisk(),
			Statements: s.GetStatements(), StatementSeconds: s.GetStatementSeconds(),
			WaitsKnown: s.GetWaitsKnown(), IOSeconds: s.GetIoSeconds(), LockSeconds: s.GetLockSeconds(), OtherSeconds: s.GetOtherSeconds(),
			CPUKnown: s.GetCpuKnown(), CPUSeconds: s.GetCpuSeconds(),
			PoolBytes: s.GetPoolBytes(), PoolChunkBytes: s.GetPoolChunkBytes(), PoolInstances: s.GetPoolInstances(),
			PoolPages: s.GetPoolPages(), PoolFreePages: s.GetPoolFreePages(),
			PoolReads: s.GetPoolReads(), PoolMisses: s.GetPoolMisses(),
			CheckpointAge: s.GetCheckpointAge(), RedoCapacity: s.GetRedoCapacity(),
			RedoBytes: s.GetRedoBytes(), PagesFlushed: s.GetPagesFlushed(),
			Commits: s.GetCommits(), CommitSeconds: s.GetCommitSeconds(),
			OldestTransaction: time.Duration(s.GetOldestTransactionSeconds()) * time.Second,
		})
	}
	return out
}
