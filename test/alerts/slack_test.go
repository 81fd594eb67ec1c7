// SPDX-License-Identifier: Apache-2.0

package alerts

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/keelson-dev/mysql-operator/test/prometheus"
)

// slackExample returns the Alertmanager configuration of the manual.
func slackExample(t *testing.T) []byte {
	t.Helper()
	_, section, _ := strings.Cut(read(t, "docs/monitoring.md"), "### Send alerts to Slack")
	_, block, found := strings.Cut(section, "```yaml\n")
	if !found {
		t.Fatal("docs/monitoring.md has no example for Slack")
	}
	block, _, _ = strings.Cut(block, "```")
	return []byte(block)
}

func tempFile(t *testing.T, content []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(path, content, 0o600))
	return path
}

func amtool(t *testing.T, args ...string) string {
	t.Helper()
	program, err := prometheus.Program(t.Context(), "amtool")
	must(t, err)
	out, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("amtool %q: %v\n%s", args, err, out)
	}
	return string(out)
}

func TestSlackExampleRoutesEveryAlert(t *testing.T) {
	config := tempFile(t, slackExample(t))
	amtool(t, "check-config", config)
	route := func(receiver, alert, severity string) {
		amtool(t, "config", "routes", "test", "--config.file="+config, "--verify.receivers="+receiver, "alertname="+alert, "severity="+severity)
	}
	for _, r := range rules(t) {
		route("mysql-slack", r.Alert, r.Labels["severity"])
	}
	route("default", "KubePodCrashLooping", "critical")
}

// Alertmanager parses these templates only when it sends a message, so check-config does not find their errors.
func TestSlackExampleNamesClusterAndRunbook(t *testing.T) {
	var config struct {
		Receivers []struct {
			Slack []struct{ Title, Text string } `json:"slack_configs"`
		}
	}
	must(t, yaml.Unmarshal(slackExample(t), &config))
	slack, r := config.Receivers[1].Slack[0], rules(t)[0]
	r.Labels["alertname"] = r.Alert
	data, err := json.Marshal(object{"status": "firing", "commonLabels": r.Labels, "alerts": []object{{"annotations": r.Annotations}}})
	must(t, err)
	got := amtool(t, "template", "render", "--template.glob="+tempFile(t, nil), "--template.data="+tempFile(t, data),
		"--template.text="+slack.Title+"\n"+slack.Text)
	for _, want := range []string{"[firing] " + r.Alert + " shop/db", r.Annotations["summary"], "<" + r.Annotations["runbook_url"] + "|"} {
		if !strings.Contains(got, want) {
			t.Errorf("the message lacks %q:\n%s", want, got)
		}
	}
}
