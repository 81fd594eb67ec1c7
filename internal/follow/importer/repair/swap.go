// SPDX-License-Identifier: Apache-2.0

package repair

import (
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// swap decides the statements that replace a group of tables. The old and the new tables keep their names in databases
// of their own, because the names of constraints are unique only within a database.
type swap struct {
	group           []tables.Name
	databases       []string
	source, cluster map[content.Key]content.Object
}

func newSwap(group []tables.Name, source, cluster map[content.Key]content.Object) swap {
	s := swap{source: source, cluster: cluster}
	for _, name := range group {
		if hasTable(source, name) || hasTable(cluster, name) {
			s.group, s.databases = append(s.group, name), append(s.databases, name.Database)
		}
	}
	slices.Sort(s.databases)
	s.databases = slices.Compact(s.databases)
	return s
}

func hasTable(catalog map[content.Key]content.Object, name tables.Name) bool {
	return catalog[content.Key{Kind: content.KindTable, Name: name}].Kind != ""
}

func (s swap) moved(name tables.Name, age string) tables.Name {
	name.Database = fmt.Sprint(stagingPrefix, age, "_", slices.Index(s.databases, name.Database))
	return name
}

func (s swap) staged(name tables.Name) tables.Name { return s.moved(name, "new") }

func (s swap) createDatabases() (statements []string) {
	for _, database := range s.databases {
		key := content.Key{Kind: content.KindDatabase, Name: tables.Name{Database: database}}
		statements = append(statements, "CREATE DATABASE "+s.staged(key.Name).Database, "CREATE DATABASE "+s.moved(key.Name, "old").Database)
		if s.cluster[key].Kind == "" {
			statements = append(statements, "CREATE DATABASE "+key.Quoted()+" COLLATE "+mysql.Quote(s.source[key].Collation))
		}
	}
	return statements
}

// addKeys connects a new table with the others. Foreign keys follow the tables when those are renamed.
func (s swap) addKeys(t tables.Table) (statements []string) {
	for _, key := range t.Definition.ForeignKeys {
		if hasTable(s.source, key.Parent) && slices.Contains(s.group, key.Parent) {
			key.Parent = s.staged(key.Parent)
		}
		statements = append(statements, key.Add(s.staged(t.Name)))
	}
	return statements
}

// statements ends with one atomic RENAME TABLE. A table with triggers cannot move to another database; the rows of the
// feed fire none.
func (s swap) statements() (statements []string) {
	var out, in []string
	for _, name := range s.group {
		for _, kind := range []string{content.KindTrigger, content.KindView} {
			statements = append(statements, dropStatements(s.cluster[content.Key{Kind: kind, Name: name}])...)
		}
		if hasTable(s.cluster, name) {
			out = append(out, name.String()+" TO "+s.moved(name, "old").String())
		}
		if hasTable(s.source, name) {
			in = append(in, s.staged(name).String()+" TO "+name.String())
		}
	}
	if len(s.group) == 0 {
		return nil
	}
	return append(statements, "RENAME TABLE "+strings.Join(append(out, in...), ", "))
}

func (s swap) triggers() (objects []content.Object) {
	for _, name := range s.group {
		objects = append(objects, s.source[content.Key{Kind: content.KindTrigger, Name: name}])
	}
	return objects
}
