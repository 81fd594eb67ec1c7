// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

const (
	// pollInterval is the time between reads of gtid_executed, and so the shortest between uploads.
	pollInterval = time.Second
	// receiveWait is how long an upload waits for committed transactions that have not arrived.
	receiveWait = 500 * time.Millisecond
	// purgedPolls is the number of polls for which purged transactions are still expected from the connection.
	purgedPolls = 5
)

// errReload means that the store no longer holds what the archiver has written.
var errReload = errors.New("the end of the archive has been deleted from the store")

// observation is a confirmed read of the primary's sets.
type observation struct {
	source.Primary
	at time.Time
}

// session archives from one mysqld process in one epoch. Three goroutines receive binlogs, poll the primary and upload,
// so that a slow store delays neither of the others.
type session struct {
	client  *source.Client
	primary *source.Session
	writer  *writer
	status  *status
	spool   *spool
	// interval is the time between uploads, and uploaded the time of the last observation that was archived.
	interval time.Duration
	uploaded time.Time

	// purged is the purged transactions that the archive has lacked for purgedFor polls.
	purged    gtid.Set
	purgedFor int
}

// run archives until the connection fails, the primary changes or stop is closed. In each case it first uploads what
// has been confirmed and received.
func (s *session) run(ctx context.Context, stop <-chan struct{}, first observation) error {
	var group sync.WaitGroup
	defer s.spool.close()
	defer group.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	receiving, endReceiving := context.WithCancelCause(ctx)
	defer endReceiving(nil)
	request := dumpRequest{client: s.client, instance: first.Instance, exclude: s.writer.end, mode: dumpFollow}
	group.Go(func() {
		endReceiving(dump(receiving, request, func(stream *binlog.Stream) error {
			return s.spool.receive(receiving, stream)
		}))
	})
	observations := make(chan observation, 1)
	observations <- first
	var pollErr error
	group.Go(func() {
		defer close(observations)
		pollErr = s.poll(ctx, observations, stop, receiving.Done())
	})

	last, err := s.uploadEach(ctx, observations)
	if err != nil {
		return err
	}
	if pollErr != nil {
		return errors.Join(pollErr, s.upload(ctx, last))
	}
	return s.flush(ctx, last, func() error { return context.Cause(receiving) })
}

// flush uploads all transactions of the last observation, or as many as were received if the dump has failed.
func (s *session) flush(ctx context.Context, last observation, dumpError func() error) error {
	for {
		cause := dumpError()
		if err := s.upload(ctx, last); err != nil || cause != nil || s.writer.end.Contains(last.Executed) {
			return errors.Join(cause, err)
		}
		backoff.Sleep(ctx, spoolPollInterval)
	}
}

// poll sends observations, replacing one that has not been taken. It reads once more after stop or dumpEnded is closed.
func (s *session) poll(ctx context.Context, out chan observation, stop, dumpEnded <-chan struct{}) error {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	for last := false; !last; {
		select {
		case <-tick.C:
		case <-stop:
			last = true
		case <-dumpEnded:
			last = true
		}
		at := time.Now()
		primary, err := s.primary.Read(ctx)
		if errors.Is(err, source.ErrSessionLost) || errors.Is(err, source.ErrReplaced) {
			return err
		}
		if err != nil {
			// Keep the session: a new one could not be opened if the primary is closed in the meantime.
			s.status.failed(fmt.Errorf("confirm the primary: %w", err))
			continue
		}
		select {
		case <-out:
		default:
		}
		out <- observation{Primary: primary, at: at}
	}
	return nil
}

// uploadEach uploads after each observation, and returns the last one. An error of the store only delays the next
// attempt, so that the spool is kept.
func (s *session) uploadEach(ctx context.Context, observations <-chan observation) (observation, error) {
	var last observation
	var delay time.Duration
	var notBefore time.Time
	for last = range observations {
		if s.status.runLost() {
			return last, errReload
		}
		if time.Now().Before(notBefore) || s.defers(last) {
			continue
		}
		err := s.upload(ctx, last)
		switch {
		case errors.Is(err, errSpool):
			return last, err
		case err != nil:
			s.status.failed(err)
			delay = backoff.Policy{First: minBackoff, Max: maxStoreBackoff}.Next(delay)
			notBefore = time.Now().Add(delay)
		case s.waitsForPurged(last.Purged):
			return last, fmt.Errorf("the transactions %s are not in the binlogs of %s", s.purged, last.Instance.Name)
		default:
			delay = 0
		}
	}
	return last, nil
}

// defers reports whether the transactions of an observation wait for the end of the interval. A full spool file does
// not wait, or the spool would limit the rate of archiving.
func (s *session) defers(seen observation) bool {
	early := seen.at.Sub(s.uploaded) < s.interval-pollInterval/2
	return early && s.interval > pollInterval && !s.writer.end.Contains(seen.Executed) && !s.spool.hasFullFile()
}

// upload stores the transactions of an observation, as far as they have been received.
func (s *session) upload(ctx context.Context, seen observation) error {
	if err := s.writer.recordStart(ctx, seen.Primary); err != nil {
		return err
	}
	committed := binlog.NewGTIDs(seen.Executed)
	for !s.writer.end.Contains(seen.Executed) {
		s.spool.await(ctx, seen.Executed.Subtract(s.writer.end), receiveWait)
		b, file, err := s.spool.next(committed)
		if err != nil || b.count == 0 {
			return err
		}
		if err := s.writer.put(ctx, seen.Primary, b.header, file); err != nil {
			return err
		}
		s.spool.release(b)
	}
	s.uploaded = seen.at
	s.status.caughtUp(seen.at)
	s.writer.checkpoint(ctx, seen)
	return nil
}

// waitsForPurged reports whether the archive lacks transactions that will never arrive. SET GLOBAL gtid_purged, as in a
// dump file, creates such a gap without an error on the connection.
func (s *session) waitsForPurged(purged gtid.Set) bool {
	missing := purged.Subtract(s.writer.end)
	if missing.IsEmpty() || !missing.Equal(s.purged) {
		s.purged, s.purgedFor = missing, 0
	}
	s.purgedFor++
	return s.purgedFor > purgedPolls
}
