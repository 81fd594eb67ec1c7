// SPDX-License-Identifier: Apache-2.0

package timezone

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
)

const (
	// stampPrefix begins the name of an extra zone, which identifies the tables as ours and ends in their checksum.
	stampPrefix = "keelson/"
	// rowsPerStatement keeps a statement below the line limit of an init file.
	rowsPerStatement = 400
)

// table is a time zone table with its rows as JSON arrays.
type table struct {
	name    string
	columns []string
	rows    []string
}

// Statements returns the SQL that fills the time zone tables in one transaction, one line each. Run it in one session
// without a binlog. It changes nothing if the tables are up to date, or if an administrator has loaded them.
func Statements() ([]string, error) {
	all, err := zones()
	if err != nil {
		return nil, err
	}
	tables := rows(all)
	sum := sha256.Sum256(fmt.Append(nil, tables))
	stamp := fmt.Sprintf("%s%x", stampPrefix, sum[:8])
	tables[0].rows = append(tables[0].rows, fmt.Sprintf(`[%q,1]`, stamp))
	out := []string{
		`SET SESSION sql_big_selects = 1, SESSION sql_safe_updates = 0`,
		fmt.Sprintf(`SET @load_zones = (SELECT COUNT(*) = 0 OR MAX(Name LIKE '%s%%' AND Name <> '%s') FROM mysql.time_zone_name)`,
			stampPrefix, stamp),
		`START TRANSACTION`,
	}
	for _, t := range tables {
		out = append(out, t.statements()...)
	}
	return append(out, `COMMIT AND NO CHAIN NO RELEASE`), nil
}

func rows(all []*zone) []table {
	byName := table{name: "time_zone_name", columns: []string{"Name", "Time_zone_id"}}
	ids := table{name: "time_zone", columns: []string{"Time_zone_id", "Use_leap_seconds"}}
	kinds := table{name: "time_zone_transition_type", columns: []string{
		"Time_zone_id", "Transition_type_id", "`Offset`", "Is_DST", "Abbreviation",
	}}
	transitions := table{name: "time_zone_transition", columns: []string{
		"Time_zone_id", "Transition_time", "Transition_type_id",
	}}
	for i, z := range all {
		id := i + 1
		ids.rows = append(ids.rows, fmt.Sprintf(`[%d,"N"]`, id))
		for _, name := range z.names {
			byName.rows = append(byName.rows, fmt.Sprintf(`[%q,%d]`, name, id))
		}
		for n, k := range z.kinds {
			dst := map[bool]int{true: 1}[k.dst]
			kinds.rows = append(kinds.rows, fmt.Sprintf(`[%d,%d,%d,%d,%q]`, id, n, k.offset, dst, k.abbreviation))
		}
		for _, t := range z.transitions {
			transitions.rows = append(transitions.rows, fmt.Sprintf(`[%d,%d,%d]`, id, t.at, t.kind))
		}
	}
	return []table{byName, ids, kinds, transitions}
}

// statements replaces the rows if @load_zones is set. They are one string, which the server skips without parsing it
// otherwise; a list of values would delay every start.
func (t table) statements() []string {
	var paths []string
	for i := range t.columns {
		paths = append(paths, fmt.Sprintf(`c%[1]d VARCHAR(64) CHARACTER SET ascii PATH '$[%[1]d]'`, i))
	}
	out := []string{`DELETE FROM mysql.` + t.name + ` WHERE @load_zones`}
	for chunk := range slices.Chunk(t.rows, rowsPerStatement) {
		out = append(out, fmt.Sprintf(
			`INSERT INTO mysql.%s (%s) SELECT * FROM JSON_TABLE(IF(@load_zones, _utf8mb4'[%s]', _utf8mb4'[]'), '$[*]' COLUMNS (%s)) j`,
			t.name, strings.Join(t.columns, ", "), strings.Join(chunk, ","), strings.Join(paths, ", ")))
	}
	return out
}
