// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rehearsal"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// printReport returns an error unless the rehearsal has completed without a finding.
func printReport(s cli.Session, status mysqlv1.RehearsalStatus) error {
	if status.Report == nil {
		return errors.New("the rehearsal failed: " + cli.TerminalText(status.Message))
	}
	s.Print(cli.Columns(reportRows(status)))
	if n := status.Report.FindingCount; n > 0 {
		return fmt.Errorf("MySQL %s breaks, changes or slows down %s; the upgrade would wait until you accept that",
			status.ToVersion, cli.CountOf(n, "statement"))
	}
	return nil
}

// StatusRows returns the lines of the status command about a rehearsal whose upgrade has not happened.
func StatusRows(c *mysqlv1.MySQLCluster) [][]string {
	s, data := c.Status.Rehearsal, c.Status.MySQL
	switch {
	case s == nil || data == nil || s.FromVersion != data.Version:
		return nil
	case s.Active():
		return [][]string{{"Rehearsal:", versions(*s) + ", " + cli.TerminalText(cmp.Or(s.Message, rehearsal.Starting))}}
	case s.Report == nil:
		return [][]string{{"Rehearsal:", versions(*s) + " failed at " + cli.Timestamp(&s.CompletionTime) + ": " + cli.TerminalText(s.Message)}}
	}
	return reportRows(*s)
}

func versions(s mysqlv1.RehearsalStatus) string {
	return "MySQL " + s.FromVersion + " to " + s.ToVersion
}

func reportRows(s mysqlv1.RehearsalStatus) [][]string {
	r := s.Report
	rows := [][]string{
		{"Rehearsal:", fmt.Sprintf("%s at %s, %s", versions(s), cli.Timestamp(&s.CompletionTime), cli.CountOf(r.FindingCount, "finding"))},
		{"Data upgrade:", cli.HumanDuration(time.Duration(r.UpgradeSeconds) * time.Second)},
		{"Covered:", coverage(r.Coverage)},
	}
	for _, f := range r.Findings {
		where := cli.JoinPresent(" in ", "digest "+f.Digest, f.Database)
		rows = append(rows, []string{f.Kind + ":", cli.TerminalText(f.Statement)}, []string{"  Effect:", cli.TerminalText(f.Detail + "; " + where)})
	}
	if more := r.FindingCount - int64(len(r.Findings)); more > 0 {
		rows = append(rows, []string{"Not listed:", cli.CountOf(more, "finding")})
	}
	return rows
}

func coverage(c mysqlv1.RehearsalCoverage) string {
	if c.Executions == 0 {
		return "nothing, because the instances have recorded no statement of a client since they started"
	}
	percent := func(executions int64) int64 { return 100 * executions / c.Executions }
	text := fmt.Sprintf("%d%% of the executions, %d of %s; results compared for %d",
		percent(c.RehearsedExecutions), c.RehearsedStatements, cli.CountOf(c.Statements, "statement"), c.ComparedStatements)
	if share := percent(c.UnsampledExecutions); share > 0 {
		text += fmt.Sprintf("; %d%% have no sample, as with server-side prepared statements", share)
	}
	return text
}
