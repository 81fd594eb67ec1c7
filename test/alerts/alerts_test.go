// SPDX-License-Identifier: Apache-2.0

package alerts

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// scenario is the input of one alert and the expected result.
type scenario struct {
	name string
	// at is the time of the check.
	at     string
	series []string
	// fires is nil if the alert must be silent.
	fires *firing
}

// firing describes an expected alert.
type firing struct {
	// labels are those that come from the expression, as name=value separated by spaces.
	labels string
	// value is how the annotations show $value.
	value string
}

func series(lines ...string) []string { return lines }

func TestAlertsFireWhenTheyShould(t *testing.T) {
	all, scenarios := rules(t), map[string][]scenario{}
	for _, more := range []map[string][]scenario{availability(), capacity(), catchUp(), operation(), autopilot(), backups(), imports(), sites(), verification(), router()} {
		maps.Copy(scenarios, more)
	}
	for _, r := range all {
		if scenarios[r.Alert] == nil {
			t.Errorf("%s has no scenarios", r.Alert)
		}
	}
	for name, list := range scenarios {
		t.Run(name, func(t *testing.T) {
			own := slices.DeleteFunc(slices.Clone(all), func(r rule) bool { return r.Alert != name })
			if len(own) == 0 {
				t.Fatal("there is no such alert")
			}
			var groups []object
			seen := map[bool]bool{}
			for _, s := range list {
				group, want := testGroup(s.name, s.series), []object{}
				if s.fires != nil {
					want = append(want, expected(t, own, *s.fires))
				}
				group["alert_rule_test"] = []object{{"alertname": name, "eval_time": s.at, "exp_alerts": want}}
				groups, seen[s.fires != nil] = append(groups, group), true
			}
			if len(seen) != 2 {
				t.Error("the scenarios must show the alert both silent and firing")
			}
			promtool(t, own, groups...)
		})
	}
}

var template = regexp.MustCompile(`\{\{ \$(?:labels\.(\w+)|value[^}]*) \}\}`)

// expected returns an alert as promtool expects it. It fails if an annotation uses a label that the alert lacks.
func expected(t *testing.T, own []rule, f firing) object {
	t.Helper()
	labels := map[string]string{}
	for pair := range strings.FieldsSeq(f.labels) {
		name, value, _ := strings.Cut(pair, "=")
		labels[name] = value
	}
	r := own[0]
	if labels["schedule"] != "" {
		r = own[1] // a backup alert exists once for the cluster and once for all schedules
	}
	annotations := map[string]string{}
	for key, text := range r.Annotations {
		annotations[key] = template.ReplaceAllStringFunc(text, func(match string) string {
			value := f.value
			if label := template.FindStringSubmatch(match)[1]; label != "" {
				value = labels[label]
			}
			if value == "" {
				t.Errorf("%s of %s has no value for %s", key, r.Alert, match)
			}
			return value
		})
	}
	maps.Copy(labels, r.Labels)
	return object{"exp_labels": labels, "exp_annotations": annotations}
}

// The rules of shop/db see a healthy cluster, a read replica that is still being cloned, and a broken cluster with the
// same name in another namespace.
func TestNoAlertIsPendingOnAHealthyCluster(t *testing.T) {
	const other = `OPERATOR,exported_namespace="test",cluster="db"`
	lines := series(
		"mysql_instance_open{POD0} 1x90", "mysql_instance_open{POD1} 0x90", "mysql_instance_open{POD2} 0x90",
		"mysql_instance_ready{READER} 0x90", "mysql_instance_watched{READER} 0x90",
		"mysql_instance_disk_size_bytes{READER} 1000x90", "mysql_instance_disk_free_bytes{READER} 1000-8x90",
		"mysql_instance_watched{OTHER} 0x90", "mysql_instance_replication_lag_seconds{OTHER} 900x90",
		"mysql_operator_cluster_reconcile_failing{CLUSTER} 0x90", "mysql_operator_cluster_reconcile_failing{"+other+"} 1x90",
		"mysql_operator_cluster_certificate_expiry_timestamp_seconds{"+other+"} 1x90",
		"mysql_operator_version_changes_total{"+other+"} 0+1x90",
		`mysql_operator_backup_condition{`+other+`,condition="BackedUp",status="False",reason="BackupFailed"} 1x90`,
	)
	for _, pod := range []string{"POD0", "POD1", "POD2"} {
		lines = append(lines, "mysql_instance_ready{"+pod+"} 1x90", "mysql_instance_watched{"+pod+"} 1x90")
	}
	group := testGroup("healthy", lines)
	group["promql_expr_test"] = []object{{"expr": "count_over_time(ALERTS[2h])", "eval_time": "90m", "exp_samples": []object{}}}
	promtool(t, rules(t), group)
}
