// SPDX-License-Identifier: Apache-2.0

package querylog

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-logr/logr/funcr"
	"golang.org/x/sys/unix"
)

// slowLog is a slow query log file and the lines that were forwarded from it.
type slowLog struct {
	t     *testing.T
	file  *os.File
	tail  *tail
	lines []string
}

func newSlowLog(t *testing.T) *slowLog {
	t.Helper()
	path := filepath.Join(t.TempDir(), "slow.log")
	file, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = file.Close() })
	l := &slowLog{t: t, file: file}
	log := funcr.NewJSON(func(line string) { l.lines = append(l.lines, line) }, funcr.Options{})
	l.tail = newTail(path, &slowParser{log: log}, log)
	return l
}

func (l *slowLog) write(statement string) {
	l.t.Helper()
	_, err := fmt.Fprintf(l.file, "# Time: 2026-01-02T03:04:05.000000Z\n# User@Host: app[app] @  [10.0.0.1]  Id:    12\n"+
		"# Query_time: 2.500000  Lock_time: 0.000000 Rows_sent: 1  Rows_examined: 7\nSET timestamp=1767323045;\n%s;\n", statement)
	if err != nil {
		l.t.Fatal(err)
	}
}

// drain polls until everything is forwarded, and returns the disk space of the file.
func (l *slowLog) drain() int64 {
	l.t.Helper()
	for before := int64(-1); before != l.tail.offset; {
		before = l.tail.offset
		if err := l.tail.poll(); err != nil {
			l.t.Fatal(err)
		}
	}
	var stat unix.Stat_t
	if err := unix.Stat(l.tail.path, &stat); err != nil {
		l.t.Fatal(err)
	}
	return stat.Blocks * 512
}

func TestTailFreesSpaceWithoutLosingEntries(t *testing.T) {
	l := newSlowLog(t)
	const entries = 3000
	for range entries {
		l.write("SELECT '" + strings.Repeat("x", 1000) + "'")
	}
	if used := l.drain(); used > 2*releaseAfter || len(l.lines) != entries {
		t.Errorf("%d of %d entries were forwarded, and the file takes %d bytes", len(l.lines), entries, used)
	}
}

func TestTailDropsBacklogAndContinues(t *testing.T) {
	l := newSlowLog(t)
	l.write(strings.Repeat("x", maxBacklog))
	if used := l.drain(); used > releaseAfter || len(l.lines) != 1 || !strings.Contains(l.lines[0], "Dropped entries") {
		t.Fatalf("the file takes %d bytes, and the log is %.300q", used, l.lines)
	}
	l.write("SELECT 1")
	if l.drain(); len(l.lines) != 2 || !strings.Contains(l.lines[1], `"statement":"SELECT 1"`) {
		t.Errorf("after the drop, the log is %.300q", l.lines)
	}
}

func TestSlowLogTruncatesLongStatements(t *testing.T) {
	l := newSlowLog(t)
	l.write(strings.Repeat("x", 2*maxRead))
	l.write(strings.Repeat("y\n", maxRead))
	if l.drain(); len(l.lines) != 2 {
		t.Fatalf("got %d entries, want 2", len(l.lines))
	}
	for _, line := range l.lines {
		if len(line) > 2*maxStatement || !strings.Contains(line, `"truncated":true`) {
			t.Errorf("an entry has %d bytes: %.300s", len(line), line)
		}
	}
}
