// SPDX-License-Identifier: Apache-2.0

package alerts

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/test/prometheus"
)

// rule is an alert in a PrometheusRule.
type rule struct {
	Alert       string            `json:"alert"`
	Expr        string            `json:"expr"`
	For         string            `json:"for"`
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
}

// rules returns the alerts of the cluster shop/db and those in config/prometheus.
func rules(t *testing.T) []rule {
	t.Helper()
	cluster := &mysqlv1.MySQLCluster{Namespace: "shop", Name: "db"}
	cluster.Spec.Storage.MaxSize = new(resource.MustParse("1000"))
	cluster.Spec.Replication.MaxLag = &metav1.Duration{Duration: 2 * time.Minute}
	cluster.Spec.Failover.MaxCatchUpTime = &metav1.Duration{Duration: 5 * time.Second}
	ofCluster, err := json.Marshal(resources.PrometheusRule(resources.Input{Cluster: cluster}).Object)
	must(t, err)
	var all []rule
	for _, text := range []string{string(ofCluster), read(t, "config/prometheus/alerts.yaml")} {
		var object struct {
			Spec struct{ Groups []struct{ Rules []rule } }
		}
		must(t, yaml.Unmarshal([]byte(text), &object))
		all = append(all, object.Spec.Groups[0].Rules...)
	}
	return all
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// read returns a file of the repository.
func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", path))
	must(t, err)
	return string(text)
}

// object is a part of a promtool test file.
type object = map[string]any

// testGroup returns a promtool test with one sample per minute. Each line is a series, a space and its values. These
// words in a series stand for the labels that Prometheus gives it:
//
//	POD0, POD1, POD2  an instance of shop/db
//	READER            a read replica of shop/db
//	ROUTER            a router pod of shop/db
//	OTHER             an instance of another cluster
//	CLUSTER           the operator's series about shop/db
//	OPERATOR          any series of the operator
func testGroup(name string, lines []string) object {
	const operator = `namespace="system",job="operator"`
	labels := strings.NewReplacer(
		"POD0", `job="shop/db",pod="db-0"`, "POD1", `job="shop/db",pod="db-1"`, "POD2", `job="shop/db",pod="db-2"`,
		"READER", `job="shop/db",pod="db--read-0",mysql_keelson_dev_role="read-replica"`, "OTHER", `job="test/db",pod="db-0"`,
		"ROUTER", `job="shop/db.router",pod="db-router-a"`,
		"CLUSTER", operator+`,exported_namespace="shop",cluster="db"`, "OPERATOR", operator)
	input := make([]object, 0, len(lines))
	for _, line := range lines {
		series, values, _ := strings.Cut(line, " ")
		input = append(input, object{"series": labels.Replace(series), "values": values})
	}
	return object{"name": name, "interval": "1m", "input_series": input}
}

// promtool runs `promtool test rules`.
func promtool(t *testing.T, all []rule, groups ...object) {
	t.Helper()
	program, err := prometheus.Program(t.Context(), "promtool")
	must(t, err)
	dir := t.TempDir()
	for name, content := range map[string]object{
		"rules.yaml": {"groups": []object{{"name": "mysql", "rules": slices.Concat([]rule{}, all)}}},
		"test.yaml":  {"rule_files": []string{"rules.yaml"}, "evaluation_interval": "1m", "tests": groups},
	} {
		text, err := yaml.Marshal(content)
		must(t, err)
		must(t, os.WriteFile(filepath.Join(dir, name), text, 0o600))
	}
	if out, err := exec.CommandContext(t.Context(), program, "test", "rules", filepath.Join(dir, "test.yaml")).CombinedOutput(); err != nil {
		t.Errorf("promtool: %v\n%s", err, out)
	}
}
