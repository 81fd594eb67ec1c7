// SPDX-License-Identifier: Apache-2.0

package watchdog

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	sampleInterval = time.Minute
	// minTimeout is the least time without progress after which a task is ended. It grows to a tenth of the time that the
	// task has run, because the pauses of a large task, such as flushing its files, are longer too.
	minTimeout = time.Hour
	// blindTimeout applies if the I/O of the processes cannot be read, so that silent work cannot be told from a hang.
	blindTimeout = 24 * time.Hour
	// minTransfer is more than serving the status and keeping a lease transfer within minTimeout.
	minTransfer = 16 << 20
	// exitTimeout is how long a canceled task may take to return. One that hangs on a mount never does.
	exitTimeout = time.Minute
)

// Sample is the evidence of progress at one time.
type Sample struct {
	task.Progress

	// Transferred counts the bytes that the task's processes have read and written. It shows the work of a step that
	// reports nothing, such as crash recovery or one long ALTER TABLE. It is negative if it is unknown.
	Transferred int64
	// Listed counts the objects that the task has listed, which it also does while it checks or deletes them, and
	// its other steps that transfer little.
	Listed int64
}

// Run returns the result of work, or an error once the samples have shown no progress for too long.
func Run(ctx context.Context, sample func() Sample, work func(context.Context) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	done := make(chan error, 1)
	go func() { done <- work(ctx) }()
	tick := time.NewTicker(sampleInterval)
	defer tick.Stop()
	s := state{began: time.Now(), advanced: time.Now()}
	var stalled error
	for stalled == nil {
		select {
		case err := <-done:
			return err
		case <-tick.C:
			stalled = s.observe(sample(), time.Now())
		}
	}
	cancel(stalled)
	select {
	case err := <-done:
		if err == nil {
			return nil
		}
	case <-time.After(exitTimeout):
	}
	return stalled
}

type state struct {
	began, advanced time.Time
	// last is the sample at the time advanced.
	last Sample
}

func (s *state) observe(next Sample, now time.Time) error {
	next.SecondsLeft = 0 // it grows during a stall
	// The count falls when a process exits. A restore that serves its data has finished, and waits for the instances.
	moved := next.Transferred < s.last.Transferred || next.Transferred-s.last.Transferred >= minTransfer
	// The wait for a snapshot has its own limit, because the storage system reports no progress. So has that for the user.
	waits := slices.Contains([]string{task.StageServing, task.StageAwaitingSnapshot, task.StageAwaitingAcceptance}, next.Stage)
	if moved || next.Listed != s.last.Listed || next.Progress != s.last.Progress || waits {
		s.last, s.advanced = next, now
		return nil
	}
	timeout := max(minTimeout, s.advanced.Sub(s.began)/10)
	if next.Transferred < 0 {
		timeout = max(timeout, blindTimeout)
	}
	if now.Sub(s.advanced) < timeout {
		return nil
	}
	return fmt.Errorf("the stage %s made no progress for %s; check the storage path, the pod's volumes, and locks on the "+
		"source", next.Stage, timeout.Round(time.Minute))
}
