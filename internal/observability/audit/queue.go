// SPDX-License-Identifier: Apache-2.0

package audit

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/utils/clock"

	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// QueueCapacity is how many records wait for the sink. Further ones are lost.
	QueueCapacity = 10000

	// LostQueueFull is the reason for a record that found no room in the queue.
	LostQueueFull = "queue_full"
	// LostRejected is the reason for a record that the sink refused permanently.
	LostRejected = "rejected"

	maxBatch   = 500
	firstRetry = 250 * time.Millisecond
	maxRetry   = 10 * time.Second
	// flushTimeout is below the termination grace period of the operator's pod.
	flushTimeout = 3 * time.Second
)

// Meter receives the queue's metrics.
type Meter interface {
	RecordLost(reason string)
	SetQueueLength(length int)
}

// Queue holds records in memory until the sink has stored or rejected them.
type Queue struct {
	sink  *Sink
	meter Meter
	clock clock.Clock
	log   logr.Logger
	added chan struct{}

	mu sync.Mutex
	// records includes those that are being sent, so that a failed request cannot overfill the queue.
	records []Record
}

// NewQueue returns an empty queue. Nothing is sent until Run is called.
func NewQueue(sink *Sink, meter Meter, c clock.Clock, log logr.Logger) *Queue {
	return &Queue{sink: sink, meter: meter, clock: c, log: log, added: make(chan struct{}, 1)}
}

// Add queues a record, or counts it as lost if the queue is full. It never waits for the sink.
func (q *Queue) Add(record Record) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.records) >= QueueCapacity {
		q.meter.RecordLost(LostQueueFull)
		return
	}
	q.records = append(q.records, record)
	q.meter.SetQueueLength(len(q.records))
	select {
	case q.added <- struct{}{}:
	default:
	}
}

// Run sends records until ctx is canceled, and then tries briefly to send the rest.
func (q *Queue) Run(ctx context.Context) {
	for ctx.Err() == nil {
		q.drain(ctx)
		select {
		case <-q.added:
		case <-ctx.Done():
		}
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), flushTimeout)
	defer cancel()
	q.drain(ctx)
	if left := len(q.head(QueueCapacity)); left > 0 {
		q.log.Error(nil, "Stopping with audit records that the sink has not confirmed; they are only in this log", "records", left)
	}
}

// drain returns when the queue is empty or ctx is canceled.
func (q *Queue) drain(ctx context.Context) {
	size, delay := maxBatch, time.Duration(0)
	for batch := q.head(size); len(batch) > 0 && ctx.Err() == nil; batch = q.head(size) {
		err := q.send(ctx, batch)
		switch {
		case err == nil:
			delay = 0
		case errors.Is(err, errTooLarge):
			size = len(batch) / 2
		case ctx.Err() == nil:
			delay = backoff.Policy{First: firstRetry, Max: maxRetry}.Next(delay)
			q.log.Info("Failed to send audit records; retrying", "cause", err.Error(), "after", delay.String())
			select {
			case <-q.clock.After(delay):
			case <-ctx.Done():
			}
		}
	}
}

func (q *Queue) head(size int) []Record {
	q.mu.Lock()
	defer q.mu.Unlock()
	return slices.Clone(q.records[:min(len(q.records), size)])
}

// send sends the first records of the queue, and keeps only those that must be sent again.
func (q *Queue) send(ctx context.Context, batch []Record) error {
	results, err := q.sink.create(ctx, batch)
	if err != nil {
		return err
	}
	var again []Record
	for i, result := range results {
		switch {
		case result.isStored():
		case result.isTransient():
			again, err = append(again, batch[i]), result.err()
		default:
			q.meter.RecordLost(LostRejected)
			q.log.Error(result.err(), "The sink rejected an audit record", "id", batch[i].ID)
		}
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.records = slices.Replace(q.records, 0, len(batch), again...)
	q.meter.SetQueueLength(len(q.records))
	return err
}
