// SPDX-License-Identifier: Apache-2.0

package alerts

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestEveryAlertIsDocumented(t *testing.T) {
	overview, troubleshooting := read(t, "docs/reference/alerts.md"), read(t, "docs/troubleshooting.md")
	for _, r := range rules(t) {
		if r.Annotations["summary"] == "" || r.Annotations["description"] == "" {
			t.Errorf("%s needs a summary and a description", r.Alert)
		}
		if row := "| `" + r.Alert + "` | " + r.Labels["severity"] + " |"; !strings.Contains(overview, row) {
			t.Errorf("docs/reference/alerts.md has no row %q", row)
		}
		if url := r.Annotations["runbook_url"]; !strings.HasSuffix(url, "docs/troubleshooting.md#"+strings.ToLower(r.Alert)) {
			t.Errorf("%s links to %q, want its own section", r.Alert, url)
		}
		if !strings.Contains(troubleshooting, "\n### "+r.Alert+"\n") {
			t.Errorf("docs/troubleshooting.md has no section %s", r.Alert)
		}
	}
}

func TestAlertsOfRelease020KeepTheirNames(t *testing.T) {
	all := rules(t)
	for _, name := range []string{
		"MySQLClusterNotWritable", "MySQLWritesHang", "MySQLInstancesMissing", "MySQLOperatorMissing", "MySQLVolumeFillsUp",
		"MySQLDiskIsSlow", "MySQLServerKeepsEnding",
	} {
		if !slices.ContainsFunc(all, func(r rule) bool { return r.Alert == name }) {
			t.Errorf("there is no alert %s", name)
		}
	}
}

// An expression over a metric that does not exist never fires. The status variables are not listed one by one; the
// end-to-end test shows that those in use exist.
func TestMetricsExist(t *testing.T) {
	page := read(t, "docs/reference/metrics.md")
	var all []string
	for _, list := range queries() {
		all = append(all, list...)
	}
	for _, r := range rules(t) {
		all = append(all, r.Expr)
	}
	metric := regexp.MustCompile(`\b(mysql_(?:instance|operator|workload|query|router)_\w+?)(?:_bucket|_count)?\b`)
	for _, match := range metric.FindAllStringSubmatch(strings.Join(all, "\n"), -1) {
		if !strings.Contains(page, "`"+match[1]+"`") {
			t.Errorf("docs/reference/metrics.md has no %s", match[1])
		}
	}
}
