// SPDX-License-Identifier: Apache-2.0

package statements

import (
	"regexp"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// IsClient reports whether a user name belongs to neither the operator nor a thread of the server.
func IsClient(user string) bool {
	own := []string{"", naming.AccountManager, "system user", "event_scheduler", "mysql.session", "unauthenticated user"}
	return !slices.Contains(own, user) && !strings.HasPrefix(user, naming.AccountPrefix)
}

// isStatement reports whether an instrument counts executions. Statements inside a stored program do not, because the
// calling statement includes them.
func isStatement(event string) bool {
	return strings.HasPrefix(event, "statement/sql/") || event == "statement/com/Execute" || event == "statement/scheduler/event"
}

// isWork reports whether the time of an instrument is load. That of a binlog dump, for example, is not.
func isWork(event string) bool {
	return isStatement(event) || event == "statement/com/Prepare" || event == "statement/com/Fetch"
}

var (
	qualifiedName = regexp.MustCompile("[^@]`[^`]+` \\. ")
	systemName    = regexp.MustCompile("(?i)^(SET|SHOW) |`(performance_schema|information_schema|mysql|sys)` \\. ")
	// replicated matches what the applier executes as SQL with row-based replication.
	replicated = regexp.MustCompile(`(?i)^(ALTER|ANALYZE|COMMIT|CREATE|DROP|FLUSH|GRANT|OPTIMIZE|RENAME|REPAIR|REVOKE|ROLLBACK|SAVEPOINT|TRUNCATE|XA)\b`)
	temporary  = regexp.MustCompile(`(?i)^(CREATE|DROP) TEMPORARY `)
	selects    = regexp.MustCompile(`^SELECT `)
	// overhead matches statements that say nothing about a query. The applier executes BEGIN for every transaction.
	overhead = regexp.MustCompile(`(?i)^(BEGIN$|PREPARE |DEALLOCATE )`)
)

// isClientDigest reports whether a row of the digest table is the work of clients. The table does not name the account,
// so this relies on two facts. The operator's sessions have no default database and read only system schemas. And on a
// read-only server, only the applier changes the schema.
func isClientDigest(schema, text string, mode serverMode) bool {
	switch {
	case overhead.MatchString(text):
		return false
	case mode.readOnly && replicated.MatchString(text) && !temporary.MatchString(text):
		return false
	case schema == "":
		return text == "COMMIT" || qualifiedName.MatchString(text) && !systemName.MatchString(text)
	}
	return true
}

// preparedText returns the statement of a digest that MySQL 9 recorded for the execution of a prepared statement.
// Earlier series record only the SQL statement EXECUTE, whose text continues with a name.
func preparedText(text string) (statement string, ok bool) {
	statement, ok = strings.CutPrefix(text, "EXECUTE ")
	if !ok || strings.HasPrefix(statement, "`") {
		return text, false
	}
	return statement, true
}
