// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"regexp"
	"sync"
	"time"
)

// tally counts the results of an activity's clients.
type tally struct {
	mutex             sync.Mutex
	succeeded, failed int
	last, refused     error
}

func (t *tally) record(err error) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if err == nil {
		t.succeeded++
		return
	}
	t.failed, t.last = t.failed+1, err
	if !isTransient(err) {
		t.refused = err
	}
}

func (t *tally) recordFailedLogin(err error) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.failed, t.last = t.failed+1, err
}

func (t *tally) successes() int {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return t.succeeded
}

// describe and check may be called only after the clients have stopped.
func (t *tally) describe(elapsed time.Duration) string {
	text := fmt.Sprintf("%d transactions (%.1f/s)", t.succeeded, float64(t.succeeded)/elapsed.Seconds())
	if t.failed > 0 {
		text += fmt.Sprintf(", %d errors, the last: %v", t.failed, t.last)
	}
	return text
}

func (t *tally) check() error {
	if t.refused != nil {
		return fmt.Errorf("the server refused a statement: %w", t.refused)
	}
	if t.succeeded == 0 {
		return errors.Join(errors.New("no transaction succeeded"), t.last)
	}
	return nil
}

// errorNumber reads the text of an error, because go-tpc does not wrap the driver's errors.
var errorNumber = regexp.MustCompile(`\bError (\d{4})\b`)

// isTransient reports whether an application must expect the error under contention or while the primary changes.
func isTransient(err error) bool {
	match := errorNumber.FindStringSubmatch(err.Error())
	if match == nil {
		return true // the connection was lost
	}
	switch match[1] {
	case "1205", "1213", "1412", // lock wait timeout, deadlock, and a table that was rebuilt
		"1290", "1836", // read-only
		"1040", "1053", "1317", "3169", // connection block, shutdown, and killed statement or session
		"3100", "3101": // rolled back by Group Replication
		return true
	}
	return false
}
