// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/supervisor"
)

const (
	// codeAborting is the line "Aborting".
	codeAborting = "MY-010119"
	// codeSemaphore is the line "A long semaphore wait".
	codeSemaphore = "MY-012985"
	// codeShutdown is the line "Received SHUTDOWN".
	codeShutdown = "MY-013172"
)

// errorLog is what is remembered of what a server logs. It is read as it is written: a server whose storage engine stands still may not answer
// who asks for performance_schema.error_log. It is safe for concurrent use.
type errorLog struct {
	mu        sync.Mutex
	last      string // error
	semaphore recurringWarning
	// unexpectedShutdown is called when the server begins to end, unless it was asked to: see Server.Signal.
	unexpectedShutdown func()
}

func (l *errorLog) onShutdown(handler func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.unexpectedShutdown = handler
}

func (l *errorLog) add(e supervisor.LogLine, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case e.Code == codeShutdown && l.unexpectedShutdown != nil:
		l.unexpectedShutdown()
	case e.Code == codeSemaphore:
		l.semaphore.repeat(now)
	case e.Priority == priorityError && e.Code != codeAborting: // that one only says that the server gives up
		l.last = e.Message
	}
}

// lastError returns the last error; empty when there was none.
func (l *errorLog) lastError() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.last
}

func (l *errorLog) semaphoreWait(now time.Time) (lasts time.Duration, is bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.semaphore.active(now)
}

// warningRepeatTimeout is how soon a complaint is repeated while its reason stands. Seen on MySQL 9.7.4 over a frozen file system: the
// storage engine says it first after 240 s, and again each 31 s.
const warningRepeatTimeout = 45 * time.Second

// recurringWarning is something that the server says again and again while it is so; it does not say when it is over.
type recurringWarning struct{ first, last time.Time }

func (c *recurringWarning) repeat(now time.Time) {
	if _, active := c.active(now); !active {
		c.first = now
	}
	c.last = now
}

// active tells whether the reason is there still, and for how long it has been seen to be: one line proves no more than a moment.
func (c *recurringWarning) active(now time.Time) (lasts time.Duration, is bool) {
	if c.last.IsZero() || now.Sub(c.last) > warningRepeatTimeout {
		return 0, false
	}
	return c.last.Sub(c.first), true
}
