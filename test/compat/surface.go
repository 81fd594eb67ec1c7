// SPDX-License-Identifier: Apache-2.0

package compat

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const chartDir = "charts/mysql-operator"

// Surface returns the sorted facts of a checkout. The plugin's commands and the names of objects come from the code
// that this package was compiled with. The flags of the manager are not included; see ManagerFlags.
func Surface(tree fs.FS) ([]string, error) {
	facts := slices.Concat(pluginFacts(), objectNames())
	for _, read := range []func(fs.FS) ([]string, error){
		crdFacts, conditionFacts, namingFacts, metricFacts, eventFacts, alertFacts, environmentFacts, helmValues,
		helmReferences, kustomizations,
	} {
		found, err := read(tree)
		if err != nil {
			return nil, err
		}
		facts = append(facts, found...)
	}
	slices.Sort(facts)
	return slices.Compact(facts), nil
}

// Missing returns the recorded facts that are not among the current ones.
func Missing(recorded, current []string) []string {
	known := map[string]bool{}
	for _, fact := range current {
		known[fact] = true
	}
	return slices.DeleteFunc(slices.Clone(recorded), func(fact string) bool { return known[fact] })
}

func objectNames() []string {
	const cluster = "NAME"
	instance := naming.Instance(cluster, 0)
	return []string{
		"annotation " + naming.AnnotationFence(instance),
		"object Pod " + instance,
		"object PersistentVolumeClaim " + naming.PVC(instance),
		"object StatefulSet " + naming.StatefulSet(cluster),
		"object Service " + naming.ServiceRW(cluster),
		"object Service " + naming.ServiceRO(cluster),
		"object Service " + naming.Headless(cluster),
		"object Secret " + naming.SecretApp(cluster),
		"object Secret " + naming.SecretCA(cluster),
		"object Secret " + naming.SecretTLS(cluster),
		"object Secret " + naming.SecretInternal(cluster),
	}
}

// metricFacts reads the page that TestMetricsPage generates from the registered collectors.
func metricFacts(tree fs.FS) ([]string, error) {
	return matches(tree, "(?m)^\\| `(\\w+)` \\| (\\w+) \\| ([\\w, ]*) \\|", func(m []string) string {
		return MetricFact(m[1], m[2], strings.Fields(strings.ReplaceAll(m[3], ",", " ")))
	}, "docs/reference/metrics.md")
}

// MetricFact returns the fact for a metric. An added label changes the fact, because it breaks vector matching in
// existing queries.
func MetricFact(name, kind string, labels []string) string {
	return fmt.Sprintf("metric %s %s {%s}", name, kind, strings.Join(slices.Sorted(slices.Values(labels)), ","))
}

// eventFacts reads the page that TestEventsPage generates from the event constructors.
func eventFacts(tree fs.FS) ([]string, error) {
	return matches(tree, "(?m)^\\| `(\\w+)` \\| (Normal|Warning) \\|", func(m []string) string {
		return "event " + m[1] + " " + m[2]
	}, "docs/reference/events.md")
}

// conditionFacts reads the page that is generated from the condition types and reasons in api/v1.
func conditionFacts(tree fs.FS) ([]string, error) {
	return matches(tree, "(?m)^### (\\w+)$|^\\| `(\\w+)` \\|", func(m []string) string {
		if m[1] != "" {
			return "condition " + m[1]
		}
		return "reason " + m[2]
	}, "docs/reference/conditions.md")
}

func alertFacts(tree fs.FS) ([]string, error) {
	return matches(tree, `\bName: +"(MySQL[A-Z]\w+)"`, func(m []string) string { return "alert " + m[1] },
		"internal/observability/monitoring/alerts*.go", "internal/cluster/resources/prometheusrule.go")
}

func environmentFacts(tree fs.FS) ([]string, error) {
	return matches(tree, `\b[Gg]etenv\("(\w+)"\)`, func(m []string) string { return "environment " + m[1] }, "cmd/manager/*.go")
}

// helmReferences lists the values that the templates read, which include optional ones that values.yaml omits.
func helmReferences(tree fs.FS) ([]string, error) {
	return matches(tree, `\.Values((?:\.\w+)+)`, func(m []string) string { return "helm-template " + m[1] },
		chartDir+"/templates/*.*", chartDir+"/templates/*/*.*")
}

func helmValues(tree fs.FS) ([]string, error) {
	var values map[string]any
	if err := readYAML(tree, chartDir+"/values.yaml", &values); err != nil {
		return nil, err
	}
	return valueFacts("", values), nil
}

func valueFacts(prefix string, values map[string]any) []string {
	var facts []string
	for key, value := range values {
		facts = append(facts, "helm-value "+prefix+"."+key)
		if nested, ok := value.(map[string]any); ok {
			facts = append(facts, valueFacts(prefix+"."+key, nested)...)
		}
	}
	return facts
}

// kustomizations lists the directories that a user's kustomization can refer to.
func kustomizations(tree fs.FS) ([]string, error) {
	names, err := glob(tree, "config/*/kustomization.yaml", "config/overlays/*/kustomization.yaml")
	for i, name := range names {
		names[i] = "kustomization " + path.Dir(name)
	}
	return names, err
}

// matches returns one fact for each match in the files. Without the error for no match, a changed file format would
// record nothing, and nothing would be checked.
func matches(tree fs.FS, expression string, fact func(groups []string) string, patterns ...string) ([]string, error) {
	names, err := glob(tree, patterns...)
	if err != nil {
		return nil, err
	}
	var facts []string
	compiled := regexp.MustCompile(expression)
	for _, name := range names {
		text, err := fs.ReadFile(tree, name)
		if err != nil {
			return nil, fmt.Errorf("read surface: %w", err)
		}
		for _, groups := range compiled.FindAllStringSubmatch(string(text), -1) {
			facts = append(facts, fact(groups))
		}
	}
	if len(facts) == 0 {
		return nil, fmt.Errorf("nothing in %v matches %s", patterns, expression)
	}
	return facts, nil
}

// glob returns the files that match any of the patterns, except Go tests. It is an error if there is none.
func glob(tree fs.FS, patterns ...string) ([]string, error) {
	var names []string
	for _, pattern := range patterns {
		found, err := fs.Glob(tree, pattern)
		if err != nil {
			return nil, fmt.Errorf("list %s: %w", pattern, err)
		}
		names = append(names, slices.DeleteFunc(found, func(name string) bool { return strings.HasSuffix(name, "_test.go") })...)
	}
	if len(names) == 0 {
		return nil, fmt.Errorf("no file matches %v", patterns)
	}
	return names, nil
}

func readYAML(tree fs.FS, name string, into any) error {
	text, err := fs.ReadFile(tree, name)
	if err == nil {
		err = yaml.Unmarshal(text, into)
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", name, err)
	}
	return nil
}
