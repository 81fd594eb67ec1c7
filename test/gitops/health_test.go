// SPDX-License-Identifier: Apache-2.0

package gitops

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fluxcd/cli-utils/pkg/kstatus/status"
	"github.com/fluxcd/pkg/apis/kustomize"
	"github.com/fluxcd/pkg/runtime/cel"
	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

var update = flag.Bool("update", false, "rewrite the table in docs/gitops.md")

const (
	page     = "../../docs/gitops.md"
	statuses = "../../internal/controller/mysqlcluster/status/testdata/health"
	begin    = "<!-- begin: drawn by test/gitops; make generate rewrites it -->"
	end      = "<!-- end: drawn by test/gitops -->"
)

// verdict is the health that each tool reports for one status.
type verdict struct {
	Argo     string
	Flux     string // with nothing configured; helm --wait says the same
	FluxExpr string // with the expressions of the page
}

func TestHealthChecksMatchManual(t *testing.T) {
	want := map[string]verdict{
		"just created":                {"Progressing", "InProgress", "InProgress"},
		"spec was just changed":       {"Progressing", "InProgress", "InProgress"},
		"waiting for instances":       {"Progressing", "InProgress", "InProgress"},
		"first data is made":          {"Progressing", "InProgress", "InProgress"},
		"ready":                       {"Healthy", "Current", "Current"},
		"single instance":             {"Healthy", "Current", "Current"},
		"setting waits for a restart": {"Healthy", "Current", "Current"},
		"change is rolling out":       {"Progressing", "Current", "Current"},
		"change was rolled back":      {"Degraded", "Current", "Failed"},
		"instance is being added":     {"Progressing", "Current", "InProgress"},
		"volumes grow":                {"Progressing", "Current", "Current"},
		"volumes cannot grow":         {"Degraded", "Current", "Failed"},
		"failover":                    {"Progressing", "InProgress", "InProgress"},
		"replica is down":             {"Degraded", "InProgress", "InProgress"},
		"no node has room":            {"Progressing", "InProgress", "InProgress"},
		"image cannot be pulled":      {"Degraded", "InProgress", "Failed"},
		"paused":                      {"Suspended", "Current", "Current"},
	}
	script, expressions := checks(t)
	evaluator, err := cel.NewStatusEvaluator(&expressions)
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]verdict{}
	for name, cluster := range clusters(t) {
		argo, err := argoHealth(t.Context(), script, cluster)
		if err != nil {
			t.Fatalf("%s: run the Lua script: %v", name, err)
		}
		if argo.Message == "" {
			t.Errorf("%s: Argo CD shows no message", name)
		}
		generic, err := status.Compute(cluster)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		configured, err := evaluator.Evaluate(t.Context(), cluster)
		if err != nil {
			t.Fatalf("%s: evaluate the expressions: %v", name, err)
		}
		got[name] = verdict{argo.Status, string(generic.Status), string(configured.Status)}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("verdicts mismatch (-want +got):\n%s", diff)
	}
	compareTable(t, table(got))
}

// clusters returns the controller's golden status for each situation, and two clusters whose spec it has not observed.
func clusters(t *testing.T) map[string]*unstructured.Unstructured {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(statuses, "*.golden.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("found no statuses in %s: %v", statuses, err)
	}
	all := map[string]*unstructured.Unstructured{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		name := strings.ReplaceAll(strings.TrimSuffix(filepath.Base(file), ".golden.yaml"), "-", " ")
		all[name] = object(t, text)
	}
	changed := all["ready"].DeepCopy()
	changed.SetGeneration(changed.GetGeneration() + 1)
	all["spec was just changed"] = changed
	all["just created"] = created(t)
	return all
}

// created returns a cluster that no operator has observed. Its status is the default from the CRD.
func created(t *testing.T) *unstructured.Unstructured {
	t.Helper()
	filled, _ := v1Schema(t).Properties["status"].Default.(map[string]any)
	// YAML reads a number as float64; a client of the API server gives an integer.
	observed, ok := filled["observedGeneration"].(float64)
	if !ok {
		t.Fatal("the CRD has no default for status.observedGeneration, so tools would report a new cluster as ready")
	}
	cluster := &unstructured.Unstructured{Object: map[string]any{
		"metadata": map[string]any{"name": "c", "generation": int64(1)},
		"status":   map[string]any{"observedGeneration": int64(observed)},
	}}
	cluster.SetAPIVersion("mysql.keelson.dev/v1")
	cluster.SetKind("MySQLCluster")
	return cluster
}

func object(t *testing.T, text []byte) *unstructured.Unstructured {
	t.Helper()
	json, err := yaml.YAMLToJSON(text)
	if err != nil {
		t.Fatal(err)
	}
	u := &unstructured.Unstructured{}
	if err := u.UnmarshalJSON(json); err != nil {
		t.Fatal(err)
	}
	return u
}

// checks reads the script and the expressions from the page, so that users copy what was tested.
func checks(t *testing.T) (script string, expressions kustomize.HealthCheckExpressions) {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	for _, fence := range strings.Split(string(text), "```yaml\n")[1:] {
		manifest, _, _ := strings.Cut(fence, "```")
		var m struct {
			Data map[string]string `json:"data"`
			Spec struct {
				HealthCheckExprs []kustomize.CustomHealthCheck `json:"healthCheckExprs"`
			} `json:"spec"`
		}
		if err := yaml.Unmarshal([]byte(manifest), &m); err != nil {
			t.Fatalf("read a manifest of %s: %v", page, err)
		}
		if found := m.Data["resource.customizations.health.mysql.keelson.dev_MySQLCluster"]; found != "" {
			script = found
		}
		for _, check := range m.Spec.HealthCheckExprs {
			expressions = check.HealthCheckExpressions
		}
	}
	if script == "" || expressions.Current == "" {
		t.Fatalf("%s lacks the script for Argo CD or the expressions for Flux", page)
	}
	return script, expressions
}

func table(verdicts map[string]verdict) string {
	var out strings.Builder
	out.WriteString("\n| Situation | Argo CD | Flux, `helm --wait` | Flux with the expressions |\n|---|---|---|---|\n")
	for _, name := range slices.Sorted(maps.Keys(verdicts)) {
		v := verdicts[name]
		fmt.Fprintf(&out, "| %s | %s | %s | %s |\n", name, v.Argo, v.Flux, v.FluxExpr)
	}
	return out.String() + "\n"
}

func compareTable(t *testing.T, want string) {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, begun := strings.Cut(string(text), begin+"\n")
	have, after, ended := strings.Cut(rest, end)
	if !begun || !ended {
		t.Fatalf("%s lacks the lines %q and %q", page, begin, end)
	}
	if have == want {
		return
	}
	if !*update {
		t.Fatalf("the table in %s is out of date; run make generate (-want +got):\n%s", page, cmp.Diff(want, have))
	}
	if err := os.WriteFile(page, []byte(before+begin+"\n"+want+end+after), 0o644); err != nil {
		t.Fatal(err)
	}
}
