// SPDX-License-Identifier: Apache-2.0

package alerts

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/promql/promqltest"
	"go.yaml.in/yaml/v3"
)

// rule is an alert as the operator writes it into a PrometheusRule.
type rule struct {
	Alert, Expr         string
	Labels, Annotations map[string]string
}

// rules returns the alerts in the golden file of internal/resources and in config/prometheus, by name.
func rules(t *testing.T) map[string]rule {
	t.Helper()
	text, err := os.ReadFile("../../internal/resources/testdata/minimal.golden.yaml")
	if err != nil {
		t.Fatal(err)
	}
	backups, err := os.ReadFile("../../config/prometheus/backup-alerts.yaml")
	if err != nil {
		t.Fatal(err)
	}
	text = slices.Concat(text, []byte("\n---\n"), backups)
	out := map[string]rule{}
	for decoder := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var object struct {
			Kind string
			Spec struct{ Groups []struct{ Rules []rule } }
		}
		if err := decoder.Decode(&object); errors.Is(err, io.EOF) {
			break
		} else if err != nil && object.Kind == "PrometheusRule" {
			t.Fatal(err)
		}
		for _, group := range object.Spec.Groups {
			for _, r := range group.Rules {
				out[r.Alert] = r
			}
		}
	}
	if len(out) == 0 {
		t.Fatal("there are no alerts")
	}
	return out
}

// TestAlertsFireWhenTheyShould evaluates each alert over ten minutes of samples. JOB stands for the labels that select
// the cluster.
func TestAlertsFireWhenTheyShould(t *testing.T) {
	open := "mysql_instance_open{JOB,pod=\"0\"} 1x20\nmysql_instance_open{JOB,pod=\"1\"} 0x20\n"
	commits := func(waiting, executed string) string {
		return "mysql_instance_semisync_waiting_commits{JOB,pod=\"0\"} " + waiting + "\nmysql_instance_gtid_executed_transactions{JOB,pod=\"0\"} " + executed + "\n"
	}
	disk := func(free string) string {
		return "mysql_instance_disk_size_bytes{JOB,pod=\"0\"} 100x20\nmysql_instance_disk_free_bytes{JOB,pod=\"0\"} " + free + "\n"
	}
	ready := func(last string) string {
		return "mysql_instance_ready{JOB,pod=\"0\"} 1x20\nmysql_instance_ready{JOB,pod=\"1\"} 1x20\nmysql_instance_ready{JOB,pod=\"2\"} " + last + "\n"
	}
	// The counter restarts at zero when the manager is killed together with mysqld.
	exits := func(exited, started string) string {
		return "mysql_instance_mysqld_ends_total{JOB} " + exited + "\nprocess_start_time_seconds{JOB} " + started + "\n"
	}
	backup := func(condition, status, reason string) string {
		return `mysql_operator_backup_condition{namespace="operator",exported_namespace="a",cluster="b",condition="` +
			condition + `",status="` + status + `",reason="` + reason + `"} 1x20`
	}
	all := rules(t)
	tried := map[string]int{}
	for _, scenario := range []struct {
		name, alert, metrics string
		fires                bool
	}{
		{"a primary is open", "MySQLClusterNotWritable", open, false},
		{"no primary is open", "MySQLClusterNotWritable", strings.ReplaceAll(open, " 1x20", " 0x20"), true},
		{"a replica hangs", "MySQLClusterNotWritable", open + `mysql_instance_hung{JOB,pod="1"} 1x20`, false},
		{"the open primary hangs", "MySQLClusterNotWritable", open + `mysql_instance_hung{JOB,pod="0"} 1x20`, true},
		{"no needed binlog was purged", "MySQLNeededBinlogsPurged", "mysql_instance_needed_binlogs_purged_total{JOB} 0x20", false},
		{"a needed binlog was purged", "MySQLNeededBinlogsPurged", "mysql_instance_needed_binlogs_purged_total{JOB} 0x10 1x10", true},
		{"all events have a known state", "MySQLEventsNotRunning", "mysql_instance_unrecorded_events{JOB} 0x20", false},
		{"an event has no known state", "MySQLEventsNotRunning", "mysql_instance_unrecorded_events{JOB} 1x20", true},
		{"every pod is gone", "MySQLClusterNotWritable", strings.ReplaceAll(open, "JOB", `job="other/cluster"`), true},
		{"commits wait for a moment each", "MySQLWritesHang", commits("3x20", "0+50x20"), false},
		{"nothing is written", "MySQLWritesHang", commits("0x20", "700x20"), false},
		{"commits wait and none completes", "MySQLWritesHang", commits("3x20", "700x20"), true},
		{"all are ready", "MySQLInstancesMissing", ready("1x20"), false},
		{"one instance is not ready", "MySQLInstancesMissing", ready("0x20"), true},
		{"an operator is connected", "MySQLOperatorMissing", "mysql_instance_watched{JOB} 1x20", false},
		{"no operator is connected", "MySQLOperatorMissing", "mysql_instance_watched{JOB} 0x20", true},
		{"half of a volume is free", "MySQLVolumeFillsUp", disk("50x20"), false},
		{"a tenth of a volume is free", "MySQLVolumeFillsUp", disk("10x20"), true},
		{"a disk was slow once", "MySQLDiskIsSlow", "mysql_instance_disk_write_seconds{JOB} 0.01x15 60 0.01x4", false},
		{"a disk is slow", "MySQLDiskIsSlow", "mysql_instance_disk_write_seconds{JOB} 0.5x20", true},
		{"mysqld exited once", "MySQLServerKeepsEnding", exits("0x10 1x10", "7x20"), false},
		{"mysqld exits every minute", "MySQLServerKeepsEnding", exits("0+0.5x20", "7x20"), true},
		{"the whole container was killed once", "MySQLServerKeepsEnding", exits("0x20", "7x10 300x10"), false},
		{"the whole container is killed every two minutes", "MySQLServerKeepsEnding", exits("0x20", "7x4 120x4 240x4 360x4 480x4"), true},
		{"a backup completed", "MySQLBackupFailed", backup("BackedUp", "True", "BackupCompleted"), false},
		{"a schedule is suspended", "MySQLBackupFailed", backup("Scheduled", "False", "Suspended"), false},
		{"a backup failed", "MySQLBackupFailed", backup("BackedUp", "False", "BackupFailed"), true},
		{"a schedule lacks a Secret", "MySQLBackupFailed", backup("Scheduled", "False", "SecretMissing"), true},
		{"the first backup is running", "MySQLBackupOverdue", backup("BackedUp", "False", "NoBackupYet"), false},
		{"a backup is overdue", "MySQLBackupOverdue", backup("BackedUp", "False", "BackupOverdue"), true},
		{"instances serve backups", "MySQLBackupRestartRequired", backup("BackedUp", "True", "BackupCompleted"), false},
		{"instances are too old", "MySQLBackupRestartRequired", backup("BackedUp", "False", "RestartRequired"), true},
		{"no drill has run", "MySQLRestoreDrillFailed", backup("BackupVerified", "Unknown", "NoDrillYet"), false},
		{"a drill failed", "MySQLRestoreDrillFailed", backup("BackupVerified", "False", "DrillFailed"), true},
		{"the archive is current", "MySQLBinlogArchiveLagging", backup("BinlogsArchived", "True", "Archiving"), false},
		{"the archive lags", "MySQLBinlogArchiveLagging", backup("BinlogsArchived", "False", "ArchiveLagging"), true},
		{"the archiver is down", "MySQLBinlogArchiveLagging", backup("BinlogsArchived", "Unknown", "ArchiverUnavailable"), true},
		{"the archive only lags", "MySQLBinlogArchiveGap", backup("BinlogsArchived", "False", "ArchiveLagging"), false},
		{"the archive has a gap", "MySQLBinlogArchiveGap", backup("BinlogsArchived", "False", "ArchiveGap"), true},
	} {
		t.Run(scenario.name, func(t *testing.T) {
			r, known := all[scenario.alert]
			if !known {
				t.Fatalf("there is no alert %s", scenario.alert)
			}
			job := regexp.MustCompile(`job="[^"]+"`).FindString(r.Expr)
			script := "load 30s\n"
			for line := range strings.Lines(strings.ReplaceAll(scenario.metrics, "JOB", job)) {
				script += "  " + strings.TrimSpace(line) + "\n"
			}
			script += "\neval instant at 10m count(" + oneLine(r.Expr) + ")\n"
			if scenario.fires {
				script += "  {} 1\n"
			}
			promqltest.RunTest(t, script, promqltest.NewTestEngine(t, false, 5*time.Minute, promqltest.DefaultMaxSamplesPerQuery))
		})
		tried[scenario.alert]++
	}
	for name := range all {
		if tried[name] < 2 {
			t.Errorf("alert %s was not seen both silent and firing", name)
		}
	}
}

func TestMissingFirstBackupAlertsInTheClusterNamespace(t *testing.T) {
	script := "load 1m\n" + `  mysql_operator_backup_condition{namespace="operator",exported_namespace="a",cluster="b",` +
		`condition="BackedUp",status="False",reason="NoBackupYet"} 1x420` +
		"\n\neval instant at 7h " + oneLine(rules(t)["MySQLBackupOverdue"].Expr) + "\n" + `  {namespace="a",cluster="b"} 1` + "\n"
	promqltest.RunTest(t, script, promqltest.NewTestEngine(t, false, 5*time.Minute, promqltest.DefaultMaxSamplesPerQuery))
}

func oneLine(expression string) string { return strings.ReplaceAll(expression, "\n", " ") }

// A replica that is an hour behind and applies twice as fast as the primary writes needs an hour. A replica that is
// falling behind or has caught up has no estimate.
func TestDashboardEstimatesCatchUpTime(t *testing.T) {
	all := dashboard(t)
	at := slices.IndexFunc(all, func(expression string) bool { return strings.Contains(expression, "deriv") })
	if at < 0 {
		t.Fatal("the dashboard has no catch-up estimate")
	}
	const lag = "\n  mysql_instance_replication_lag_seconds"
	script := "load 30s" + lag + `{job="a/b",pod="0"} 4200-30x20` + lag + `{job="a/b",pod="1"} 60+30x20` + lag + `{job="a/b",pod="2"} 0x20` +
		"\n\neval instant at 10m " + all[at] + "\n" + `  {job="a/b",pod="0"} 3600` + "\n"
	promqltest.RunTest(t, script, promqltest.NewTestEngine(t, false, 5*time.Minute, promqltest.DefaultMaxSamplesPerQuery))
}

// An expression over a metric that does not exist never fires.
func TestMetricsExist(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/metrics.md")
	if err != nil {
		t.Fatal(err)
	}
	expressions := dashboard(t)
	for _, r := range rules(t) {
		expressions = append(expressions, r.Expr)
	}
	for _, text := range expressions {
		expression, err := parser.NewParser(parser.Options{}).ParseExpr(text)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		parser.Inspect(expression, func(node parser.Node, _ []parser.Node) error {
			if selector, ok := node.(*parser.VectorSelector); ok && !bytes.Contains(page, []byte("`"+selector.Name+"`")) {
				t.Errorf("%s: docs/reference/metrics.md has no %s", text, selector.Name)
			}
			return nil
		})
	}
}

// dashboard returns the expressions of the dashboard, its variables replaced.
func dashboard(t *testing.T) (out []string) {
	t.Helper()
	text, err := os.ReadFile("../../config/grafana/mysql-clusters.json")
	if err != nil {
		t.Fatal(err)
	}
	var parsed struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	if err := json.Unmarshal(text, &parsed); err != nil {
		t.Fatal(err)
	}
	for _, panel := range parsed.Panels {
		for _, target := range panel.Targets {
			out = append(out, strings.NewReplacer("$cluster", "a/b", "$__rate_interval", "5m").Replace(target.Expr))
		}
	}
	if len(out) == 0 {
		t.Fatal("the dashboard has no expressions")
	}
	return out
}

// Each runbook_url must point to a heading that exists.
func TestRunbooksExist(t *testing.T) {
	page, err := os.ReadFile("../../docs/troubleshooting.md")
	if err != nil {
		t.Fatal(err)
	}
	headings := map[string]bool{}
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.*)$`).FindAllSubmatch(page, -1) {
		anchor := regexp.MustCompile("[^a-z0-9 -]").ReplaceAllString(strings.ToLower(string(heading[1])), "")
		headings[strings.ReplaceAll(anchor, " ", "-")] = true
	}
	for name, r := range rules(t) {
		_, anchor, _ := strings.Cut(r.Annotations["runbook_url"], "docs/troubleshooting.md#")
		if !headings[anchor] {
			t.Errorf("%s links to %q, and docs/troubleshooting.md has no such heading", name, r.Annotations["runbook_url"])
		}
	}
}

func TestPageHasEveryAlert(t *testing.T) {
	page, err := os.ReadFile("../../docs/monitoring.md")
	if err != nil {
		t.Fatal(err)
	}
	for name, r := range rules(t) {
		if row := "| `" + name + "` | " + r.Labels["severity"] + " |"; !bytes.Contains(page, []byte(row)) {
			t.Errorf("docs/monitoring.md has no row %q", row)
		}
	}
}
