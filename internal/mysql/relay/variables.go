// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

// variables describes the system variables of a server's sessions. All values are in JSON.
type variables struct {
	// global is empty for a variable without a global value.
	global map[string]string
	// names are sorted, so a character set precedes its collation. array is an expression for their values.
	names []string
	array string
}

func newVariables(global map[string]string) *variables {
	v := &variables{global: global, names: slices.DeleteFunc(slices.Sorted(maps.Keys(global)), isNotCopied)}
	v.array = "CAST(JSON_ARRAY(@@SESSION." + strings.Join(v.names, ", @@SESSION.") + ") AS BINARY)"
	return v
}

// isNotCopied is true for variables that describe the connection or a statement, follow from other state, or are limits
// that a session cannot set.
func isNotCopied(name string) bool {
	return slices.Contains(strings.Fields(`pseudo_thread_id statement_id timestamp warning_count error_count identity
		character_set_database collation_database max_allowed_packet net_buffer_length max_user_connections`), name)
}

// changed takes the result of array, and returns the values that are not the global ones.
func (v *variables) changed(array []byte) (map[string]string, error) {
	var list []json.RawMessage
	if err := json.Unmarshal(array, &list); err != nil || len(list) != len(v.names) {
		return nil, protocol.ErrMalformed
	}
	changed := map[string]string{}
	for i, name := range v.names {
		if string(list[i]) != v.global[name] {
			changed[name] = string(list[i])
		}
	}
	return changed, nil
}

// settings are the values of all variables in one session.
type settings struct {
	*variables

	changed map[string]string
}

func (s settings) value(name string) string {
	if value, is := s.changed[name]; is {
		return value
	}
	return s.global[name]
}

// differences returns the variables that both sessions have, with other values.
func (s settings) differences(other settings) (names []string) {
	for _, name := range s.names {
		if value := other.value(name); value != "" && value != s.value(name) {
			names = append(names, name)
		}
	}
	return names
}

// isMetBy reports whether another session has all values that this one has changed. A variable without a global value
// may be missing, because it is unknown whether it was changed.
func (s settings) isMetBy(other settings) bool {
	for name, value := range s.changed {
		if has := other.value(name); has != value && has+s.global[name] != "" {
			return false
		}
	}
	return true
}

func (s settings) assignment(name string) string {
	var text string
	value := s.value(name)
	if value[0] == '"' && json.Unmarshal([]byte(value), &text) == nil {
		value = fmt.Sprintf("_utf8mb4 x'%x'", text)
	}
	return "SET SESSION " + name + " = " + value
}

// hasPlainNames reports whether the names of user variables mean the same in every character set.
func hasPlainNames(names []string) bool {
	return !strings.ContainsFunc(strings.Join(names, ""), func(r rune) bool { return r < ' ' || r > '~' || r == '`' })
}

// userVariableColumns is the number of columns that selectUserVariable has.
const userVariableColumns = 3

func selectUserVariable(name string) string {
	return fmt.Sprintf("@`%[1]s`, CHARSET(@`%[1]s`), COLLATION(@`%[1]s`)", name)
}

func parseColumn(definition []byte) (collation uint16, kind byte, flags uint16) {
	const names = 6
	f := protocol.NewFields(definition)
	for range names {
		f.Text()
	}
	_, collation, _ = f.Byte(), f.Uint16(), f.Uint32()
	return collation, f.Byte(), f.Uint16()
}

// userVariableLiteral returns an expression with the value and the type of a variable. It takes the definition of the
// first column of selectUserVariable, and the values of all.
func userVariableLiteral(definition []byte, row [][]byte) string {
	const isUnsigned = 1 << 5
	const typeDouble, typeInteger, typeDecimal = 5, 8, 246
	_, kind, flags := parseColumn(definition)
	value := "NULL"
	if row[0] != nil {
		value = fmt.Sprintf("_binary x'%x'", row[0])
	}
	switch _, fraction, _ := strings.Cut(string(row[0]), "."); {
	case kind == typeInteger && flags&isUnsigned != 0:
		return "CAST(" + value + " AS UNSIGNED)"
	case kind == typeInteger:
		return "CAST(" + value + " AS SIGNED)"
	case kind == typeDouble:
		return "CAST(" + value + " AS DOUBLE)"
	case kind == typeDecimal:
		return fmt.Sprintf("CAST(%s AS DECIMAL(65, %d))", value, len(fraction))
	}
	return fmt.Sprintf("CONVERT(%s USING `%s`) COLLATE `%s`", value, row[1], row[2])
}
