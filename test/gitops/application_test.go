// SPDX-License-Identifier: Apache-2.0

package gitops

import (
	"os"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// application holds the fields of an Argo CD Application that the page uses.
type application struct {
	APIVersion, Kind string
	Metadata         struct{ Name, Namespace string }
	Spec             struct {
		Project string
		Source  struct {
			RepoURL, Chart, Path, TargetRevision string
			Helm                                 struct{ ValuesObject map[string]any }
		}
		Destination struct{ Server, Namespace string }
		SyncPolicy  struct {
			Automated   struct{ Prune, SelfHeal bool }
			SyncOptions []string
		}
	}
}

func applications(t *testing.T) map[string]application {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]application{}
	for _, fence := range strings.Split(string(text), "```yaml\n")[1:] {
		block, _, _ := strings.Cut(fence, "```")
		for manifest := range strings.SplitSeq(block, "\n---\n") {
			if !strings.HasPrefix(manifest, "apiVersion: argoproj.io/v1alpha1\nkind: Application\n") {
				continue
			}
			var a application
			if err := yaml.UnmarshalStrict([]byte(manifest), &a); err != nil {
				t.Fatalf("read an Application of %s: %v", page, err)
			}
			all[a.Metadata.Name] = a
		}
	}
	return all
}

func chartFile(t *testing.T, name string) map[string]any {
	t.Helper()
	text, err := os.ReadFile("../../charts/mysql-operator/" + name)
	if err != nil {
		t.Fatal(err)
	}
	var content map[string]any
	if err := yaml.Unmarshal(text, &content); err != nil {
		t.Fatal(err)
	}
	return content
}

// Helm ignores a value that the chart does not have, so the Application would install the default image.
func TestOperatorApplicationMatchesChart(t *testing.T) {
	source := applications(t)["mysql-operator"].Spec.Source
	if name := chartFile(t, "Chart.yaml")["name"]; source.Chart != name || len(source.Helm.ValuesObject) == 0 {
		t.Fatalf("the Application has the source %+v, want the chart %s with values", source, name)
	}
	var compare func(path string, set, known map[string]any)
	compare = func(path string, set, known map[string]any) {
		for key, value := range set {
			if _, exists := known[key]; !exists {
				t.Errorf("the Application sets %s%s, which the chart does not have", path, key)
			}
			children, _ := value.(map[string]any)
			knownChildren, _ := known[key].(map[string]any)
			compare(path+key+".", children, knownChildren)
		}
	}
	compare("", source.Helm.ValuesObject, chartFile(t, "values.yaml"))
}

// Pruning would stop a database, and self-healing after `kubectl scale` would delete PVCs.
func TestDatabaseApplicationNeitherPrunesNorSelfHeals(t *testing.T) {
	a, found := applications(t)["databases"]
	if automated := a.Spec.SyncPolicy.Automated; !found || automated.Prune || automated.SelfHeal {
		t.Errorf("the Application databases is %+v, want one without prune and selfHeal", a)
	}
}
