// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
	"github.com/keelson-dev/mysql-operator/internal/mysql/timezone"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// Editor converts the events of one connection to the source.
type Editor struct {
	// Cluster is the version of the cluster.
	Cluster version.MySQL
	// SystemZone and DefaultZone are the cluster's names for the source's SYSTEM and its global time_zone.
	SystemZone, DefaultZone string

	// sessions has the zones that recent sessions have stated.
	sessions [4096]struct {
		thread uint32
		zone   string
	}
}

// Edit converts a statement, and returns false if the cluster must not run it.
func (e *Editor) Edit(q *binlog.QueryEvent) (keep bool) {
	q.TimeZone, q.DefaultEncryption = e.zoneOf(q), false
	verb := lexer.New(q.Text, q.Mode).NextSQL()
	switch {
	case isAdministration(q.Query):
		return false
	case !verb.Is(wordCreate, wordAlter, wordDrop, "RENAME", "TRUNCATE", "ANALYZE", "OPTIMIZE") || !isReadable(q):
		return true
	}
	switch system, imported := countObjects(q.Query); {
	case system > 0 && imported == 0:
		return false
	case system > 0:
		q.Text, q.Error = refuseMixed, 0
	default:
		e.convert(q)
	}
	return true
}

// RowDatabase moves the rows of sys to mysql, which the channel's filter ignores.
func (*Editor) RowDatabase(name string) string {
	if isSystemSchema(name) {
		return "mysql"
	}
	return name
}

// zoneOf gives every statement a zone. The applier computes generated columns again, but a transaction states its zone
// only if its first statement has used it. The applier would otherwise keep that of an unrelated transaction.
func (e *Editor) zoneOf(q *binlog.QueryEvent) string {
	session := &e.sessions[int(q.Thread)%len(e.sessions)]
	switch {
	case q.TimeZone == timezone.System:
		session.thread, session.zone = q.Thread, e.SystemZone
	case q.TimeZone != "":
		session.thread, session.zone = q.Thread, strings.TrimPrefix(q.TimeZone, "posix/")
	case session.thread != q.Thread || session.zone == "":
		return e.DefaultZone
	}
	return session.zone
}

// isReadable reports whether the lexer sees the tokens that the source saw. In big5, sjis, gbk, cp932 and gb18030, a
// character can end with the byte of a backslash or a backtick.
func isReadable(q *binlog.QueryEvent) bool {
	if slices.Contains([]uint16{1, 84, 13, 88, 28, 87, 95, 96, 248, 249, 250}, q.Charset) {
		for i := 1; i < len(q.Text); i++ {
			if q.Text[i-1] >= utf8.RuneSelf && (q.Text[i] == '\\' || q.Text[i] == '`') {
				return false
			}
		}
	}
	return !q.Truncated
}

func (e *Editor) convert(q *binlog.QueryEvent) {
	source, err := version.ParseMySQL(q.Server)
	if err != nil {
		source = e.Cluster // which leaves the conversions that apply to any version
	}
	all, step := scan(q.Text, q.Mode), upgrade{source, e.Cluster}
	step.convertWords(all)
	step.convertTable(all.part(0, len(all)-1))
	convertDatabase(all)
	if dropsMissingObject(all, q.Error) {
		all[1].output, q.Error = all[1].output+" IF EXISTS", 0
	}
	q.Text = all.String()
}

// dropsMissingObject finds the removal of what may be a loadable function, and a list of which MySQL 5.7 has dropped
// the tables that exist. A later server would drop none, and accept the error as the expected one.
func dropsMissingObject(l tokens, failure uint16) bool {
	const unknownTable = 1051
	return l.at(0).Is(wordDrop) && !l.at(2).Is("IF") &&
		(l.at(1).Is(wordFunction) && !l.at(3).Is(".") || l.at(1).Is(wordTable, "VIEW") && failure == unknownTable)
}

// upgrade is the step from the source's version to the cluster's.
type upgrade struct{ from, to version.MySQL }

// crosses reports whether only the cluster has the behavior that a release has introduced.
func (u upgrade) crosses(major, minor, patch int) bool {
	release := version.MySQL{Major: major, Minor: minor, Patch: patch}
	return u.from.Compare(release) < 0 && u.to.Compare(release) >= 0
}
