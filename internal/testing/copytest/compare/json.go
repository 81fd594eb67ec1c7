// SPDX-License-Identifier: Apache-2.0

package compare

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/testing/copytest/generate"
)

// readDocuments records the type and value of every node. The text of a document shows neither a decimal nor a date.
func (r reader) readDocuments(key Key) {
	name, from := generate.Quote(key.Column), " FROM "+generate.Quote(key.Object)
	paths := []string{"$"}
	for _, row := range r.query("SELECT " + name + from + " WHERE " + name + " IS NOT NULL") {
		var document any
		r.must(row[0], json.Unmarshal([]byte(row[0]), &document))
		paths = append(paths, pathsOf("$", document)...)
	}
	slices.Sort(paths)
	paths = slices.Compact(paths)
	list := []string{generate.RowColumn}
	for _, path := range paths {
		list = append(list, fmt.Sprintf("JSON_TYPE(JSON_EXTRACT(%[1]s, %[2]s)), JSON_EXTRACT(%[1]s, %[2]s)", name, literal(path)))
	}
	for _, row := range r.query("SELECT " + strings.Join(list, ", ") + from) {
		for i, path := range paths {
			if kind := row[1+2*i]; kind != null {
				r.add(key, "row "+row[0], path, kind, r.scalar(kind, row[2+2*i]))
			}
		}
	}
}

func (r reader) scalar(kind, text string) string {
	switch kind {
	case "OBJECT", "ARRAY":
		return ""
	case "DOUBLE": // MySQL 5.7 prints 2 for 2.0
		value, err := strconv.ParseFloat(text, 64)
		r.must(text, err)
		return double(value)
	}
	return text
}

func pathsOf(path string, node any) []string {
	paths := []string{path}
	switch children := node.(type) {
	case []any:
		for i, child := range children {
			paths = append(paths, pathsOf(fmt.Sprintf("%s[%d]", path, i), child)...)
		}
	case map[string]any:
		for name, child := range children {
			paths = append(paths, pathsOf(path+"."+strconv.Quote(name), child)...)
		}
	}
	return paths
}
