// SPDX-License-Identifier: Apache-2.0

package largestore

import (
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// full selects the production size. Without it, backups and the rate of segments are a hundredth of that.
var full = flag.Bool("full-size", false, "generate 2 TB backups and one segment a second") //nolint:gochecknoglobals // a test flag

const (
	uuid = "3e11fa47-71ca-11e1-9e33-c80aa9429562"
	day  = 24 * time.Hour
)

// Site is the directory of one cluster. Segment N has the transaction N, and the binlog file's content is that number.
type Site struct {
	*Store

	Repo     *repository.Repository
	Timeline plan.Timeline
	// Now is the time of the last segment.
	Now time.Time

	t        *testing.T
	epoch    int64
	writer   *repository.SegmentWriter
	segments int64
}

// NewSite returns a directory with an empty run that began at a time.
func NewSite(t *testing.T, keys repository.Keys, began time.Time) *Site {
	t.Helper()
	s := &Site{Store: New(), Timeline: plan.Timeline{ID: "uid", Created: began}, Now: began, t: t}
	s.Repo = repository.New(s.Store, "shop", "orders", keys)
	_, err := s.Repo.EnsureTimeline(t.Context(), s.Timeline)
	s.must(err)
	s.BeginRun()
	return s
}

func (s *Site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// Set returns the transactions of the segments from first to last.
func Set(first, last int64) gtid.Set {
	if last < first {
		return gtid.Set{}
	}
	return gtid.FromIntervals([]gtid.Interval{{UUID: uuid, First: first, Last: last}})
}

// Executed returns the transactions of all segments.
func (s *Site) Executed() gtid.Set { return Set(1, s.segments) }

// BeginRun begins a run of a new epoch.
func (s *Site) BeginRun() {
	s.epoch++
	run := plan.Run{Epoch: s.epoch, Created: s.Now, PrimarySet: s.Executed(), Start: s.Executed()}
	var err error
	s.writer, err = s.Repo.BeginRun(s.t.Context(), s.Timeline.ID, run, s.t.TempDir())
	s.must(err)
}

// Archive adds a segment after each interval.
func (s *Site) Archive(duration, interval time.Duration) {
	for range duration / interval {
		before := s.Executed()
		s.Now, s.segments = s.Now.Add(interval), s.segments+1
		header := plan.SegmentHeader{Before: before, GTIDs: Set(s.segments, s.segments), First: s.Now, Last: s.Now}
		s.must(s.writer.Put(s.t.Context(), header, strings.NewReader(fmt.Sprintln(binlog.Magic, s.segments))))
	}
}

// Compact runs a new compactor at the time of the last segment.
func (s *Site) Compact() error {
	return (&repository.Compactor{Repo: s.Repo, Timeline: s.Timeline.ID, WorkDir: s.t.TempDir()}).Compact(s.t.Context(), s.Now)
}

// Backup adds a physical backup that is kept for 30 days.
func (s *Site) Backup(format int) {
	size := int64(2 << 40)
	if !*full {
		size /= 100
	}
	s.must(s.addBackup("shop/orders/uid/", plan.Manifest{
		Format: format, ID: s.Now.Format("20060102-150405"), Timeline: s.Timeline.ID, Method: plan.Physical, Time: s.Now,
		Expires: s.Now.Add(30 * day), Epoch: s.epoch, GTIDSet: s.Executed(), DataSize: size,
	}))
}

// Interval returns the time between the segments of a busy cluster.
func Interval() time.Duration {
	if *full {
		return time.Second
	}
	return 100 * time.Second
}

// Compacted returns a directory with a backup and a failover for each day up to now. Its last hour is not compacted.
//
// A merged segment has the same name and header whatever it was merged from, so the others are made from two.
func Compacted(t *testing.T, now time.Time, days, format int) *Site {
	t.Helper()
	s := NewSite(t, repository.Keys{}, now.UTC().Truncate(time.Hour).Add(-time.Duration(days)*day-time.Hour))
	for range days {
		s.Backup(format)
		s.BeginRun()
		s.Archive(day, time.Hour/2)
	}
	s.must(s.Compact())
	s.Archive(time.Hour, Interval())
	return s
}
