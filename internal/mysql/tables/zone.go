// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // Time zones must not depend on the files of an image.

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// This file chooses the time zone in which a row is written. The target computes generated columns, functional indexes
// and CHECK constraints in the zone of the session, and accepts no value for a generated column.

const (
	utc  = "'+00:00'"
	hour = 60
)

// zoning is the zero value for a table whose rows are all written in UTC.
type zoning struct {
	// usual is the quoted zone of the target's clients, or "" for UTC. location is set if that is a named one.
	usual    string
	location *time.Location
	// dependent are the stored generated columns whose values depend on the zone. search is an expression that is NULL
	// if the usual zone reproduces them, and otherwise an offset in minutes that does, or empty.
	dependent []column
	search    string
}

func newZoning(ctx context.Context, from Querier, t Table, usual string) (z zoning, _ error) {
	if !t.usesZone() && !slices.ContainsFunc(t.columns, column.usesSettings) {
		return z, nil
	}
	if z.location, _ = time.LoadLocation(usual); z.location != nil || strings.Contains(usual, ":") {
		z.usual = mysql.Quote(usual)
	}
	zone := cmp.Or(z.usual, utc)
	inUsual, dependent := t.reproduced(shift{"CONVERT_TZ(%s, " + utc + ", " + zone + ")", "CONVERT_TZ(%s, " + zone + ", " + utc + ")"})
	if inUsual == "" {
		return z, nil
	}
	row, err := QueryRow(ctx, from, "SELECT TIMESTAMPDIFF(MINUTE, NOW(), CONVERT_TZ(NOW(), "+utc+", @@GLOBAL.time_zone)), "+
		"CONVERT_TZ(NOW(), "+utc+", "+zone+") IS NOT NULL")
	if err != nil {
		return z, err
	}
	likely, _ := strconv.Atoi(row[0]) // it is an integer expression
	atOffset, _ := t.reproduced(shift{"(%s + INTERVAL keelson_offset MINUTE)", "(%s - INTERVAL keelson_offset MINUTE)"})
	z.dependent = dependent
	z.search = fmt.Sprintf("IF(%t AND %s, NULL, IFNULL((SELECT keelson_offset FROM (%s) keelson_offsets WHERE %s LIMIT 1), ''))",
		row[1] == "1", inUsual, offsetsAround(likely), atOffset)
	// An expression that the server refuses in this form must not prevent the copy.
	if _, err = Query(ctx, from, "SELECT "+z.search+" FROM "+t.Name.String()+" LIMIT 0"); isRefusal(err) {
		z.search, err = "''", nil
	}
	return z, err
}

func (t Table) usesZone() bool {
	computes := t.relayed || t.Definition.hasExpressions()
	return computes && (strings.Contains(t.Statement, "from_unixtime(") || strings.Contains(t.Statement, "unix_timestamp(") ||
		slices.ContainsFunc(t.columns, func(c column) bool { return c.kind == kindTimestamp }))
}

// usesSettings reports whether a generated value depends on a variable such as lc_time_names or
// div_precision_increment. No zone reproduces a row that was written with another value, so its column is named.
func (c column) usesSettings() bool {
	return c.text != nil && slices.ContainsFunc(c.text.expression, func(token string) bool {
		return slices.Contains([]string{"/", "aes_decrypt", "aes_encrypt", "date_format", "dayname", "monthname", "week"}, token)
	})
}

// offsetsAround selects every quarter of an hour. Those that differ from the likely one by whole hours come first.
func offsetsAround(likely int) string {
	const quarter, highest = 15, 14 * hour
	var offsets []int
	for minutes := highest; minutes > -highest; minutes -= quarter {
		offsets = append(offsets, minutes)
	}
	rank := func(minutes int) int {
		distance := max(minutes-likely, likely-minutes)
		return distance + distance%hour*highest
	}
	slices.SortStableFunc(offsets, func(a, b int) int { return rank(a) - rank(b) })
	selects := make([]string, len(offsets))
	for i, minutes := range offsets {
		selects[i] = fmt.Sprintf("SELECT %d keelson_offset", minutes)
	}
	return strings.Join(selects, " UNION ALL ")
}

// shift has the formats of two expressions, which convert between UTC and a zone.
type shift struct{ toLocal, toUTC string }

// reproduced returns a condition for a session in UTC. It is true if a zone gives the stored generated values of a row,
// and satisfies its constraints.
func (t Table) reproduced(s shift) (condition string, dependent []column) {
	local := map[string]string{} // the values of the columns that depend on the zone
	for _, c := range t.columns {
		if c.kind == kindTimestamp {
			local[c.name] = fmt.Sprintf("IFNULL("+s.toLocal+", %[1]s)", c.name) // zero is the same in every zone
		}
	}
	var conditions []string
	for _, c := range t.columns {
		if c.text == nil {
			continue
		}
		switch computed := s.apply(c.text.expression, local); {
		case computed == strings.Join(c.text.expression, "") && c.kind != kindTimestamp && !c.usesSettings():
		case c.virtual:
			local[c.name] = c.cast(computed)
		default:
			conditions, dependent = append(conditions, c.equal(cmp.Or(local[c.name], c.name), computed)), append(dependent, c)
		}
	}
	return strings.Join(append(conditions, s.checks(t.Definition, local)...), " AND "), dependent
}

func (s shift) checks(d Definition, local map[string]string) (conditions []string) {
	for _, check := range d.Checks {
		printed := strings.TrimPrefix(check.clause, "CHECK ")
		// The other ending is NOT ENFORCED.
		if computed := s.apply(splitTokens(printed, lexer.Mode{}), local); computed != printed && strings.HasSuffix(printed, ")") {
			conditions = append(conditions, "("+computed+" IS NOT FALSE)")
		}
	}
	return conditions
}

// apply returns an expression that has in UTC the value that the tokens have in the zone.
func (s shift) apply(tokens []string, local map[string]string) string {
	const maxLength = 16 << 10 // virtual columns that use each other could double it at each step
	var b strings.Builder
	for i := 0; i < len(tokens); i++ {
		switch token := tokens[i]; {
		case token == "from_unixtime", token == "unix_timestamp":
			end := closing(tokens, i+1)
			b.WriteString(s.call(token, s.apply(tokens[i+1:end+1], local)))
			i = end
		case local[token] == "", b.Len()+len(local[token]) > maxLength, i+2 < len(tokens) && tokens[i+2] == "at": // AT TIME ZONE
			b.WriteString(token)
		default:
			b.WriteString(local[token])
		}
	}
	return b.String()
}

// call handles the two functions that use the zone. MySQL prints the format of FROM_UNIXTIME as a DATE_FORMAT.
func (s shift) call(function, argument string) string {
	if function == "from_unixtime" {
		return fmt.Sprintf(s.toLocal, function+argument)
	}
	return function + "(" + fmt.Sprintf(s.toUTC, argument) + ")"
}

// equal compares a stored value with a computed one. MySQL 5.7 has no cast to a floating-point type.
func (c column) equal(stored, computed string) string {
	if c.kind != kindFloat {
		return c.cast(stored) + " <=> " + c.cast(computed)
	}
	tolerance := map[string]string{"float": "1e-7", "double": "1e-15"}[c.dataType] + " * ABS(" + stored + ")"
	if _, scale, fixed := strings.Cut(c.columnType, ","); fixed {
		scale, _, _ = strings.Cut(scale, ")")
		tolerance += " + 0.51e-" + scale
	}
	return fmt.Sprintf("IFNULL(ABS(%[1]s * 1e0 - %[2]s * 1e0) <= %[3]s, %[1]s <=> %[2]s)", stored, "("+computed+")", tolerance)
}

// cast converts a value about as storing it in the column does.
func (c column) cast(value string) string {
	switch {
	case c.kind == kindTemporal, c.kind == kindTimestamp, c.dataType == "decimal":
		columnType, _, _ := strings.Cut(c.columnType, " ")
		return "CAST(" + value + " AS " + strings.Replace(columnType, "timestamp", "datetime", 1) + ")"
	case c.kind == kindNumber:
		return "CAST(" + value + " AS DECIMAL(65))"
	case c.charset != "binary", c.kind == kindJSON:
		return "CONVERT(" + value + " USING utf8mb4)"
	}
	return value
}

// zoneOf returns the quoted time zone in which a row must be written, or "" for UTC.
func (f *rowFormat) zoneOf(row []sql.RawBytes) string {
	if found := row[len(row)-1]; f.zoning.search != "" && found != nil {
		if minutes, err := strconv.Atoi(string(found)); err == nil {
			return offsetZone(minutes)
		}
		for _, c := range f.zoning.dependent {
			f.note(c, UnknownZone)
		}
	}
	if f.zoning.location == nil {
		return f.zoning.usual
	}
	for i := range f.copied {
		if f.copied[i].kind == kindTimestamp {
			if minutes, repeated := repeatedTime(string(row[i]), f.zoning.location); repeated {
				return offsetZone(minutes)
			}
		}
	}
	return f.zoning.usual
}

// repeatedTime reports whether the clocks showed the same at an earlier instant, before they went back. A session in
// that zone can write only the earlier one.
func repeatedTime(inUTC string, location *time.Location) (offsetMinutes int, repeated bool) {
	instant, err := time.Parse(time.DateTime, inUTC)
	instant = instant.In(location)
	start, _ := instant.ZoneBounds()
	_, offset := instant.Zone()
	_, before := start.Add(-time.Second).Zone()
	return offset / int(time.Minute/time.Second), err == nil && instant.Sub(start) < time.Duration(before-offset)*time.Second
}

func offsetZone(minutes int) string {
	if minutes < 0 {
		return fmt.Sprintf("'-%02d:%02d'", -minutes/hour, -minutes%hour)
	}
	return fmt.Sprintf("'+%02d:%02d'", minutes/hour, minutes%hour)
}
