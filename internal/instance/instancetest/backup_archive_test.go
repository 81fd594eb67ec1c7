// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"context"
	"errors"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr/testr"

	"github.com/keelson-dev/mysql-operator/internal/backup/archive"
	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/replay"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

// outageStore refuses writes while down is set.
type outageStore struct {
	objectstore.Store
	down    atomic.Bool
	refused atomic.Int64
}

func (s *outageStore) Put(ctx context.Context, key string, content io.ReaderAt, size int64) error {
	if s.down.Load() {
		s.refused.Add(1)
		return errors.New("the store is down")
	}
	return s.Store.Put(ctx, key, content, size)
}

// archiveFixture is a cluster with an archiver that runs in the test's process.
type archiveFixture struct {
	*world
	task   task.Task
	store  *outageStore
	repo   *repository.Repository
	client *source.Client

	report *task.Reporter
	// stop cancels the running archiver and waits for it.
	stop func()
}

func TestArchiverStoresOnlyCommittedHistory(t *testing.T) {
	w := newWorld(t, 2)
	for _, n := range w.instances {
		n.setup.Timeouts.Operator, n.setup.Timeouts.Switchover = waitTimeout, waitTimeout
	}
	w.build(2)
	f := &archiveFixture{world: w, store: &outageStore{Store: objectstore.NewDirectory(t.TempDir())}}
	f.task = task.Task{Timeline: plan.Timeline{ID: w.ha.uid}, WorkDir: t.TempDir(), Cluster: w.backupCluster()}
	f.repo = repository.New(f.store, namespace, cluster, repository.Keys{})
	var err error
	f.client, err = source.New(*f.task.Cluster, w.ha.uid)
	w.must(err)
	t.Cleanup(func() { w.must(f.client.Close()) })

	w.connect("db-0").exec("CREATE TABLE notes (id SERIAL PRIMARY KEY)")
	f.recordBackup("first")
	f.startArchiver(t)
	f.awaitArchived()
	step := func(run func()) func(*world) { return func(*world) { run() } }
	w.runScenarios([]scenario{
		{"a restart continues the archive", step(func() { f.restartContinues(t) })},
		{"a store outage loses nothing", step(f.outageLosesNothing)},
		{"a closed primary is archived to its end", step(f.closedPrimaryIsArchived)},
		{"a donor lease is exclusive until it is released", step(f.leaseIsExclusive)},
		{"a failover discards an unacknowledged transaction", step(f.failoverDiscards)},
		{"a silent primary is noticed", step(f.silenceIsNoticed)},
		{"a gap is reported until the next backup", step(func() { f.gapIsReported(t) })},
		{"deleted backups end the range", step(f.deletionIsNoticed)},
	})
}

// startArchiver runs an archiver until stop is called or t ends.
func (f *archiveFixture) startArchiver(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	report, result := &task.Reporter{}, make(chan error, 1)
	go func() { result <- archive.Run(ctx, f.task, f.repo, report, testr.New(t)) }()
	f.report, f.stop = report, sync.OnceFunc(func() {
		cancel()
		if err := <-result; err != nil {
			t.Errorf("Run() = %v", err)
		}
	})
	t.Cleanup(f.stop)
}

func (f *archiveFixture) addNote() { f.connect(f.ha.primary).exec("INSERT INTO notes VALUES ()") }

func (f *archiveFixture) committed() gtid.Set {
	var executed string
	db := f.admin(f.ha.primary).db
	f.eventually("the primary answers", func() bool { // a primary that closes ends the logins in progress
		return db.QueryRowContext(f.t.Context(), "SELECT @@GLOBAL.gtid_executed").Scan(&executed) == nil
	})
	return set(executed)
}

// recordBackup stores the manifest of a backup without data, which is all that the recoverable range depends on.
func (f *archiveFixture) recordBackup(id string) time.Time {
	primary, err := f.client.OpenPrimary(f.t.Context())
	f.must(err)
	now := time.Now()
	upload, err := repository.BeginUpload(f.t.Context(), []*repository.Repository{f.repo}, f.ha.uid, id, now)
	f.must(err)
	_, err = upload.Commit(f.t.Context(),
		plan.Manifest{Method: plan.Physical, Time: now, Epoch: primary.Epoch, GTIDSet: primary.Executed})
	f.must(err)
	return now
}

func (f *archiveFixture) awaitArchived() {
	f.t.Helper()
	want := f.committed()
	f.eventually("the archive has "+want.String(), func() bool {
		s := f.report.Status().Archive
		return s != nil && s.Primary == f.ha.primary && s.Error == "" && set(s.GTIDSet).Contains(want)
	})
}

func (f *archiveFixture) awaitRange(what string, cond func(plan.Range) bool) {
	f.t.Helper()
	f.eventually(what, func() bool { r := f.report.Status().Range; return r != nil && cond(*r) })
}

// readArchive returns the transactions in all segments, and checks that each is stored once and as the headers state.
func (f *archiveFixture) readArchive() (stored gtid.Set, runs int) {
	f.t.Helper()
	all, err := f.repo.Runs(f.t.Context(), f.ha.uid)
	f.must(err)
	for _, run := range all {
		before := run.Start
		for _, segment := range run.Segments {
			var ids []string
			header, err := f.repo.ReadSegment(f.t.Context(), f.ha.uid, segment, func(file io.Reader) error {
				return replay.Scan(file, func(tx plan.Transaction) { ids = append(ids, tx.GTID) })
			})
			f.must(err)
			content := set(strings.Join(ids, ","))
			if !content.Equal(header.GTIDs) || !header.Before.Equal(before) || !stored.Intersect(content).IsEmpty() {
				f.t.Errorf("segment %s has %s after %s, but its header is %v", segment.Key, content, before, header)
			}
			before, stored = header.After(), stored.Union(content)
		}
	}
	return stored, len(all)
}

func (f *archiveFixture) expectArchive(want gtid.Set, wantRuns int) {
	f.t.Helper()
	if stored, runs := f.readArchive(); !stored.Contains(want) || !f.committed().Contains(stored) || runs != wantRuns {
		f.t.Errorf("%d runs hold %s, want %d runs with %s", runs, stored, wantRuns, want)
	}
}

func (f *archiveFixture) restartContinues(t *testing.T) {
	t.Helper()
	f.addNote()
	flushed := f.committed()
	f.stop()
	f.expectArchive(flushed, 1)
	began := time.Now()
	f.addNote()
	all := f.committed()
	f.startArchiver(t)
	f.awaitArchived()
	f.expectArchive(all, 2)
	f.awaitRange("the range includes the last write", func(r plan.Range) bool { return !r.Gap && r.To.After(began) })
}

func (f *archiveFixture) outageLosesNothing() {
	f.store.down.Store(true)
	f.addNote()
	all := f.committed()
	f.eventually("the outage and the lag are reported", func() bool {
		s := f.report.Status().Archive
		return f.store.refused.Load() >= 3 && strings.Contains(s.Error, "the store is down") && s.LagSeconds > 2
	})
	f.store.down.Store(false)
	f.awaitArchived()
	f.expectArchive(all, 3)
}

func (f *archiveFixture) closedPrimaryIsArchived() {
	writer := f.write()
	writer.progress(20)
	f.drain()
	f.awaitClosed()
	writer.end()
	if _, err := f.client.OpenPrimary(f.t.Context()); !errors.Is(err, source.ErrNoPrimary) {
		f.t.Errorf("OpenPrimary() of a closed primary = %v", err)
	}
	f.awaitArchived()
	f.expectArchive(f.committed(), 3)
	f.openAll()
}

func (f *archiveFixture) leaseIsExclusive() {
	donor := f.task.Cluster.Instances[1]
	lease, err := f.client.Lease(f.t.Context(), donor, 0)
	f.must(err)
	if len(lease.Settings) == 0 {
		f.t.Error("the lease has no settings")
	}
	if _, err := f.client.Lease(f.t.Context(), donor, 0); err == nil || task.IsPermanent(err) {
		f.t.Errorf("a second Lease() = %v, want an error that a retry can fix", err)
	}
	f.await(donor.Name, "it is a donor", (*wire.Snapshot).GetLending)
	lease.Release()
	<-lease.Lost
	f.await(donor.Name, "it applies transactions again", func(s *wire.Snapshot) bool {
		return !s.GetLending() && s.GetServer().GetApplierRunning()
	})
}

func (f *archiveFixture) failoverDiscards() {
	writer := f.write()
	writer.progress(20)
	writer.end()
	f.instances["db-1"].pause()
	result := f.waiting("INSERT INTO notes VALUES ()")
	unacknowledged := f.waitingGTID()
	// The archiver has received the waiting transaction, and gets two polls in which it could upload it.
	polled := time.Now().Add(2 * time.Second)
	f.eventually("the archiver has polled the primary", func() bool {
		return time.Since(polled).Seconds() > f.report.Status().Archive.LagSeconds
	})
	f.instances["db-0"].kill()
	if <-result == nil {
		f.t.Error("a commit without an acknowledgement succeeded")
	}
	f.instances["db-1"].killMysqld() // discards the transaction in its socket
	f.stopReceivers("db-1")
	f.promote("db-1")

	f.addNote()
	all := f.committed()
	f.awaitArchived()
	f.expectArchive(all, 4)
	writer.verify("db-1")
	if stored, _ := f.readArchive(); !stored.Intersect(unacknowledged).IsEmpty() {
		f.t.Errorf("the archive %s has the discarded transactions %s", stored, unacknowledged)
	}
}

func (f *archiveFixture) silenceIsNoticed() {
	resume := f.instances[f.ha.primary].pause()
	f.eventually("the archiver reports the lost primary", func() bool {
		s := f.report.Status().Archive
		return s.Primary == "" && s.Error != ""
	})
	resume()
	f.addNote()
	all := f.committed()
	f.awaitArchived()
	f.expectArchive(all, 4)
}

func (f *archiveFixture) gapIsReported(t *testing.T) {
	t.Helper()
	f.stop()
	f.addNote()
	purged, admin := f.committed(), f.admin(f.ha.primary)
	admin.exec("FLUSH LOCAL BINARY LOGS")
	f.eventually("the binlogs are purged", func() bool {
		current, _, _ := strings.Cut(admin.query("SHOW BINARY LOG STATUS"), "\t")
		admin.exec("PURGE BINARY LOGS TO '" + current + "'")
		return set(admin.query("SELECT @@GLOBAL.gtid_purged")).Contains(purged)
	})
	f.startArchiver(t)
	f.awaitRange("the gap is reported", func(r plan.Range) bool { return r.Gap })
	taken := f.recordBackup("second")
	f.addNote()
	f.awaitRange("the range begins at the new backup", func(r plan.Range) bool {
		return !r.Gap && r.From.Equal(taken) && r.To.After(taken)
	})
}

func (f *archiveFixture) deletionIsNoticed() {
	for _, id := range []string{"first", "second"} {
		f.must(f.repo.DeleteBackup(f.t.Context(), f.ha.uid, id, time.Now()))
	}
	f.eventually("there is neither a range nor a backup", func() bool {
		s := f.report.Status()
		return s.Range.From.IsZero() && s.Range.To.IsZero() && len(s.Inventory.Backups) == 0 && s.Archive.InventoryAgeSeconds < 10
	})
}
