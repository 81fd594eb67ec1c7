// SPDX-License-Identifier: Apache-2.0

package index

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

const (
	// NamePrefix begins the name of every index that the autopilot proposes.
	NamePrefix = "keelson_"
	// MaxProven is the most indexes that the status lists.
	MaxProven = 5
	// MaxColumns is the most columns of an index.
	MaxColumns = 4
)

// Proven has the fields of ProvenIndex in the API, which documents them.
type Proven struct {
	Database     string   `json:"database"`
	Table        string   `json:"table"`
	Name         string   `json:"name"`
	Columns      []string `json:"columns"`
	Lengths      []int32  `json:"lengths"`
	Digest       string   `json:"digest"`
	RowsBefore   int64    `json:"rowsBefore"`
	RowsAfter    int64    `json:"rowsAfter"`
	Bytes        int64    `json:"bytes"`
	BuildSeconds int64    `json:"buildSeconds"`
	Obstacle     string   `json:"obstacle,omitempty"`
}

// Drop has the fields of TestedDrop in the API.
type Drop struct {
	Index    string `json:"index"`
	NeededBy string `json:"neededBy,omitempty"`
}

// Table names a table.
type Table struct{ Database, Name string }

func (t Table) String() string { return identifier.Quote(t.Database, t.Name) }

// Alter returns the statement that makes an index VISIBLE or INVISIBLE.
func (t Table) Alter(name, visibility string) string {
	return fmt.Sprintf("ALTER TABLE %s ALTER INDEX %s %s", t, identifier.Quote(name), visibility)
}

// NameFor returns the same name for the same columns, so that an index that was reverted is recognized.
func NameFor(t Table, columns []string) string {
	sum := sha256.Sum256([]byte(t.String() + "." + identifier.Quote(columns...)))
	return NamePrefix + hex.EncodeToString(sum[:6])
}

// On returns the index's table.
func (p Proven) On() Table { return Table{p.Database, p.Table} }

// Create returns a statement that fails instead of blocking writes for the build.
func (p Proven) Create() string { return p.create("") }

// CreateInvisible is Create for an index that no query uses yet.
func (p Proven) CreateInvisible() string { return p.create(" INVISIBLE") }

func (p Proven) create(option string) string {
	parts := make([]string, len(p.Columns))
	for i, column := range p.Columns {
		parts[i] = identifier.Quote(column)
		if i < len(p.Lengths) && p.Lengths[i] > 0 {
			parts[i] += fmt.Sprintf("(%d)", p.Lengths[i])
		}
	}
	return fmt.Sprintf("CREATE INDEX %s ON %s (%s)%s ALGORITHM=INPLACE LOCK=NONE", identifier.Quote(p.Name), p.On(), strings.Join(parts, ", "), option)
}

// Drop returns the statement that removes the index.
func (p Proven) Drop() string {
	return fmt.Sprintf("DROP INDEX %s ON %s", identifier.Quote(p.Name), p.On())
}

// Evidence describes the measurement.
func (p Proven) Evidence() string {
	const mib = 1 << 20
	return fmt.Sprintf("on a copy, query %s read %d rows instead of %d. The index took %.1f MiB and at most %d s to build",
		p.Digest, p.RowsAfter, p.RowsBefore, float64(p.Bytes)/mib, p.BuildSeconds)
}
