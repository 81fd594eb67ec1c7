// SPDX-License-Identifier: Apache-2.0

package script

import (
	"regexp"
	"strings"
)

const accountPart = "(?:`(?:[^`]|``)*`" + `|'(?:[^']|'')*'|"[^"]*"|[\w.$-]+)`

// The expressions match only at the start of a statement, so they never change data.
var (
	setsGTIDs   = regexp.MustCompile(`^SET @@(SESSION\.SQL_LOG_BIN|GLOBAL\.GTID_PURGED)\b`)
	programMode = regexp.MustCompile(`^/\*!50003 SET sql_mode += '[A-Z0-9_,]*' \*/\s*$`)
	definer     = regexp.MustCompile(`(?i)^((?:/\*!\d*|\*/|\s|CREATE|ALTER|OR\s+REPLACE|ALGORITHM\s*=\s*\w+)+DEFINER\s*=)\s*` +
		accountPart + `(?:@` + accountPart + `)?`)
)

// adapt changes the statements of mysqldump that an account without global privileges cannot run, and removes the
// default SQL mode of MySQL 5.7 that no longer exists.
func adapt(statement string) string {
	switch {
	case setsGTIDs.MatchString(statement):
		return "DO 0"
	case programMode.MatchString(statement):
		return strings.NewReplacer("NO_AUTO_CREATE_USER,", "", "NO_AUTO_CREATE_USER", "").Replace(statement)
	case definer.MatchString(statement):
		return definer.ReplaceAllString(statement, "${1}CURRENT_USER ")
	}
	return statement
}
