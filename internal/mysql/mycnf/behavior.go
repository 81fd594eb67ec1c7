// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"maps"
	"slices"
	"strings"
)

// behavior are the options, beside the recorded ones, that decide whether a statement fails, what it answers or how it
// is planned. None of them names a file, a plugin or another server.
const behavior = `ansi check_table_functions cte_max_recursion_depth eq_range_index_dive_limit explain_format
	explain_json_format_version explicit_defaults_for_timestamp ft_boolean_syntax join_buffer_size max_join_size
	max_seeks_for_key max_sort_length max_sp_recursion_depth optimizer_max_subgraph_pairs optimizer_prune_level
	optimizer_search_depth optimizer_switch range_optimizer_max_mem_size sort_buffer_size sql_mode
	transaction_isolation windowing_use_high_precision`

// Behavior returns the options in the result of Merge that a copy needs to run statements as the cluster does.
func Behavior(merged map[string]string) map[string]string {
	values := map[string]string{}
	for _, name := range append(strings.Fields(behavior), RecordedNames()...) {
		if value, set := Value(merged, name); set {
			values[name] = value
		}
	}
	return values
}

// BehaviorFlags returns the options of a temporary server for the fixed settings and the result of Behavior. They take
// the place of DataFlags, and follow OverrideFlags.
func BehaviorFlags(fixed, variables map[string]string) []string {
	// With the override, the server would upgrade a table that an instance refuses.
	values := map[string]string{"check_table_functions": "ABORT"}
	maps.Copy(values, variables)
	flags := DataFlags(fixed, variables)
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if name == "ansi" {
			flags = append(flags, "--ansi")
		} else if listed(behavior, name) {
			flags = append(flags, "--"+loosePrefix+name+"="+values[name]) // an empty sql_mode is a value
		}
	}
	return flags
}
