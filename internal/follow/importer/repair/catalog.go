// SPDX-License-Identifier: Apache-2.0

package repair

import (
	"context"
	"errors"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// Outcome is the result of Catalog. Its maps have a message for each object.
type Outcome struct {
	// Tables are those of the source, and Missing those of them that the cluster lacks.
	Tables, Missing   []tables.Name
	Repaired, Refused map[string]string
}

// changes is what makes the cluster's catalog equal to the source's.
type changes struct {
	missing       []tables.Name
	extra, create []content.Object
}

// Catalog compares the databases, views, stored programs and names of tables, and corrects them unless tables are
// missing. An object that the two versions only print differently is created again once, and not reported.
func (r *Repairer) Catalog(ctx context.Context) (result Outcome, _ error) {
	since, errPoint := r.Source.Point(ctx, r.Source.DB)
	original, errSource := r.readSource(ctx)
	copied, errCluster := content.ReadCatalog(ctx, r.Primary())
	if err := errors.Join(errPoint, errSource, errCluster); err != nil {
		return result, err
	}
	if c := r.compare(ctx, original, copied); len(c.missing)+len(c.extra)+len(c.create) == 0 {
		return Outcome{Tables: original.Tables()}, nil
	}
	err := r.at(ctx, since, nil, func(m *moment) error {
		m.snapshot.Close()
		c := r.compare(ctx, m.source, m.cluster)
		result = Outcome{Tables: m.source.Tables(), Missing: c.missing, Repaired: map[string]string{}, Refused: map[string]string{}}
		if len(c.missing) > 0 {
			return nil
		}
		return m.apply(ctx, c, result)
	})
	return result, err
}

func (r *Repairer) compare(ctx context.Context, original, copied content.Catalog) (c changes) {
	present, wanted := copied.Index(), original.Index()
	for _, o := range original {
		switch {
		case r.isEqual(o, present[o.Key]):
		case o.Kind == content.KindTable:
			c.missing = append(c.missing, o.Name)
		case o.Kind != content.KindView || !content.IsInvalidView(ctx, r.Source.DB, o.Name):
			c.create = append(c.create, o)
		}
	}
	for _, o := range slices.Backward(copied) {
		if wanted[o.Key].Kind == "" && o.Name != (tables.Name{Database: r.Cluster.Database}) {
			c.extra = append(c.extra, o)
		}
	}
	return c
}

func (r *Repairer) isEqual(original, copied content.Object) bool {
	text := copied.Text()
	if known, found := r.becomes[original.String()+original.Text()]; found && known == text || original.Text() == text {
		return true
	}
	original.Programs = slices.Clone(original.Programs)
	for i, p := range original.Programs {
		original.Programs[i] = r.Convert(p)
	}
	return original.Text() == text
}

// apply drops before it creates, because a name may have passed to an object of another kind or table.
func (m *moment) apply(ctx context.Context, c changes, into Outcome) error {
	before := m.cluster.Index()
	for _, o := range c.extra {
		if err := m.exec(ctx, dropStatements(o)...); err != nil {
			return err
		}
		into.Repaired[o.String()] = "only the cluster had it"
	}
	for _, o := range c.create {
		if o.Kind == content.KindDatabase || o.Kind == content.KindView {
			continue
		}
		if err := m.exec(ctx, dropStatements(before[o.Key])...); err != nil {
			return err
		}
	}
	created, err := m.createAll(ctx, c.create, into.Refused)
	if err != nil {
		return err
	}
	return m.learn(ctx, created, into.Repaired)
}

// createAll repeats while that helps, because views use each other.
func (m *moment) createAll(ctx context.Context, left []content.Object, refused map[string]string) (created []content.Object, _ error) {
	for before := -1; len(created) > before; {
		var again []content.Object
		before = len(created)
		for _, o := range left {
			switch err := m.createWithoutDefiners(ctx, o); {
			case err == nil:
				created = append(created, o)
				delete(refused, o.String())
			case !isRefused(err):
				return nil, err
			default:
				refused[o.String()] = "it differs, and " + err.Error()
				if o.Kind == content.KindView {
					again = append(again, o)
				}
			}
		}
		if left = again; len(created) > before {
			m.Retry()
		}
	}
	return created, nil
}

// createWithoutDefiners lets a view call functions whose definers the cluster gets only at the cutover. After an
// interruption, those functions differ, and are created again.
func (m *moment) createWithoutDefiners(ctx context.Context, o content.Object) error {
	if o.Kind != content.KindView {
		return m.create(ctx, o)
	}
	functions, err := tables.Query(ctx, m.Primary(), `SELECT ROUTINE_SCHEMA, ROUTINE_NAME FROM information_schema.ROUTINES
		WHERE ROUTINE_TYPE = 'FUNCTION' AND SECURITY_TYPE = 'DEFINER'
		AND CAST(DEFINER AS BINARY) NOT IN (SELECT CAST(CONCAT(User, '@', Host) AS BINARY) FROM mysql.user)`)
	setSecurity := func(kind string) (failed error) {
		for _, name := range functions {
			failed = errors.Join(failed, m.exec(ctx, "ALTER FUNCTION "+identifier.Quote(name...)+" SQL SECURITY "+kind))
		}
		return failed
	}
	return errors.Join(err, setSecurity("INVOKER"), m.create(ctx, o), setSecurity("DEFINER"))
}

func (m *moment) learn(ctx context.Context, created []content.Object, repaired map[string]string) error {
	catalog, err := content.ReadCatalog(ctx, m.Primary())
	if err != nil {
		return err
	}
	if m.becomes == nil {
		m.becomes = map[string]string{}
	}
	before, after := m.cluster.Index(), catalog.Index()
	for _, o := range created {
		text := after[o.Key].Text()
		if m.becomes[o.String()+o.Text()] = text; text != before[o.Key].Text() {
			repaired[o.String()] = "it was missing, or its definition differed"
		}
	}
	return nil
}
