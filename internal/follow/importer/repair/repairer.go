// SPDX-License-Identifier: Apache-2.0

package repair

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/imported"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// RefusedError is a repair that would fail again until the user changes something.
type RefusedError struct{ Cause string }

func (e RefusedError) Error() string { return e.Cause }

func isRefused(err error) bool { return errors.As(err, &RefusedError{}) }

// Repairer is not safe for concurrent use, and pauses the feed during each call.
type Repairer struct {
	Source  *outside.Server
	Feed    *feed.Feed
	Primary func() *sql.DB
	// Await returns when the primary has committed a set, or with a RefusedError if its applier fails on it.
	Await func(context.Context, gtid.Set) error
	// Applied returns what the primary was last seen with.
	Applied func() gtid.Set
	// Cluster has the accepted differences, and the database that the source need not have.
	Cluster check.Cluster
	Zones   check.Zones
	// Warn receives each accepted difference that is found.
	Warn func(string)
	// Convert does to a program what the feed does to a followed statement.
	Convert func(tables.Program) tables.Program
	// Obstacle returns why no rows may be copied now, or nil.
	Obstacle func() error
	Progress *task.Reporter
	// Advanced is called after each batch of rows. The failure of an earlier attempt is outdated then.
	Advanced func()

	// becomes maps the text of an object on the source to the one that it has had after it was created in the cluster.
	becomes map[string]string
	// refused has the statements that are not sent again, because each attempt leaves a gap in gtid_executed.
	refused map[string]error
}

// Retry forgets which statements the cluster has refused.
func (r *Repairer) Retry() { r.refused = nil }

// moment is a point of the source's history at which the cluster waits.
type moment struct {
	*writer
	snapshot *outside.Snapshot
	// locked are the tables of the snapshot.
	locked          []check.Table
	source, cluster content.Catalog
}

// at runs work at the point of a new snapshot of some tables, which were listed after the point since.
func (r *Repairer) at(ctx context.Context, since outside.Point, of []check.Table, work func(*moment) error) (err error) {
	m := &moment{locked: of}
	if m.source, err = r.readSource(ctx); err != nil {
		return err
	}
	r.Feed.PauseAt(gtid.Set{})
	defer r.Feed.Resume()
	if m.snapshot, err = r.Source.SnapshotJoined(ctx, of); err != nil {
		return err
	}
	defer m.snapshot.Close()
	if err := r.pin(ctx, since, m); err != nil {
		return err
	}
	if m.writer, err = r.reach(ctx, m.snapshot.Point); err != nil {
		return err
	}
	defer m.close(ctx)
	if m.cluster, err = content.ReadCatalog(ctx, r.Primary()); err != nil {
		return err
	}
	return work(m)
}

// readSource fails if the account may not see everything, because the cluster would lose what is hidden.
func (r *Repairer) readSource(ctx context.Context) (content.Catalog, error) {
	catalog, errCatalog := content.ReadCatalog(ctx, r.Source.DB)
	grants, errGrants := outside.Column(ctx, r.Source.DB, "SHOW GRANTS")
	if err := errors.Join(errGrants, errCatalog); err != nil {
		return nil, err
	}
	if lacking := check.Privileges(r.Source.Login.User, grants); len(lacking) > 0 {
		return nil, RefusedError{lacking[0]}
	}
	for _, o := range catalog {
		if o.Kind == content.KindDatabase && isStaging(o.Name.Database) {
			return nil, RefusedError{fmt.Sprintf("the source has the %s, whose name a repair needs; rename it", o.Key)}
		}
		for i, p := range o.Programs {
			o.Programs[i] = imported.InZone(p, r.Zones.System)
		}
	}
	return catalog, nil
}

// pin keeps later DDL away from the tables, and fails if DDL has run since their definitions were listed. A snapshot
// does not notice RENAME TABLE.
func (r *Repairer) pin(ctx context.Context, since outside.Point, m *moment) error {
	if m.snapshot.PreparedXA && len(m.locked) > 0 {
		return fmt.Errorf("%w: an XA transaction is prepared; commit it or roll it back", outside.ErrBusy)
	}
	for _, t := range m.locked {
		if err := tables.Exec(ctx, m.snapshot.Reader(t), "SELECT 1 FROM "+t.String()+" LIMIT 0"); err != nil {
			return err
		}
	}
	now, err := r.Source.Point(ctx, r.Source.DB)
	if err != nil {
		return err
	}
	if now.UUID != since.UUID {
		return outside.ErrOtherServer
	}
	existing := m.source.Index()
	change, err := r.Source.FindChange(ctx, since, now, func(c outside.Change) bool { return m.isOutdatedBy(c, existing) })
	if change != nil {
		return fmt.Errorf("%w: it has just run %s", outside.ErrBusy, change)
	}
	return err
}

// isOutdatedBy lets the statements pass that applications repeat all the time.
func (m *moment) isOutdatedBy(c outside.Change, existing map[content.Key]content.Object) bool {
	locked := slices.ContainsFunc(m.locked, func(t check.Table) bool { return strings.EqualFold(t.String(), c.Object.String()) })
	switch c.Kind {
	case "CREATE TABLE":
		return existing[content.Key{Kind: content.KindTable, Name: c.Object}].Kind == ""
	case "CREATE DATABASE":
		return existing[content.Key{Kind: content.KindDatabase, Name: c.Object}].Kind == ""
	case "DROP TABLE":
		return locked || slices.ContainsFunc(m.source, func(o content.Object) bool { return strings.EqualFold(o.Name.String(), c.Object.String()) })
	case "TRUNCATE TABLE":
		return locked
	}
	return c.DDL
}

// Reach lets the paused feed continue to a point, and returns the history up to it once the cluster has applied that.
func (r *Repairer) Reach(ctx context.Context, point outside.Point) (gtid.Set, error) {
	set, err := r.Feed.History(ctx, point.Observation)
	if err != nil {
		return set, err
	}
	r.Feed.PauseAt(set)
	if err = r.awaitWhileApplying(ctx, set); isRefused(err) {
		err = errors.New("the applier has stopped")
	}
	return set, err
}

// applyTimeout is how long the primary may apply none of the transactions that Reach waits for.
const applyTimeout = 5 * time.Minute

func (r *Repairer) awaitWhileApplying(ctx context.Context, set gtid.Set) error {
	for {
		missing := set.Subtract(r.Applied())
		limited, cancel := context.WithTimeout(ctx, applyTimeout)
		err := r.Await(limited, set)
		if cancel(); err == nil || isRefused(err) || ctx.Err() != nil || missing.Intersect(r.Applied()).IsEmpty() {
			return err
		}
	}
}
