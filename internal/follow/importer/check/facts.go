// SPDX-License-Identifier: Apache-2.0

package check

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/upgrade"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/accounts"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// Source is what is known about the server.
type Source struct {
	Version   version.MySQL
	Variables map[string]string
	// User and Grants describe the account of the import.
	User   string
	Grants []string

	// The other fields are read only if Access finds nothing.

	// Filtered is true with binlog-do-db or binlog-ignore-db.
	Filtered bool
	// Replicates is true if the server receives transactions from another.
	Replicates bool
	// RetentionHours is the setting of Amazon RDS. It is nil elsewhere, and 0 if it is not set.
	RetentionHours *int64
	// BinlogError is why the current binlog cannot be read.
	BinlogError string
	ClonePlugin bool
	Databases   []string
	Tables      []Table
	Accounts    []accounts.Account
	// Definers are the quoted names of those that views and stored programs have.
	Definers      []string
	EnabledEvents bool
	// Cascades is true if a foreign key changes or deletes child rows.
	Cascades bool
	// PlainClients are the users that are connected without TLS.
	PlainClients []string
	Clocks       Clocks
	// ZonedColumns are the database, table and name of each generated column that may depend on the time zone.
	ZonedColumns [][]string
	XA           XA
}

// Table is a base table.
type Table struct {
	Database, Name, Engine string
	DataBytes, IndexBytes  int64
	// Keyless is true without a primary key or an equivalent unique key.
	Keyless, Encrypted bool
}

func (t Table) String() string { return identifier.Quote(t.Database, t.Name) }

// Transactional reports whether a snapshot covers the table.
func (t Table) Transactional() bool { return t.Engine == "InnoDB" }

// Replaceable reports whether the table holds its own rows, as one in InnoDB does.
func (t Table) Replaceable() bool {
	return slices.Contains([]string{"InnoDB", "MyISAM", "MEMORY", "CSV", "ARCHIVE"}, t.Engine)
}

// Cluster describes the cluster that imports.
type Cluster struct {
	Version version.MySQL
	// Config is the user's MySQL settings, and Fixed those of them that a data directory stores.
	Config, Fixed   map[string]string
	VolumeBytes     int64
	Database, Owner string
	RequiresTLS     bool
	// VerifiesSource is true if the source's certificate must be verified.
	VerifiesSource bool
	// SourceHost is the name or the address of the source.
	SourceHost string
	// Method is Clone, Logical, or anything else to choose automatically.
	Method string
	// Accepted is spec.import.acceptDifferences.
	Accepted []string
}

// The methods of a copy.
const (
	Clone   = "Clone"
	Logical = "Logical"
)

// Accounts returns what the cluster supports.
func (c Cluster) Accounts() accounts.Target {
	series := c.Version.Series()
	return accounts.Target{NativePlugin: series == version.Series80 || series == "8.4" && upgrade.EnablesNativePlugin(c.Config)}
}

func (c Cluster) setting(name, standard string) string {
	if value, set := mycnf.Value(c.Config, name); set {
		return strings.Trim(value, `"'`)
	}
	return standard
}

// On reports whether one of the variables is ON.
func (s Source) On(names ...string) bool {
	for _, name := range names {
		if s.Variables[name] == "ON" {
			return true
		}
	}
	return false
}

func (s Source) number(name string) int64 {
	value, _ := strconv.ParseInt(s.Variables[name], 10, 64) // 0 if this version lacks the variable
	return value
}

// tables returns the names and the total size of the tables that match.
func (s Source) tables(match func(Table) bool) (names []string, bytes int64) {
	for _, t := range s.Tables {
		if match(t) {
			names, bytes = append(names, t.String()), bytes+t.DataBytes+t.IndexBytes
		}
	}
	return names, bytes
}

// logins returns the names of the unlocked accounts that match.
func (s Source) logins(match func(accounts.Account) bool) (names []string) {
	for _, a := range s.Accounts {
		if !a.Locked && match(a) {
			names = append(names, a.String())
		}
	}
	return names
}

// findings are messages that name a cause and its remedy.
type findings []string

func (f *findings) addIf(applies bool, format string, args ...any) { //nolint:revive // input data, not a mode flag
	if applies {
		*f = append(*f, fmt.Sprintf(format, args...))
	}
}

// addFor adds a finding about some objects, if there are any. The format has one verb for their names.
func (f *findings) addFor(names []string, format string) {
	f.addIf(len(names) > 0, format, abridge(names))
}

func abridge(names []string) string {
	const shown = 5
	text := strings.Join(names[:min(len(names), shown)], ", ")
	if len(names) > shown {
		text += fmt.Sprintf(" and %d more", len(names)-shown)
	}
	return text
}
