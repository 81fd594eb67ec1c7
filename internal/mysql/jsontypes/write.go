// SPDX-License-Identifier: Apache-2.0

package jsontypes

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// maxSubqueries bounds the temporary tables that the server opens for one document.
const maxSubqueries = 500

// Document is how a JSON value is written.
type Document struct {
	// Text is for the server's parser.
	Text []byte
	// Edits are further arguments of JSON_REPLACE, each after a comma, for the scalars that the parser cannot produce.
	Edits []byte
	// Subqueries is the number of edits for which the server needs temporary tables.
	Subqueries int
	// Unknown is true if the types could not be read, and Degraded if no expression has one of them. The value then
	// keeps only its text.
	Unknown, Degraded bool
}

// Build takes the text of a document and the result of Query.
func Build(text, types []byte) Document {
	d, e := Document{Unknown: types == nil}, editor{text: escapeLineBreaks(text), steps: make([]step, 0, 4)}
	for e.next() {
		kind := d.writableType(e.typeIn(types), e.value())
		if isParsedAs(kind, e.value()) {
			continue
		}
		if kind == typeDouble {
			if spelling, found := respell(string(e.value())); found {
				e.replace(spelling)
				continue
			}
		}
		d.Edits = fmt.Appendf(d.Edits, ",_utf8mb4 x'%x',%s", e.path(), expression(kind, e.value()))
		e.replace("0")
	}
	if types != nil && e.count != len(types) {
		return Build(text, nil)
	}
	d.Text = e.result()
	return d
}

// Canonical returns a text and types that are equal for a document and the copy that Build makes of it, on any version.
func Canonical(text, types []byte) (canonicalText, canonicalTypes []byte) {
	if types != nil && !bytes.ContainsAny(types, string(typeDouble)+string(typeTimestamp)+string(typeOpaque)) {
		return text, types
	}
	d, e := Document{}, editor{text: escapeLineBreaks(text)}
	canonicalTypes = bytes.Clone(types)
	for e.next() {
		kind := d.writableType(e.typeIn(types), e.value())
		// Early releases of MySQL 5.7 print a whole double like an integer.
		if whole, found := bytes.CutSuffix(e.value(), []byte(".0")); found && kind == typeDouble {
			e.replace(string(whole))
		}
		if e.count <= len(types) {
			canonicalTypes[e.count-1] = kind
		}
	}
	return e.result(), canonicalTypes
}

// escapeLineBreaks corrects the text of a long binary string, which early releases of MySQL 5.7 print as invalid JSON.
func escapeLineBreaks(text []byte) []byte {
	if bytes.IndexByte(text, '\n') < 0 {
		return text
	}
	return bytes.ReplaceAll(text, []byte("\n"), []byte(`\n`))
}

// typeIn returns the type of the current value. If that is unknown, it returns one that is printed the same.
func (s *scanner) typeIn(types []byte) byte {
	value := s.value()
	allowed := string(typePlain)
	if consistsOf(value, "+-.0123456789e") {
		allowed = string(typeInteger) + string(typeUnsigned) + string(typeDouble) + string(typeDecimal)
	} else if value[0] == '"' {
		allowed = string(typePlain) + string(typeDate) + string(typeTime) + string(typeDateTime) + string(typeTimestamp) + string(typeOpaque)
	}
	switch {
	case s.count <= len(types) && strings.IndexByte(allowed, types[s.count-1]) >= 0:
		return types[s.count-1]
	case allowed[0] == typePlain:
		return typePlain
	}
	return guessNumber(string(value))
}

func consistsOf(value []byte, characters string) bool {
	for _, c := range value {
		if strings.IndexByte(characters, c) < 0 {
			return false
		}
	}
	return true
}

func guessNumber(text string) byte {
	if _, err := strconv.ParseInt(text, 10, 64); err == nil && text != "-0" {
		return typePlain
	}
	value, _ := strconv.ParseFloat(text, 64)
	if strings.Contains(text, "e") || math.Abs(value) < 1e15 && strconv.FormatFloat(value, 'f', -1, 64) == strings.TrimSuffix(text, ".0") {
		return typeDouble
	}
	return typeDecimal
}

// writableType returns the type of a scalar, or the nearest one for which there is an expression.
func (d *Document) writableType(kind byte, value []byte) byte {
	var possible bool
	nearest := byte(typePlain)
	switch kind {
	case typeTimestamp: // it is a local time, so it can be outside of the range that the type has in UTC
		text := string(value)
		nearest, possible = typeDateTime, text >= `"1970-01-01 00:00:01` && text < `"2038-01-19 03:14:08` || strings.HasPrefix(text, `"0000`)
	case typeOpaque:
		column, _ := parseOpaque(value)
		if column == varbinary {
			return kind
		}
		possible = column != ""
	default:
		return kind
	}
	if !possible || d.Subqueries == maxSubqueries {
		d.Degraded = true
		return nearest
	}
	d.Subqueries++
	return kind
}

// isParsedAs reports whether the server's parser gives a scalar its type and its value.
func isParsedAs(kind byte, value []byte) bool {
	const firstUnsigned, exactDigits = "4294967296", 15
	switch kind {
	case typeInteger, typeUnsigned:
		large := len(value) > len(firstUnsigned) || len(value) == len(firstUnsigned) && string(value) >= firstUnsigned
		return (large && value[0] != '-') == (kind == typeUnsigned)
	case typeDouble:
		return len(value) <= exactDigits+1 && bytes.IndexByte(value, '.') >= 0 && bytes.IndexByte(value, 'e') < 0
	}
	return kind == typePlain
}

// respell looks for a text of a double that the parser reads exactly. The parser rounds the digits to a double and
// divides by a power of ten, so it rounds only once if a double holds each of the two. Without this, a document of
// coordinates would need an edit for each, and many times its memory.
func respell(text string) (spelling string, found bool) {
	const exactPowers = 23
	value, _ := strconv.ParseFloat(text, 64)
	for exponent := range exactPowers {
		power := math.Pow10(exponent)
		if digits := math.Round(value * power); math.Abs(digits) < math.MaxInt64 && digits/power == value {
			return strconv.FormatFloat(digits, 'f', 0, 64) + "e-" + strconv.Itoa(exponent), true
		}
	}
	return "", false
}

func expression(kind byte, value []byte) string {
	text := string(value)
	switch kind {
	case typeInteger:
		return "CAST(" + text + " AS SIGNED)"
	case typeUnsigned:
		return "CAST(" + text + " AS UNSIGNED)"
	case typeDouble:
		number, _ := strconv.ParseFloat(text, 64)
		return strconv.FormatFloat(number, 'e', -1, 64)
	case typeDecimal:
		whole, fraction, _ := strings.Cut(text, ".")
		return whole + "." + fraction
	case typeOpaque:
		column, data := parseOpaque(value)
		return fromColumn(column, fmt.Sprintf("x'%x'", data))
	case typeTime:
		return exactTime(strings.Trim(text, `"`))
	}
	return temporal(kind, fmt.Sprintf("_ascii x'%x'", bytes.Trim(value, `"`)))
}

// exactTime allows for older servers, which store every 32 hours of a TIME as 24 in JSON.
func exactTime(text string) string {
	const stored, given = 24, 32
	cast := func(text string) string { return fmt.Sprintf("CAST(_ascii x'%x' AS TIME(6))", text) }
	digits, _, _ := strings.Cut(strings.TrimPrefix(text, "-"), ":")
	hours, _ := strconv.Atoi(digits)
	if hours < given {
		return cast(text)
	}
	raised := strings.Replace(text, digits, strconv.Itoa(hours+(hours-given+stored)/stored*(given-stored)), 1)
	return "IF(CAST(TIME'32:00:00' AS JSON) = CAST(TIME'24:00:00' AS JSON), CAST(" + cast(raised) + " AS JSON), CAST(" + cast(text) + " AS JSON))"
}

func temporal(kind byte, literal string) string {
	switch kind {
	case typeDate:
		return "CAST(" + literal + " AS DATE)"
	case typeDateTime:
		return "CAST(" + literal + " AS DATETIME(6))"
	}
	return fromColumn("TIMESTAMP(6)", literal)
}

const varbinary = "VARBINARY"

// fromColumn converts a literal to a type that CAST does not offer. JSON_TABLE declares a column of that type, and a
// recursive query stores its later rows with the types of the first.
func fromColumn(columnType, literal string) string {
	if columnType == varbinary {
		return literal
	}
	return "(WITH RECURSIVE r AS (SELECT 0 n, v FROM JSON_TABLE('0', '$' COLUMNS (v " + columnType + " PATH '$.v')) t " +
		"UNION ALL SELECT 1, " + literal + " FROM r WHERE n = 0) SELECT CAST(v AS JSON) FROM r WHERE n = 1)"
}

// parseOpaque reads "base64:typeN:DATA". The type is empty if only MySQL 5.7 produces such a value.
func parseOpaque(value []byte) (columnType string, data []byte) {
	const maxBitBytes, maxBinary = 8, 255
	number, encoded, _ := strings.Cut(strings.TrimPrefix(strings.Trim(string(value), `"`), "base64:type"), ":")
	data, err := base64.StdEncoding.DecodeString(strings.ReplaceAll(encoded, `\n`, ""))
	switch {
	case err != nil:
		return "", nil
	case number == "16" && len(data) > 0 && len(data) <= maxBitBytes:
		return fmt.Sprintf("BIT(%d)", 8*len(data)), data
	case number == "254" && len(data) <= maxBinary:
		return fmt.Sprintf("BINARY(%d)", len(data)), data
	}
	return map[string]string{"15": varbinary, "249": "TINYBLOB", "250": "MEDIUMBLOB", "251": "LONGBLOB", "252": "BLOB"}[number], data
}
