// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	manifests = `
apiVersion: v1
kind: Namespace
metadata: {name: system}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: databases}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: role, labels: {app: a, app.kubernetes.io/managed-by: kustomize}}
rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: manager, namespace: system}
spec:
  replicas: 2
  template: {spec: {containers: [{name: manager, command: [/manager], args: [operator, --b, --a], image: "m:1"}]}}
`
	rendered = `
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: manager, namespace: system, labels: {helm.sh/chart: m-1}}
spec:
  replicas: 2
  template: {spec: {containers: [{name: manager, command: [/manager, operator], args: [--a, --b], image: "m:1", imagePullPolicy: IfNotPresent}]}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: databases, annotations: {helm.sh/resource-policy: keep}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: role, labels: {app: a, app.kubernetes.io/managed-by: Helm}}
rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]
`
)

func TestCompareFiles(t *testing.T) {
	for name, c := range map[string]struct{ old, replacement, want string }{
		"Helm's labels are ignored":            {"", "", ""},
		"a different permission":               {"verbs: [get]", "verbs: [get, delete]", `"delete"`},
		"a missing object":                     {"kind: ClusterRole", "kind: Role", "ClusterRole /role"},
		"a different replica count":            {"replicas: 2", "replicas: 1", "Replicas"},
		"flags before the subcommand":          {"command: [/manager, operator], args: [--a, --b]", "command: [/manager], args: [--a, operator, --b]", "operator"},
		"a CRD must outlive the chart":         {"helm.sh/resource-policy: keep", "a: b", "delete every database"},
		"the manager's image must be the same": {"m:1", "m:2", "m:2"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			write := func(name, text string) string {
				path := filepath.Join(dir, name)
				if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
				return path
			}
			err := compareFiles(write("manifests", manifests), write("rendered", strings.Replace(rendered, c.old, c.replacement, 1)))
			switch {
			case c.want == "" && err != nil:
				t.Errorf("compareFiles() = %v, want nil", err)
			case c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)):
				t.Errorf("compareFiles() = %v, want an error with %q", err, c.want)
			}
		})
	}
}

func TestAdaptRejectsUnexpectedScaffold(t *testing.T) {
	err := adapt(map[string]string{"values.yaml": "a: 1\n"}, []edit{{"values.yaml", "b: 1\n", "", "b is wrong"}})
	if err == nil || !strings.Contains(err.Error(), "b is wrong") {
		t.Errorf("adapt() = %v, want an error that says why the edit is there", err)
	}
}
