// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"errors"
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// VersionError means that the target must be restored on another version of MySQL than Request.Server.
type VersionError struct {
	Needs, Server version.MySQL
	// Backup is the full backup that Needs would start from.
	Backup string
}

func (e VersionError) Error() string {
	return fmt.Sprintf("the target needs MySQL %s (backup %s) and cannot be restored on MySQL %s; %s",
		e.Needs, e.Backup, e.Server, adviseVersion(e.Needs))
}

// Unwrap makes it a refusal.
func (e VersionError) Unwrap() error { return RefusalError{Message: e.Error()} }

func adviseVersion(v version.MySQL) string {
	return fmt.Sprintf("restore it into a new cluster with version %[1]s (`kubectl mysql restore --to NEW --version %[1]s`)", v)
}

// OtherSeriesAdvice returns the remedy for binlogs that a server cannot apply, if another series wrote them. Otherwise
// it returns "".
func (r Restore) OtherSeriesAdvice(server version.MySQL) string {
	for _, wrote := range []version.MySQL{r.Version, r.Backups[0].version()} {
		if r.Version != (version.MySQL{}) && wrote.Series() != server.Series() {
			return fmt.Sprintf("MySQL %s wrote some of them, so %s", wrote, adviseVersion(wrote))
		}
	}
	return ""
}

// VersionFor returns the version of MySQL on which a target is best restored: the one that the cluster ran at that
// point, if a backup allows it. It is zero for the dump of an external server, which any version may load.
func VersionFor(store Store, timelines Timelines, request Request) (version.MySQL, error) {
	p := planner{store: store, timelines: timelines, request: request}
	h, set, err := resolve(&p)
	if err != nil || p.point == nil {
		return version.MySQL{}, err
	}
	best, _, err := p.best(h, set)
	return best, err
}

// point is what the archive and the backups record about the servers that have had a set of transactions.
type point struct {
	// version is that of the primary at the target, and base that of the newest backup before it.
	version, base version.MySQL
	// held are the series whose primary had exactly the set. There are two if nothing was written across a change.
	held []string
	// returned is the earlier series to which the cluster went back afterwards, or "". It has applied the whole set.
	returned string
}

// describe returns nil if the series does not matter, because the base is the dump of an external server, or if there
// is no base.
func (p planner) describe(h History, set gtid.Set) (*point, error) {
	chain, _, err := p.newestBase(h, set)
	if err != nil || chain == nil || chain[0].Timeline == ExternalTimeline || chain[0].version() == (version.MySQL{}) {
		return nil, err
	}
	at := h.pointAt(set, chain[0].version(), p.request)
	if p.request.namesOnlyBackup() || len(at.held) == 0 {
		at.version, at.held = at.base, append(at.held, at.base.Series())
	}
	if p.request.Set != nil { // it repeats a restore that this server has verified
		at.held = append(at.held, p.request.Server.Series())
	}
	return &at, nil
}

// pointAt returns what the runs record about a set.
func (h History) pointAt(set gtid.Set, base version.MySQL, request Request) point {
	at := point{version: base, base: base}
	for _, run := range h.Runs {
		v, err := version.ParseMySQL(run.MySQLVersion)
		switch {
		case err != nil: // an earlier release wrote it
		case set.Contains(run.Start) && run.End.Contains(set):
			if len(at.held) == 0 || request.follows(run.Run) {
				at.version = v
			}
			at.held = append(at.held, v.Series())
		case run.Start.Contains(set) && at.version.Upgrades(v):
			at.returned = v.Series()
		}
	}
	return at
}

// follows reports whether the target is after the beginning of a run, given that the run began with the target's set.
func (r Request) follows(run Run) bool {
	return r.transaction() == "" && (r.Time.IsZero() || !run.Created.After(r.Time))
}

func (r Request) namesOnlyBackup() bool {
	return r.SnapshotID != "" && r.transaction() == "" && r.Time.IsZero() && r.Set == nil
}

// admits reports whether a server may build the point from a full backup.
//
// The series of the newest backup may always try. Another one must have had these transactions in the cluster, so that
// a restore is never an upgrade or a downgrade that nothing has checked.
func (at point) admits(server version.MySQL, backup Manifest) bool {
	held := slices.Contains(at.held, server.Series())
	switch stored := backup.version(); {
	case backup.Timeline == ExternalTimeline:
		return true
	case server.Opens(stored):
		return held || server.Series() == at.base.Series() || server.Series() == at.returned
	default:
		// mysqld upgrades only files that were shut down cleanly, and a dump has the system tables of its own series.
		return held && backup.Method == Physical && server.Upgrades(stored)
	}
}

// reachOnServer is reach, but names the version to use if the request's server is the obstacle.
func (p planner) reachOnServer(h History, set gtid.Set) (Restore, error) {
	server := p.request.Server
	restore, err := p.reach(h, set)
	if p.point == nil || server == (version.MySQL{}) {
		return restore, err
	}
	_, refused := errors.AsType[RefusalError](err)
	foreign := server.Series() != p.point.version.Series() && server.Series() != p.point.returned
	if !refused && (err != nil || !foreign || !p.request.OwnSeries) {
		return restore, err
	}
	switch best, other, failure := p.best(h, set); {
	case failure != nil:
		return Restore{}, failure
	case !refused && best.Series() == server.Series():
		return restore, nil
	default:
		return Restore{}, VersionError{Needs: best, Server: server, Backup: other.Backups[0].ID}
	}
}

// best plans on the point's own version, or else on that of the newest backup.
func (p planner) best(h History, set gtid.Set) (_ version.MySQL, restore Restore, err error) {
	for _, p.request.Server = range []version.MySQL{p.point.version, p.point.base} {
		restore, err = p.reach(h, set)
		if _, refused := errors.AsType[RefusalError](err); !refused {
			break
		}
	}
	return p.request.Server, restore, err
}

// acrossReturn moves the index of the oldest full backup that is kept. If the cluster has gone back to an earlier
// series after that backup, or still can, the points of that series need one of their own.
func (p Retention) acrossReturn(h History, full []Manifest, oldest int) int {
	if oldest < 0 {
		return oldest
	}
	base, needed := full[oldest], []string{p.WayBack}
	for i, run := range h.Runs {
		v, err := version.ParseMySQL(run.MySQLVersion)
		if err == nil && (i+1 == len(h.Runs) || h.Runs[i+1].Created.After(base.Time)) {
			needed = append(needed, v.Series())
		}
	}
	for i, backup := range slices.Backward(full[:oldest]) {
		if v := backup.version(); base.version().Upgrades(v) && slices.Contains(needed, v.Series()) {
			return i
		}
	}
	return oldest
}

// version is zero if the manifest has none that can be read.
func (m Manifest) version() version.MySQL {
	v, _ := version.ParseMySQL(m.MySQLVersion)
	return v
}

// CheckContinues refuses an incremental backup of a primary of another series than this backup's.
func (m Manifest) CheckContinues(primary string) error {
	if own := (Manifest{MySQLVersion: primary}); own.version().Series() != m.version().Series() {
		return refuse("the newest backup %s is of MySQL %s, but the primary runs %s; take a full backup first",
			m.ID, m.MySQLVersion, primary)
	}
	return nil
}
