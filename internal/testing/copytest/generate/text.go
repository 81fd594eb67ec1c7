// SPDX-License-Identifier: Apache-2.0

package generate

import (
	"fmt"
	"slices"
	"strings"
)

// charset is a character set, a collation or none, and words that it can hold.
type charset struct {
	name, collation string
	words           []string
}

const emoji, otherEmoji = "👍", "👎"

var (
	unicodeWords = []string{"Zoë", "表ソ", "\u2028x", emoji, otherEmoji, "𠮷田"}
	charsets     = []charset{
		{"utf8mb4", "utf8mb4_bin", unicodeWords},
		{"utf8mb4", "utf8mb4_unicode_520_ci", unicodeWords},
		{"utf8mb4", "", unicodeWords[:4]},
		{"utf16", "utf16_bin", unicodeWords},
		{"utf32", "utf32_bin", unicodeWords},
		{"gb18030", "gb18030_bin", unicodeWords},
		{"utf8", "", unicodeWords[:3]},
		{"ucs2", "", unicodeWords[:3]},
		{"latin1", "", []string{"Zoë", "€", "Ã©"}},
		{"latin1", "latin1_german2_ci", []string{"Grüße", "ÿ"}},
		{"cp1251", "", []string{"Жук"}},
		// The second byte of these characters is a backslash.
		{"cp932", "", []string{"表", "ソ"}},
		{"big5", "", []string{"功"}},
		{"ascii", "ascii_bin", nil},
	}
)

func (c charset) clause() string {
	return strings.TrimSuffix("CHARACTER SET "+c.name+" COLLATE "+c.collation, " COLLATE ")
}

func (g *generator) charset() charset {
	if g.has(Charsets) && !g.oneIn(3) {
		return pick(g, charsets...)
	}
	return charsets[0]
}

// words returns distinct literals for a definition, in random order.
func (g *generator) words(c charset) (literals []string) {
	for _, word := range append([]string{"it's", `a\b`, "why?", `"q" */;`, "NULL", "x\ny"}, c.words...) {
		if g.has(Emoji) || !strings.ContainsFunc(word, func(r rune) bool { return r > 0xffff }) {
			literals = append(literals, g.literal(word))
		}
	}
	g.Shuffle(len(literals), func(i, j int) { literals[i], literals[j] = literals[j], literals[i] })
	return literals
}

func (g *generator) word() string { return g.words(charsets[0])[0] }

// encoded returns a string that every sql_mode reads alike.
func encoded(text string) string { return fmt.Sprintf("_utf8mb4 X'%x'", text) }

func (g *generator) text() columnType {
	c := g.charset()
	kind := pick(g, "CHAR(20)", "VARCHAR(20)", "VARCHAR(300)", "TINYTEXT", "TEXT", "LONGTEXT")
	t := columnType{sql: kind + " " + c.clause(), keyPart: "%s(5)", derived: "BIGINT AS (CRC32(RTRIM(%s)))"}
	for _, word := range append([]string{"", " a  ", "\x00\r\n\t\x1a", `\N`, `'),("\`, "NULL", strings.Repeat("w", 20)}, c.words...) {
		t.values = append(t.values, encoded(word))
	}
	if c.name == "cp932" {
		t.values = append(t.values, "_cp932 X'8790ED40'") // Unicode maps these back to other bytes
	}
	if kind == "LONGTEXT" {
		t.values = append(t.values, "REPEAT('long''', 14000)")
	}
	if strings.Contains(kind, "CHAR") {
		t.defaults = append(g.words(c), "''")
	}
	return t
}

func (g *generator) labels() columnType {
	c := g.charset()
	labels := g.words(c)[:4]
	t := columnType{sql: "SET", values: []string{"0", "1", "6", "15"}, defaults: labels, keyPart: "%s"}
	if !g.oneIn(3) {
		// The last two labels can be mistaken for the invalid value and for a position.
		labels = slices.Concat(labels, []string{pick(g, "''", "'z'"), "'1'"})
		t.sql, t.values = "ENUM", append(g.with(Invalid, "0"), "1", "2", "3", "4", "5", "6")
	}
	t.sql += "(" + strings.Join(labels, ", ") + ") " + c.clause()
	return t
}

func (g *generator) binary() columnType {
	t := columnType{
		sql:     pick(g, "BINARY(8)", "VARBINARY(8)", "TINYBLOB", "BLOB", "MEDIUMBLOB"),
		values:  []string{"''", "X'00'", "X'5C27220A1A'", "X'2020'"},
		keyPart: "%s(4)", derived: "BIGINT AS (CRC32(%s))",
	}
	notText := []string{"X'FF00FE'", "X'F09F918D'", fmt.Sprintf("X'%016X'", g.Uint64())}
	if strings.Contains(t.sql, "BINARY") {
		t.defaults = slices.Concat(t.values, g.with(Emoji, notText...))
	}
	if t.values = append(t.values, notText...); t.sql == "MEDIUMBLOB" {
		t.values = append(t.values, "REPEAT(X'00FF5C', 100000)")
	}
	return t
}
