// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"
)

// run runs the clients of all activities until it is stopped, prints their counts, and checks their results.
func run(ctx context.Context, db *sql.DB, where target, all []activity, how options) error {
	if err := each(ctx, db, all, func(a activity) task { return a.before }); err != nil {
		return err
	}
	running, stop := context.WithTimeout(ctx, how.atMost)
	began, tallies := time.Now(), make([]tally, len(all))
	var clients sync.WaitGroup
	for n, a := range all {
		a.pause = max(a.pause, how.think)
		for range a.clients {
			clients.Go(func() { a.runClient(running, where, &tallies[n]) })
		}
	}
	answerRounds(running, how.until, tallies)
	stop()
	clients.Wait()
	var failed error
	for n, a := range all {
		fmt.Printf("%s: %s\n", a.name, tallies[n].describe(time.Since(began)))
		if err := tallies[n].check(); err != nil {
			failed = errors.Join(failed, fmt.Errorf("%s: %w", a.name, err))
		}
	}
	return errors.Join(failed, awaitPrimary(ctx, db), each(ctx, db, all, func(a activity) task { return a.after }))
}

// runClient reconnects after each error. It finishes its transaction when ctx ends, so that no statement is still
// running during the checks.
func (a activity) runClient(ctx context.Context, where target, results *tally) {
	timeout := shortTimeout
	if a.long {
		timeout = longTimeout
	}
	db := where.open(timeout)
	defer func() { _ = db.Close() }() // its sessions are closed
	for ; ctx.Err() == nil; pause(ctx, retryPause) {
		s, err := a.connect(context.WithoutCancel(ctx), db)
		if err != nil {
			results.recordFailedLogin(err)
			continue
		}
		for err == nil && ctx.Err() == nil {
			err = s.transact()
			if results.record(err); err == nil {
				pause(ctx, a.pause)
			}
		}
		_ = s.close() // the connection may be broken
	}
}

// answerRounds removes the file <until>.round when every activity has succeeded since it appeared. It returns when the
// file until exists.
func answerRounds(ctx context.Context, until string, tallies []tally) {
	var before []int
	for ; ctx.Err() == nil && !exists(until); pause(ctx, 100*time.Millisecond) {
		if !exists(until + ".round") {
			continue
		}
		now, complete := make([]int, len(tallies)), before != nil
		for n := range tallies {
			now[n] = tallies[n].successes()
			complete = complete && now[n] > before[n]
		}
		if before == nil {
			before = now
		}
		if complete && os.Remove(until+".round") == nil {
			before = nil
		}
	}
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}
