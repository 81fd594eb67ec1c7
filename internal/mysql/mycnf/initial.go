// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

const (
	lowerCase = "lower_case_table_names"
	pageSize  = "innodb_page_size"
)

// Fixed returns the settings that are stored in a data directory when it is initialized, as the server prints them.
// They never change afterward, and every server that opens or clones that data needs them. A setting that has the
// server's default is omitted.
func Fixed(merged map[string]string) map[string]string {
	fixed := map[string]string{}
	for name, standard := range map[string]string{lowerCase: "0", pageSize: "16384"} {
		value, _ := Value(merged, name)
		if value, valid := fixedValue(name, value); valid && value != standard {
			fixed[name] = value
		}
	}
	return fixed
}

// fixedValue returns a value as the server prints it, and whether the server can be initialized with it on Linux.
func fixedValue(name, value string) (canonical string, valid bool) {
	if name == lowerCase {
		return value, value == "0" || value == "1"
	}
	for kiB := 4; kiB <= 64; kiB *= 2 {
		if bytes := strconv.Itoa(kiB << 10); value == bytes || strings.EqualFold(value, strconv.Itoa(kiB)+"K") {
			return bytes, true
		}
	}
	return value, false
}

// checkFixed returns what is wrong with the value of a fixed variable. It could not be corrected after the cluster is
// created.
func checkFixed(name, value string) (message string) {
	allowed, fixed := map[string]string{lowerCase: "0 or 1", pageSize: "4K, 8K, 16K, 32K or 64K"}[name]
	if _, valid := fixedValue(name, value); fixed && !valid {
		return fmt.Sprintf("%s must be %s", name, allowed)
	}
	return ""
}

// FixedFlags returns Fixed as options, for servers that read no my.cnf.
func FixedFlags(s Settings) []string {
	fixed := Fixed(s.Config)
	var out []option
	for _, name := range slices.Sorted(maps.Keys(fixed)) {
		out = append(out, option{name, fixed[name]})
	}
	return formatFlags(out)
}
