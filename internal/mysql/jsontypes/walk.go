// SPDX-License-Identifier: Apache-2.0

package jsontypes

import "strings"

// walk returns an expression that visits every value of a document. BENCHMARK is the only loop that MySQL 5.7 has
// outside of stored programs, which cannot be created on a source.
//
// @json_todo has a line for each value that is still to be visited: the path of a member, or the path of an array, an
// index and the array's length. It becomes NULL if the walk is abandoned. The variables are binary, because the
// functions of multibyte strings would scan them.
func walk(column string) string {
	start := sequence(`@json_todo := _binary'$\n'`, `@json_types := _binary''`, `@json_recent := _binary''`)
	// Appending each letter to the whole result would take quadratic time.
	round := sequence(upToThousandTimes(visit(column)), `@json_types := CONCAT(@json_types, @json_recent)`, `@json_recent := _binary''`)
	return `IF(LENGTH(` + sequence(start, upToThousandTimes(round)) + `) > 0, IF(@json_todo = '', @json_types, NULL), NULL)`
}

// sequence evaluates expressions in order.
func sequence(steps ...string) string {
	return "CONCAT_WS('', LENGTH(" + strings.Join(steps, "), LENGTH(") + "))"
}

// upToThousandTimes repeats a step until nothing is left to do. BENCHMARK cannot be left early, so it is nested.
func upToThousandTimes(step string) string {
	const loop = `BENCHMARK(10, IF(LENGTH(@json_todo) BETWEEN 1 AND 1000000, `
	return loop + loop + loop + step + strings.Repeat(", 0))", 3)
}

// visit takes the first line of @json_todo. Early releases of MySQL 5.7 have no path for an empty key. That key comes
// first in its object, so its value is the first match of a wildcard.
func visit(column string) string {
	const length = `SUBSTRING_INDEX(@json_line, '\t', -1)`
	found := `JSON_EXTRACT(` + column + `, CONVERT(@json_path USING utf8mb4))`
	value := `IF(LOCATE('*', @json_path), JSON_EXTRACT(` + found + `, '$[0]'), ` + found + `)`
	// After this, every quotation mark encloses a key, and every asterisk is a wildcard.
	keys := `REPLACE(REPLACE(REPLACE(CAST(JSON_KEYS(` + value + `) AS BINARY), '\\\\', '\\u005c'), '\\"', '\\u0022'), '*', '\\u002a')`
	members := `REPLACE(CONCAT(@json_path, '."', REPLACE(SUBSTRING(@json_keys, 3, LENGTH(@json_keys) - 4), '", "', ` +
		`CONCAT('"\n', @json_path, '."')), '"\n'), '.""\n', '.*\n')`
	push := func(steps ...string) string {
		return `IF(JSON_LENGTH(` + value + `) = 0, 'p', LEFT(CONCAT('p', ` + sequence(steps...) + `), 1))`
	}
	return sequence(
		`@json_line := SUBSTRING_INDEX(@json_todo, '\n', 1)`,
		`@json_todo := SUBSTRING(@json_todo, LENGTH(@json_line) + 2)`,
		`@json_path := SUBSTRING_INDEX(@json_line, '\t', 1)`,
		`IF(@json_path = @json_line, '', `+sequence(
			`@json_next := CAST(SUBSTRING_INDEX(SUBSTRING_INDEX(@json_line, '\t', 2), '\t', -1) AS SIGNED) + 1`,
			`IF(@json_next < CAST(`+length+` AS SIGNED), `+
				`@json_todo := CONCAT(@json_path, '\t', @json_next, '\t', `+length+`, '\n', @json_todo), '')`,
			`@json_path := CONCAT(@json_path, '[', @json_next - 1, ']')`)+`)`,
		`@json_recent := CONCAT(@json_recent, CASE CAST(JSON_TYPE(`+value+`) AS BINARY)`+scalarCases+
			` WHEN 'OBJECT' THEN `+push(`@json_keys := `+keys,
			`@json_todo := IF(LENGTH(@json_keys) + LENGTH(@json_path) * JSON_LENGTH(`+value+`) > 1000000, NULL, CONCAT(`+members+`, @json_todo))`)+
			` WHEN 'ARRAY' THEN `+push(`@json_todo := CONCAT(@json_path, '\t0\t', JSON_LENGTH(`+value+`), '\n', @json_todo)`)+
			` WHEN 'BLOB' THEN 'b' WHEN 'BIT' THEN 'b' WHEN 'OPAQUE' THEN 'b' END)`,
	)
}
