// SPDX-License-Identifier: Apache-2.0

package generate

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// columnType is a type with expressions for its edge values.
type columnType struct {
	sql              string
	values, defaults []string
	// keyPart and derived are formats for the column's name: a part of an index, and the type and expression of a
	// generated column. Either may be empty.
	keyPart, derived string
}

func (g *generator) columnType() columnType {
	return pick(g, g.integer, g.decimal, g.float, g.float, g.bit, g.temporal, g.temporal, g.timestamp, g.text, g.text,
		g.labels, g.labels, g.binary, g.json, g.json, g.spatial)()
}

func scalar(sql string, values ...string) columnType {
	return columnType{sql: sql, values: values, defaults: values, keyPart: "%s"}
}

func (g *generator) integer() columnType {
	size := g.IntN(5)
	name := []string{"TINYINT", "SMALLINT", "MEDIUMINT", "INT", "BIGINT"}[size]
	most := uint64(math.MaxUint64) >> []int{56, 48, 40, 32, 0}[size]
	t := scalar(name, "0", "-1", fmt.Sprint(most/2), fmt.Sprint("-", most/2+1))
	if g.oneIn(2) {
		t = scalar(name+pick(g, " UNSIGNED", "(7) ZEROFILL"), "0", fmt.Sprint(most), fmt.Sprint(most/2+1), fmt.Sprint(g.Uint64N(most)))
	}
	t.derived = "DECIMAL(40, 12) AS (%s / 7)"
	return t
}

func (g *generator) decimal() columnType {
	whole, scale := pick(g, 1, 9, 35), pick(g, 0, 2, 30)
	most := strings.TrimSuffix(strings.Repeat("9", whole)+"."+strings.Repeat("9", scale), ".")
	return scalar(fmt.Sprintf("DECIMAL(%d, %d)", whole+scale, scale), "0", most, "-"+most, strings.ReplaceAll(most[:len(most)-1], "9", "0")+"1")
}

func (g *generator) float() columnType {
	random := strconv.FormatFloat(math.Ldexp(g.Float64(), g.IntN(200)-100), 'e', -1, 64)
	single := []string{"FLOAT", "1234567.875", "16777215", "3.4028234e38", "1.17549435e-38", "1e-45", "-0e0", random}
	edges := pick(g, single, single,
		[]string{"DOUBLE", "1.7976931348623157e308", "5e-324", "0.30000000000000004e0", "9007199254740993", "-0e0", random},
		[]string{pick(g, "FLOAT(12, 3)", "DOUBLE(30, 20)"), "1234567.875", "0.001", "-99999.999"})
	t := scalar(edges[0], append(g.with(Floats, edges[1:]...), "0", "-1.5")...)
	t.derived = "DOUBLE AS (%s / 2)"
	return t
}

func (g *generator) bit() columnType {
	width := pick(g, 1, 7, 9, 64)
	return scalar(fmt.Sprintf("BIT(%d)", width), "b'0'", "b'"+strings.Repeat("1", width)+"'", fmt.Sprintf("b'%b'", g.Uint64()>>(64-width)))
}

func (g *generator) temporal() columnType {
	dates := append(g.with(Invalid, "'0000-00-00'", "'2024-00-15'", "'2023-02-31'"), "'0001-01-01'", "'9999-12-31'", "'2024-02-29'")
	digits := pick(g, "", "(1)", "(3)", "(6)")
	return pick(g, scalar("DATE", dates...), scalar("YEAR", "0", "1901", "2000", "2155"),
		scalar("DATETIME"+digits, slices.Concat(dates, []string{"'9999-12-31 23:59:59.499999'", "'2024-03-31 02:30:00.000001'"})...),
		scalar("TIME"+digits, "'-838:59:59'", "'838:59:59'", "'-00:00:01.000001'", "'-00:00:00.9'", "'24:00:00'"))
}

func (g *generator) timestamp() columnType {
	digits := pick(g, "(0)", "(2)", "(6)")
	t := scalar("TIMESTAMP"+digits, append(g.with(Invalid, "0"), "'2024-03-01 02:00:00'", "'2024-07-01 23:30:00.25'")...)
	// In UTC or in local time, these are in the hours that Berlin and New York repeat.
	t.values = slices.Concat(t.values, []string{
		"'2024-10-27 00:30:00'", "'2024-10-27 01:30:00'", "'2024-10-27 02:30:00'", "'2024-11-03 01:30:00'", "'2024-11-03 06:30:00'",
		"FROM_UNIXTIME(1)", "FROM_UNIXTIME(2147483647)",
	})
	t.defaults = append(t.defaults, "NOW"+digits, "NOW"+digits+" ON UPDATE NOW"+digits)
	return t
}

func (g *generator) json() columnType {
	t := columnType{sql: "JSON", derived: "VARCHAR(20) AS (JSON_TYPE(JSON_EXTRACT(%s, '$.a')))"}
	for range 5 {
		t.values = append(t.values, g.document(g.IntN(3)))
	}
	return t
}

func (g *generator) document(depth int) string {
	switch {
	case depth > 0 && g.oneIn(2):
		return fmt.Sprintf("JSON_ARRAY(%s, %s)", g.document(depth-1), g.document(0))
	case depth > 0:
		return fmt.Sprintf("JSON_OBJECT('a', %s, %s, %s)", g.document(0), encoded(pick(g, "b c", "*", "é'", emoji)), g.document(depth-1))
	case g.has(JSONTypes) && g.oneIn(2):
		return "CAST(" + pick(g, "1.50", "CAST(7 AS DECIMAL)", "12345678901234567890.123456789", "DATE '2024-02-29'", "TIME '-838:02:03.5'",
			"TIMESTAMP '2024-03-01 02:00:00'", "CAST(5 AS UNSIGNED)", "4294967296", "2e0", "1e15", "JSON_EXTRACT(JSON_ARRAY(X'00FF'), '$[0]')",
			strconv.FormatFloat(math.Ldexp(g.Float64(), g.IntN(200)-100), 'e', -1, 64)) + " AS JSON)"
	}
	return "CAST(" + encoded(pick(g, "null", "true", "{}", "[]", "-9223372036854775808", "18446744073709551615", "0.5", `""`,
		`"2024-02-29"`, `"base64:type15:AP8="`, `"\u0000\"\\\n'`+emoji+`"`)) + " AS JSON)"
}

func (g *generator) spatial() columnType {
	if g.Series >= 90 && g.oneIn(3) {
		return columnType{sql: "VECTOR(3)", values: []string{"TO_VECTOR('[1234567.875, -0, 1e-30]')", "X'5C27000A'"}}
	}
	shape := pick(g, "POINT(0.30000000000000004 -89)", "LINESTRING(0 0, 1 1e-300)", "POLYGON((0 0, 4 0, 4 4, 0 0))", "MULTIPOINT(1 2, 3 4)",
		"MULTILINESTRING((0 0, 1 1))", "MULTIPOLYGON(((0 0, 4 0, 4 4, 0 0)))", "GEOMETRYCOLLECTION(POINT(1 2))")
	kind, _, _ := strings.Cut(shape, "(")
	system := pick(g, "0", "4326")
	return columnType{
		sql:    pick(g, kind, "GEOMETRY") + g.since(80, pick(g, "", " SRID "+system), ""),
		values: []string{"ST_GeomFromText('" + shape + "', " + system + ")"},
	}
}
