// SPDX-License-Identifier: Apache-2.0

package advice

import (
	"fmt"
	"slices"
	"strings"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals/schema"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// The unexported functions in this file take only reports that have a Schema.

func redundantIndexes(reports []signals.Report) (found []recommendation) {
	for _, r := range reports {
		for _, x := range r.Schema.Redundant {
			table := identifier.Quote(x.Schema, x.Table)
			found = append(found, recommendation{
				Job: mysqlv1.JobAdvice, Subject: identifier.Quote(x.Schema, x.Table, x.Name),
				Message: fmt.Sprintf("Index %s of %s is redundant, and slows down writes. Unless an index hint names it, make it "+
					"invisible, and drop it if no query becomes slower",
					identifier.Quote(x.Name), table),
				Evidence: fmt.Sprintf("Index %s sorts the rows in the same order", identifier.Quote(x.CoveredBy)),
				SQL:      fmt.Sprintf("ALTER TABLE %s ALTER INDEX %s INVISIBLE;", table, identifier.Quote(x.Name)),
			})
		}
	}
	return found
}

// unusedIndexes returns those that every instance reports, because an index may serve only the reads on one replica.
func unusedIndexes(reports []signals.Report) (found []recommendation) {
	for _, x := range reports[0].Schema.Unused {
		if slices.ContainsFunc(reports, func(r signals.Report) bool { return !slices.Contains(r.Schema.Unused, x) }) {
			continue
		}
		table := identifier.Quote(x.Schema, x.Table)
		found = append(found, recommendation{
			Job: mysqlv1.JobAdvice, Subject: identifier.Quote(x.Schema, x.Table, x.Name),
			Message: fmt.Sprintf("Index %s of %s is unused, and slows down writes. Make it invisible, and drop it if no query "+
				"becomes slower", identifier.Quote(x.Name), table),
			Evidence: "No instance has read it in 30 days of uptime",
			SQL:      fmt.Sprintf("ALTER TABLE %s ALTER INDEX %s INVISIBLE;", table, identifier.Quote(x.Name)),
		})
	}
	return found
}

func inexactObjects(reports []signals.Report) (found []recommendation) {
	for _, r := range reports {
		for _, column := range r.Schema.Zoned {
			name := identifier.Quote(column...)
			found = append(found, recommendation{
				Job: mysqlv1.JobAdvice, Subject: name,
				Message: "Generated column " + name + " can have other values on a replica, at a standby and after a restore if any client " +
					"writes with another time_zone than the default. Compute it from CAST(column AT TIME ZONE '+00:00' AS DATETIME), " +
					"or let the application write it",
				Evidence: "Its expression depends on the session's time zone, which MySQL does not log for every transaction",
			})
		}
		for _, routine := range r.Schema.Escaped {
			name := identifier.Quote(routine...)
			found = append(found, recommendation{
				Job: mysqlv1.JobAdvice, Subject: name,
				Message:  "The COMMENT of routine " + name + " can have extra backslashes on a replica. Give it one without line breaks and backslashes",
				Evidence: "MySQL logs the comment with escapes, although the routine has the mode NO_BACKSLASH_ESCAPES",
			})
		}
	}
	return found
}

// keylessTables suggests no SQL. Only the user knows which columns are unique, and adding an AUTO_INCREMENT column can
// number the rows differently on the replicas, which are then re-cloned.
func keylessTables(reports []signals.Report) (found []recommendation) {
	const (
		separate = 3 // other advice must still fit into the status
		remedy   = "replicas may scan the table for each UPDATE or DELETE. That can make them lag for minutes, and delays a failover. " +
			"Add a primary key on existing columns; if none are unique, see docs/troubleshooting.md#tables-without-a-primary-key"
	)
	var tables []signals.KeylessTable
	for _, r := range reports {
		tables = append(tables, r.Schema.Keyless...)
	}
	var others []string
	for i, t := range schema.LargestKeyless(tables) {
		name := identifier.Quote(t.Schema, t.Table)
		if i >= separate {
			others = append(others, name)
			continue
		}
		found = append(found, recommendation{
			Job: mysqlv1.JobAdvice, Subject: name, Message: "Table " + name + " has no primary key, so " + remedy,
			Evidence: fmt.Sprintf("It has about %d rows, and no unique key on NOT NULL columns", t.Rows),
		})
	}
	if len(others) == 0 {
		return found
	}
	slices.Sort(others) // a change of their estimated sizes must not cause a status write
	names := strings.Join(others, ", ")
	return append(found, recommendation{
		Job: mysqlv1.JobAdvice, Subject: fmt.Sprintf("%d more: %s", len(others), names),
		Message: "More tables have no primary key, so " + remedy, Evidence: names,
	})
}

func autoIncrements(reports []signals.Report) (found []recommendation) {
	for _, r := range reports {
		for _, c := range r.Schema.AutoIncrements {
			found = append(found, autoIncrement(c))
		}
	}
	return found
}

func autoIncrement(c signals.AutoIncrement) recommendation {
	table := identifier.Quote(c.Schema, c.Table)
	r := recommendation{
		Job: mysqlv1.JobAdvice, Subject: identifier.Quote(c.Schema, c.Table, c.Column),
		Message:  fmt.Sprintf("Column %s of %s is running out of AUTO_INCREMENT values, after which inserts fail. ", identifier.Quote(c.Column), table),
		Evidence: fmt.Sprintf("It has used %d%% of the range of %s", c.Percent, strings.ToUpper(c.Type)),
	}
	wider := "BIGINT"
	switch {
	case c.Type == "bigint unsigned":
		r.Message += "There is no larger integer type, so renumber the rows"
		return r
	case c.Type == "bigint", strings.HasSuffix(c.Type, "unsigned"):
		wider += " UNSIGNED"
	}
	r.Message += "Widen it and the columns that refer to it. The statement copies the table and blocks writes to it " +
		"meanwhile; add any COMMENT or INVISIBLE attribute that the column has"
	r.SQL = fmt.Sprintf("ALTER TABLE %s MODIFY %s %s NOT NULL AUTO_INCREMENT;", table, identifier.Quote(c.Column), wider)
	return r
}

// AutoIncrementUsed returns the largest share of its range that a reported column has used.
func AutoIncrementUsed(reports []signals.Report) (share float64) {
	for _, r := range reports {
		if r.Schema != nil && len(r.Schema.AutoIncrements) > 0 {
			share = max(share, float64(r.Schema.AutoIncrements[0].Percent)/100)
		}
	}
	return share
}
