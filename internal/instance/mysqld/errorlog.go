// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"os"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/errorlog"
)

const (
	// codeAborting is the line "Aborting".
	codeAborting = "MY-010119"
	// codeDictionaryFailed is the line "Data Dictionary initialization failed", which follows the error that caused it.
	codeDictionaryFailed = "MY-010020"
	// codeSemaphore is the line "A long semaphore wait".
	codeSemaphore = "MY-012985"
	// codeShutdown is the line "Received SHUTDOWN".
	codeShutdown = "MY-013172"
)

// errorLog tracks the notable lines of mysqld's error log as they are written. A server with a stalled storage engine
// may not answer queries on performance_schema.error_log. It is safe for concurrent use.
type errorLog struct {
	mu        sync.Mutex
	last      string // the last error message
	semaphore recurringWarning
	// unexpectedShutdown is called when the server begins a shutdown that the manager did not request; see Server.Signal.
	unexpectedShutdown func()
}

func (l *errorLog) onShutdown(handler func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.unexpectedShutdown = handler
}

func (l *errorLog) add(e errorlog.Line, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case e.Code == codeShutdown && l.unexpectedShutdown != nil:
		l.unexpectedShutdown()
	case e.Code == codeSemaphore:
		l.semaphore.repeat(now)
	case e.Code == codeDictionaryFailed && l.last != "":
	case e.Priority == priorityError && e.Code != codeAborting: // "Aborting" does not name the cause
		l.last = e.Message
	}
}

func (l *errorLog) setLastError(text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.last = text
}

// lastError returns the last logged error, or "".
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

// warningRepeatTimeout is the time within which a warning is repeated while its cause persists. MySQL 9.7.4 on a frozen
// file system logs it after 240 s and then every 31 s.
const warningRepeatTimeout = 45 * time.Second

// recurringWarning is a warning that mysqld repeats while a condition lasts. mysqld does not log the end of it.
type recurringWarning struct{ first, last time.Time }

func (c *recurringWarning) repeat(now time.Time) {
	if _, active := c.active(now); !active {
		c.first = now
	}
	c.last = now
}

// active reports whether the condition persists, and the time between its first and last warning. A single warning
// gives a duration of 0.
func (c *recurringWarning) active(now time.Time) (lasts time.Duration, is bool) {
	if c.last.IsZero() || now.Sub(c.last) > warningRepeatTimeout {
		return 0, false
	}
	return c.last.Sub(c.first), true
}

// keptBytes is the size at which the file of whole lines replaces the previous one. Both are in memory.
const keptBytes = 256 << 10

// keepLine appends a line with its data to a file that only those can read who may exec into the pod. It ignores
// errors, because the container's log still gets the line without the data.
func keepLine(path, line string) {
	if info, err := os.Stat(path); err == nil && info.Size() >= keptBytes {
		_ = os.Rename(path, path+".1")
	}
	if file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, fileMode); err == nil { //nolint:gosec // a path of the layout
		_, _ = file.WriteString(line + "\n")
		_ = file.Close()
	}
}
