// SPDX-License-Identifier: Apache-2.0

package jsontypes

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// The letters of the types. Objects, arrays, booleans and null are typePlain, like strings: their text shows the rest.
const (
	typePlain     = 'p'
	typeInteger   = 'i'
	typeUnsigned  = 'u'
	typeDouble    = 'f'
	typeDecimal   = 'n'
	typeDate      = 'd'
	typeTime      = 't'
	typeDateTime  = 'a'
	typeTimestamp = 's'
	typeOpaque    = 'b'

	scalarCases = ` WHEN 'STRING' THEN 'p' WHEN 'INTEGER' THEN 'i' WHEN 'DOUBLE' THEN 'f' WHEN 'BOOLEAN' THEN 'p'` +
		` WHEN 'NULL' THEN 'p' WHEN 'UNSIGNED INTEGER' THEN 'u' WHEN 'DECIMAL' THEN 'n' WHEN 'DATETIME' THEN 'a'` +
		` WHEN 'TIMESTAMP' THEN 's' WHEN 'DATE' THEN 'd' WHEN 'TIME' THEN 't'`
)

// Query returns an expression for the types of the documents in a quoted column. It works on MySQL 5.7 and later, needs
// only the SELECT privilege, and builds no copy of the document in the server. It is NULL for a document with more than
// a million values, or with an object whose paths exceed a megabyte.
//
// The samples only affect the speed: a document is read faster if it has no paths besides the first maxPaths of theirs.
func Query(column string, samples []string, maxPaths int) string {
	if len(samples) == 0 {
		return "IF(ISNULL(" + column + "), NULL, " + walk(column) + ")"
	}
	root := &shape{}
	for _, sample := range samples {
		var document any
		if json.Unmarshal([]byte(sample), &document) == nil {
			root.add(document, 0, &maxPaths)
		}
	}
	// Each container adds a space for each member, so all values were found if only the root lacks a space. LEFT
	// leaves a very large document to the walk, whose limit would otherwise depend on the samples.
	return "CASE WHEN " + column + " IS NULL THEN NULL WHEN LENGTH(@json_found := CAST(" + root.query(column, "'$'", 0) + " AS BINARY)) + 1 = " +
		"2 * LENGTH(@json_found := REPLACE(LEFT(@json_found, 100000), ' ', '')) THEN @json_found ELSE " + walk(column) + " END"
}

// shape is the union of some documents. A field is nil if none of them has such a container here.
type shape struct {
	members map[string]*shape
	element *shape
}

func (s *shape) add(value any, depth int, room *int) {
	const maxDepth = 6 // the server evaluates expressions recursively
	if depth == maxDepth {
		return
	}
	switch container := value.(type) {
	case map[string]any:
		s.addMembers(container, depth, room)
	case []any:
		if s.element == nil {
			s.element = &shape{}
			*room -= shortArray + 1
		}
		for _, element := range container {
			s.element.add(element, depth+1, room)
		}
	}
}

func (s *shape) addMembers(object map[string]any, depth int, room *int) {
	const maxKey = 64
	if s.members == nil {
		s.members = map[string]*shape{}
	}
	for _, key := range storedOrder(object) {
		if s.members[key] == nil && *room > 0 && key != "" && len(key) <= maxKey {
			s.members[key] = &shape{}
			*room--
		}
		if member := s.members[key]; member != nil {
			member.add(object[key], depth+1, room)
		}
	}
}

// storedOrder returns the keys in the order in which MySQL prints them.
func storedOrder[V any](object map[string]V) []string {
	return slices.SortedFunc(maps.Keys(object), func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
}

// query takes the path as arguments of CONCAT, and the number of arrays on it.
func (s *shape) query(column, path string, arrays int) string {
	at := "(" + column + ", CONCAT(" + path + "))"
	container := " THEN CONCAT_WS('', 'p', SPACE(JSON_LENGTH" + at + ")"
	var b strings.Builder
	b.WriteString("CASE CAST(JSON_TYPE(JSON_EXTRACT" + at + ") AS BINARY)")
	if s.members != nil {
		b.WriteString(" WHEN 'OBJECT'" + container)
		for _, key := range storedOrder(s.members) {
			quoted, _ := json.Marshal(key) //nolint:errchkjson // a string
			b.WriteString(", " + s.members[key].query(column, fmt.Sprintf("%s, _utf8mb4 x'%x'", path, "."+string(quoted)), arrays))
		}
		b.WriteString(")")
	}
	if s.element != nil {
		b.WriteString(" WHEN 'ARRAY'" + container + s.element.queryElements(column, path, arrays) + ")")
	}
	return b.String() + scalarCases + " END"
}

// shortArray is the number of scalars in an array that get a constant path, which the server parses only once.
const shortArray = 4

func (s *shape) queryElements(column, path string, arrays int) string {
	var b strings.Builder
	first := 0
	for ; s.members == nil && s.element == nil && first < shortArray; first++ {
		b.WriteString(", " + s.query(column, fmt.Sprintf("%s, '[%d]'", path, first), arrays))
	}
	index, found := fmt.Sprint("@json_index", arrays), fmt.Sprint("@json_elements", arrays)
	left := fmt.Sprintf("JSON_LENGTH(%s, CONCAT(%s)) - %d", column, path, first)
	step := sequence(found+" := CONCAT("+found+", "+s.query(column, path+", '[', "+index+", ']'", arrays+1)+")", index+" := "+index+" + 1")
	loop := sequence(fmt.Sprintf("%s := %d", index, first), found+" := _binary''", "BENCHMARK("+left+", "+step+")")
	return b.String() + ", IF(" + left + " BETWEEN 1 AND 10000, IF(LENGTH(" + loop + ") > 0, " + found + ", NULL), NULL)"
}
