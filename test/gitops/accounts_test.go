// SPDX-License-Identifier: Apache-2.0

package gitops

import (
	"os"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// furtherScripts returns the health checks of the kinds other than MySQLCluster.
func furtherScripts(t *testing.T) map[string]string {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(text), "```yaml\ndata:\n")
	keys, _, _ := strings.Cut(rest, "```")
	var scripts map[string]string
	if err := yaml.Unmarshal([]byte(keys), &scripts); err != nil {
		t.Fatal(err)
	}
	return scripts
}

func TestArgoHealthOfTableRestores(t *testing.T) {
	script := furtherScripts(t)["resource.customizations.health.mysql.keelson.dev_MySQLTableRestore"]
	const conditions = `, conditions: [{type: Complete, message: text}]}`
	for status, want := range map[string]string{
		`{}`: "Progressing", `{phase: Running` + conditions: "Progressing",
		`{phase: Completed` + conditions: "Healthy", `{phase: Failed` + conditions: "Degraded",
	} {
		manifest := "{apiVersion: mysql.keelson.dev/v1, kind: MySQLTableRestore, status: " + status + "}"
		if got, err := argoHealth(t.Context(), script, object(t, []byte(manifest))); err != nil || got.Status != want {
			t.Errorf("%s: got %v, %v, want %s", manifest, got, err, want)
		}
	}
}

func TestArgoHealthOfUsersAndDatabases(t *testing.T) {
	scripts := furtherScripts(t)
	for _, kind := range []string{"MySQLDatabase", "MySQLUser"} {
		for status, want := range map[string]string{
			`{}`: "Progressing",
			`{observedGeneration: 1, conditions: [{type: Ready, status: "True", reason: Applied}]}`:            "Progressing",
			`{observedGeneration: 2, conditions: [{type: Ready, status: "True", reason: Applied}]}`:            "Healthy",
			`{observedGeneration: 2, conditions: [{type: Ready, status: "False", reason: WaitingForCluster}]}`: "Progressing",
			`{observedGeneration: 2, conditions: [{type: Ready, status: "False", reason: StatementFailed}]}`:   "Degraded",
		} {
			manifest := "{apiVersion: mysql.keelson.dev/v1, kind: " + kind + ", metadata: {generation: 2}, status: " + status + "}"
			got, err := argoHealth(t.Context(), scripts["resource.customizations.health.mysql.keelson.dev_"+kind], object(t, []byte(manifest)))
			if err != nil || got.Status != want {
				t.Errorf("%s: got %v, %v, want %s", manifest, got, err, want)
			}
		}
	}
}
