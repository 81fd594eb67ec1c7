// SPDX-License-Identifier: Apache-2.0

package online

import (
	"slices"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// operand is the right-hand side of a SET GLOBAL statement. A user's text is always an argument, never part of sql.
type operand struct {
	sql  string
	args []any
}

// operands translates a value of an option file to SQL, which is stricter about types. actual is the current value and
// shows the type. The operands are tried in order.
func operands(name, value, actual string) []operand {
	text := operand{"?", []any{value}}
	number, isNumber := asNumber(value)
	switch {
	case slices.Contains([]string{"optimizer_switch", "optimizer_trace", "optimizer_trace_features"}, name):
		// Flags that the value does not name would otherwise keep an earlier setting.
		return []operand{{"?", []any{strings.TrimSuffix("default,"+value, ",")}}}
	case !isNumber:
		return []operand{text}
	case isDecimal(actual):
		return []operand{{sql: number}}
	}
	return []operand{text, {sql: number}} // a string, or else an enumeration by its index
}

// asNumber returns a number or a boolean of an option file as an SQL number.
func asNumber(value string) (string, bool) {
	switch strings.ToUpper(value) {
	case "ON", "TRUE":
		return "1", true
	case "OFF", "FALSE":
		return "0", true
	}
	if isDecimal(value) {
		return value, true
	}
	n, ok := mycnf.ParseNumber(value)
	return strconv.FormatInt(n, 10), ok
}

func isDecimal(text string) bool {
	_, err := strconv.ParseFloat(text, 64)
	return err == nil && strings.Trim(text, "-.0123456789") == ""
}

// sameValue reports whether a value of an option file certainly equals what mysqld reports.
func sameValue(value, actual string) bool {
	number, isNumber := asNumber(value)
	return value == actual || isNumber && number == actual
}
