// SPDX-License-Identifier: Apache-2.0

package content

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// Table is a table on one server.
type Table struct {
	tables.Table
	Sum tables.Checksum
	// Ranges has the checksum of each range that was read completely, also after an error.
	Ranges []tables.Checksum

	// collations are those of the table and its columns, which versions print differently in a definition.
	collations string
}

// ReadTable reads the definition and all rows.
func ReadTable(ctx context.Context, db tables.Querier, name tables.Name, progress func(bytes int64)) (Table, error) {
	return ReadRanges(ctx, db, name, slices.Values([]string{AllRows}), progress)
}

// AllRows is the condition for a table that is not divided.
const AllRows = "TRUE"

// ReadRanges is ReadTable for the rows that meet one of some disjoint conditions.
func ReadRanges(ctx context.Context, db tables.Querier, name tables.Name, conditions iter.Seq[string], progress func(bytes int64)) (t Table, err error) {
	if t.Table, err = tables.Describe(ctx, db, name); err != nil {
		return t, err
	}
	if t.collations, err = readCollations(ctx, db, name); err != nil {
		return t, err
	}
	for condition := range conditions {
		sum, err := tables.Copier{Progress: progress}.SumLive(ctx, db, t.Table, condition)
		if err != nil {
			return t, err
		}
		t.Sum, t.Ranges = t.Sum.Add(sum), append(t.Ranges, sum)
	}
	return t, nil
}

func readCollations(ctx context.Context, db tables.Querier, name tables.Name) (string, error) {
	const where = " WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ?"
	rows, err := tables.Query(ctx, db, "SELECT 0, TABLE_COLLATION FROM information_schema.TABLES"+where+
		" UNION ALL SELECT ORDINAL_POSITION, COLLATION_NAME FROM information_schema.COLUMNS"+where+" ORDER BY 1",
		name.Database, name.Table, name.Database, name.Table)
	return withoutAlias(fmt.Sprint(rows)), err
}

// EqualRanges returns how many of the first ranges need not be compared again. A row event that moves a row into one of
// them carries all of its values, but a cascade could bring a differing row along.
func (t Table) EqualRanges(copied Table, key string) (n int) {
	if slices.ContainsFunc(t.Definition.ForeignKeys, func(k tables.ForeignKey) bool { return k.Updates(key) }) {
		return 0
	}
	for n < min(len(t.Ranges), len(copied.Ranges)) && t.Ranges[n] == copied.Ranges[n] {
		n++
	}
	return n
}

// GeneratedDiffer is the one result of Difference that the user can accept.
const GeneratedDiffer = "the values of a generated column differ"

// Difference returns what certainly differs in a copy, or "". See also SameDefinition.
func (t Table) Difference(copied Table) string {
	switch {
	case t.collations != copied.collations:
		return "the columns or the collations differ"
	case len(t.Definition.Checks) != len(copied.Definition.Checks):
		return "the CHECK constraints differ"
	case t.Sum.Rows != copied.Sum.Rows:
		return fmt.Sprintf("the source has %d rows, and the cluster %d", t.Sum.Rows, copied.Sum.Rows)
	case !t.Sum.SameValues(copied.Sum):
		return "the values of at least one row differ"
	case t.Sum.Generated != copied.Sum.Generated:
		return GeneratedDiffer
	}
	return ""
}

// SameDefinition compares all but the foreign keys and the collations. Between versions, false is not certain, because
// they print some expressions differently.
func SameDefinition(a, b tables.Table) bool {
	hidden := slices.Concat(a.Limits, b.Limits)
	return slices.Equal(normalTable(CreateAs(a, a.Name), hidden), normalTable(CreateAs(b, a.Name), hidden))
}

// SameForeignKeys compares the foreign keys of two tables.
func SameForeignKeys(a, b tables.Table) bool { return slices.Equal(foreignKeys(a), foreignKeys(b)) }

func foreignKeys(t tables.Table) (list []string) {
	defaults := strings.NewReplacer(" ON DELETE RESTRICT", "", " ON DELETE NO ACTION", "", " ON UPDATE RESTRICT", "", " ON UPDATE NO ACTION", "")
	for _, key := range t.Definition.ForeignKeys {
		statement := key.Add(t.Name)
		_, columns, _ := strings.Cut(statement, "` FOREIGN KEY ")
		// MySQL 8.0 and later correct the letter case of column names.
		list = append(list, key.Name+key.Parent.String()+strings.ToLower(defaults.Replace(columns)))
	}
	slices.Sort(list)
	return list
}

// CreateAs returns the Portable statement for another name, without foreign keys.
func CreateAs(t tables.Table, name tables.Name) string {
	t.Statement = t.Definition.Create(name, func(check string) string { return check })
	return Portable(t)
}
