// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"math"
	"strconv"
	"strings"
)

// maxTypos is the largest edit distance at which a name is suggested.
const maxTypos = 2

// Suggest returns the option of a series that replaces a key or that the key is a misspelling of, or "".
func Suggest(series, key string) string {
	c, _ := catalogOf(series)
	if next := successors()[key]; c.hasOption(next) {
		return next
	}
	if Lookup(series, key) != PresenceUnknown {
		return ""
	}
	best, least := "", maxTypos+1
	for line := range strings.Lines(c.entries) {
		name, kind, _ := strings.Cut(strings.TrimSpace(line), " ")
		if kind == kindRuntime || name == "" || max(len(name)-len(key), len(key)-len(name)) > maxTypos {
			continue
		}
		if d := editDistance(key, name); d < least {
			best, least = name, d
		}
	}
	return best
}

// successors maps names that mysqld does not accept to the option with the same purpose.
func successors() map[string]string {
	return map[string]string{
		"default_authentication_plugin": "authentication_policy",
		"expire_logs_days":              "binlog_expire_logs_seconds",
		"innodb_log_file_size":          "innodb_redo_log_capacity",
		"innodb_log_files_in_group":     "innodb_redo_log_capacity",
		"log_warnings":                  "log_error_verbosity",
		"storage_engine":                "default_storage_engine",
		"table_cache":                   "table_open_cache",
		"time_zone":                     "default_time_zone",
		"tx_isolation":                  "transaction_isolation",
	}
}

// editDistance returns the Levenshtein distance of two ASCII strings.
func editDistance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			replace := diagonal
			if a[i] != b[j] {
				replace++
			}
			diagonal, row[j+1] = row[j+1], min(replace, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}

// ParseNumber reads a non-negative integer as mysqld does in an option file, where the suffixes K to E are powers of
// 1024. mysqld ignores the rest of a unit such as GB or Gi. A result that is too large for an int64 is returned as
// math.MaxInt64.
func ParseNumber(value string) (n int64, ok bool) {
	const suffixes, bitsPerSuffix = "KMGTPE", 10
	short := strings.TrimRight(strings.ToUpper(value), "IB")
	if short == "" {
		return 0, false
	}
	power := strings.Index(suffixes, short[len(short)-1:]) + 1
	if power > 0 {
		value = short[:len(short)-1]
	}
	number, err := strconv.ParseUint(value, 10, 64)
	if err != nil {
		return 0, false
	}
	shift := power * bitsPerSuffix
	if number > uint64(math.MaxInt64)>>shift {
		return math.MaxInt64, true
	}
	return int64(number) << shift, true //nolint:gosec // checked above
}
