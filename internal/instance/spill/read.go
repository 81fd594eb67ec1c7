// SPDX-License-Identifier: Apache-2.0

package spill

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/volume"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// tmpSpace returns the space for temporary files. In memory, that is no more than the container has left.
func tmpSpace(p layout.Paths) (volume.Space, error) {
	space, err := volume.Stat(p.Tmp)
	if volume.IsInMemory(p.Tmp) && p.Cgroup.MemoryLimit() > 0 {
		space.Free = min(space.Free, p.Cgroup.MemoryLimit()-p.Cgroup.MemoryInUse())
	}
	return space, err
}

// isOnNode reports whether dir is on the node's disk, as the emptyDir with this program is.
func isOnNode(dir string) bool {
	var tmp, node unix.Stat_t
	return unix.Stat(dir, &tmp) != nil || unix.Stat("/proc/self/exe", &node) != nil || tmp.Dev == node.Dev
}

// listing describes mysqld's temporary files.
type listing struct {
	sizes map[uint64]int64 // by inode
	// inodes has each file under the names that the Performance Schema could give it as a binlog cache: MLfd=<descriptor>
	// if it was opened with O_TMPFILE, and otherwise its former name.
	inodes map[string]uint64
	total  int64
}

// temporaryFiles lists mysqld's temporary files. They are unlinked, so only /proc shows them.
func temporaryFiles(p layout.Paths) (listing, error) {
	pid, err := os.ReadFile(p.PIDFile())
	if err != nil {
		return listing{}, fmt.Errorf("find mysqld: %w", err)
	}
	dir := filepath.Join("/proc", strings.TrimSpace(string(pid)), "fd")
	entries, err := os.ReadDir(dir)
	if err != nil {
		return listing{}, fmt.Errorf("list the files of mysqld: %w", err)
	}
	l := listing{sizes: map[uint64]int64{}, inodes: map[string]uint64{}}
	for _, entry := range entries {
		path := filepath.Join(dir, entry.Name())
		target, _ := os.Readlink(path) // it may have been closed
		var st unix.Stat_t
		if strings.HasPrefix(target, p.Tmp+"/") && unix.Stat(path, &st) == nil && st.Nlink == 0 && st.Size > 0 {
			const block = 512
			size := min(st.Size, st.Blocks*block)
			l.total, l.sizes[st.Ino] = l.total+size-l.sizes[st.Ino], size
			l.inodes["MLfd="+entry.Name()] = st.Ino
			l.inodes[strings.TrimSuffix(filepath.Base(target), " (deleted)")] = st.Ino
		}
	}
	return l, nil
}

// binlogCaches returns the inodes of the binlog caches. /proc does not tell them from sort files.
func (l listing) binlogCaches(ctx context.Context, db *sql.DB) (map[uint64]bool, error) {
	var name string
	caches := map[uint64]bool{}
	err := resultset.Each(ctx, db, `SELECT FILE_NAME FROM performance_schema.file_instances
		WHERE EVENT_NAME = 'wait/io/file/sql/io_cache' AND OPEN_COUNT > 0`, []any{&name}, func() {
		if base := filepath.Base(name); strings.HasPrefix(base, "ML") {
			caches[l.inodes[base]] = true
		}
	})
	if err != nil {
		return nil, fmt.Errorf("list binlog caches: %w", err)
	}
	return caches, nil
}

// temporaryTables returns the size of the session temporary tablespaces that have grown.
func temporaryTables(p layout.Paths) (total int64) {
	entries, _ := os.ReadDir(filepath.Join(p.Datadir(), "#innodb_temp")) // mysqld recreates it at each start
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && info.Size() >= miB {
			total += info.Size()
		}
	}
	return total
}

func operationsOf(instrument string) string {
	return `COALESCE((SELECT COUNT_STAR FROM performance_schema.events_waits_summary_by_thread_by_event_name w
		WHERE w.THREAD_ID = t.THREAD_ID AND w.EVENT_NAME = 'wait/io/file/` + instrument + `'), 0)`
}

func readSessions(ctx context.Context, db *sql.DB) (all []session, err error) {
	var s session
	err = resultset.Each(ctx, db, `SELECT PROCESSLIST_ID, COALESCE(PROCESSLIST_USER, ''), COALESCE(PROCESSLIST_COMMAND, ''),
		COALESCE(PROCESSLIST_STATE, ''), COALESCE(PROCESSLIST_TIME, 0), NAME IN ('thread/sql/one_connection', 'thread/sql/event_worker'),
		NAME IN ('thread/sql/replica_worker', 'thread/sql/replica_sql'),
		COALESCE((SELECT MAX(EVENT_ID) FROM performance_schema.events_transactions_current x
			WHERE x.THREAD_ID = t.THREAD_ID AND x.STATE = 'ACTIVE'), 0), `+
		operationsOf("sql/io_cache")+` + `+operationsOf("sql/hash_join")+` + `+operationsOf("innodb/innodb_temp_file")+`
		FROM performance_schema.threads t WHERE PROCESSLIST_ID > 0`,
		[]any{&s.id, &s.user, &s.command, &s.state, &s.seconds, &s.foreground, &s.applier, &s.transaction, &s.operations},
		func() { all = append(all, s) })
	if err != nil {
		return nil, fmt.Errorf("list sessions: %w", err)
	}
	return all, nil
}

// addInnoDB adds the temporary tables and the changes of the sessions. The query briefly blocks InnoDB's lock system.
func addInnoDB(ctx context.Context, db *sql.DB, sessions []session) error {
	var id, size, rows int64
	sizes, changed := map[int64]int64{}, map[int64]int64{}
	err := resultset.Each(ctx, db, `SELECT ID, SIZE, 0 FROM information_schema.INNODB_SESSION_TEMP_TABLESPACES
		UNION ALL SELECT trx_mysql_thread_id, 0, trx_rows_modified FROM information_schema.INNODB_TRX`,
		[]any{&id, &size, &rows}, func() { sizes[id], changed[id] = sizes[id]+size, changed[id]+rows })
	if err != nil {
		return fmt.Errorf("list temporary tables and transactions: %w", err)
	}
	for i, s := range sessions {
		sessions[i].tables, sessions[i].writes = sizes[s.id], changed[s.id] > 0
	}
	return nil
}
