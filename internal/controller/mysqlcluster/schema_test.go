// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources/router"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/wayback"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/testing/checkout"
)

// A field that can be edited but is read only at creation, or never, would leave the user with a spec that is not true.
// The test walks the CRD, so a new field fails until fieldEdits has a case for it.
func TestEveryFieldTakesEffectOrIsRefused(t *testing.T) {
	t.Parallel()
	root, err := checkout.Root()
	noError(t, err)
	edits := fieldEdits()
	for _, path := range editableFields(specSchema(t, root), "", edits) {
		t.Run(path, func(t *testing.T) {
			edit, found := edits[path]
			if !found {
				t.Fatal("fieldEdits has no case for this field")
			}
			delete(edits, path)
			edit.check(t, root, path)
		})
	}
	if len(edits) > 0 {
		t.Errorf("the CRD does not have %q", slices.Sorted(maps.Keys(edits)))
	}
}

// fieldEdit is a change of one field, and what must come of it.
type fieldEdit struct {
	// value is the new value, in YAML.
	value string
	// changes names the output of outputsOf that must differ afterwards.
	changes string
	// refused is set instead if admission must refuse the change.
	refused bool
	// test is set instead if the effect is an action, which only a running controller shows. It is "FILE:TEST", and
	// that test must use the Go identifier in uses.
	test, uses string
}

func (e fieldEdit) check(t *testing.T, root, path string) {
	t.Helper()
	before, after := editedCluster(t, "", ""), editedCluster(t, path, e.value)
	errs := validation.ValidateUpdate(before, after)
	switch {
	case e.refused != (len(errs) > 0):
		t.Errorf("admission returns %v, want a refusal: %t", errs, e.refused)
	case e.test != "":
		file, name, _ := strings.Cut(e.test, ":")
		source, err := os.ReadFile(filepath.Join(root, file))
		noError(t, err)
		if body := regexp.MustCompile(`(?s)\nfunc ` + name + `\(.*?\n}\n`).Find(source); !strings.Contains(string(body), e.uses) {
			t.Errorf("%s does not exist or does not use %s", e.test, e.uses)
		}
	case !e.refused && outputsOf(t, before)[e.changes] == outputsOf(t, after)[e.changes]:
		t.Errorf("the value %s does not change the %s", e.value, e.changes)
	}
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func specSchema(t *testing.T, root string) apiextensionsv1.JSONSchemaProps {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, "config/crd/bases/mysql.keelson.dev_mysqlclusters.yaml"))
	noError(t, err)
	var crd apiextensionsv1.CustomResourceDefinition
	noError(t, yaml.Unmarshal(text, &crd))
	stored := slices.IndexFunc(crd.Spec.Versions, func(v apiextensionsv1.CustomResourceDefinitionVersion) bool { return v.Storage })
	return crd.Spec.Versions[stored].Schema.OpenAPIV3Schema.Properties["spec"]
}

// editableFields returns the paths of all leaves. An object that has a case of its own counts as a leaf.
func editableFields(schema apiextensionsv1.JSONSchemaProps, prefix string, edits map[string]fieldEdit) (paths []string) {
	for _, name := range slices.Sorted(maps.Keys(schema.Properties)) {
		field := schema.Properties[name]
		if _, whole := edits[prefix+name]; whole || len(field.Properties) == 0 {
			paths = append(paths, prefix+name)
		} else {
			paths = append(paths, editableFields(field, prefix+name+".", edits)...)
		}
	}
	return paths
}

// editedCluster returns a cluster with uneditedSpec, in which the field at path has another value.
func editedCluster(t *testing.T, path, value string) *mysqlv1.MySQLCluster {
	t.Helper()
	var spec map[string]any
	noError(t, yaml.Unmarshal([]byte(uneditedSpec), &spec))
	if path != "" {
		var parsed any
		noError(t, yaml.Unmarshal([]byte(value), &parsed))
		noError(t, unstructured.SetNestedField(spec, parsed, strings.Split(path, ".")...))
	}
	text, err := json.Marshal(spec)
	noError(t, err)
	cluster := &mysqlv1.MySQLCluster{Namespace: "shop", Name: clusterName}
	noError(t, yaml.UnmarshalStrict(text, &cluster.Spec))
	return cluster
}

// outputsOf returns, as JSON, the objects that the operator writes for a running cluster and the inputs of its
// decisions. Each reconcile computes them again.
func outputsOf(t *testing.T, cluster *mysqlv1.MySQLCluster) map[string]string {
	t.Helper()
	in := resources.Input{Cluster: cluster, Platform: resources.Platform{OperatorImage: "operator", MySQLRepository: "mysql"}}
	almostFull := &wire.Snapshot{Volume: &wire.Volume{SizeBytes: 10 << 30, UsedBytes: 9 << 30}}
	s := &scope{cluster: cluster, in: in, observations: map[string]Observation{"c-0": {Snapshot: almostFull}}}
	claim := &corev1.PersistentVolumeClaim{}
	claim.Status.Capacity = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("10Gi")}
	built := func(object any, err error) any {
		noError(t, err)
		return object
	}
	scalingInput := scalingView(s, planner.View{})
	drill, err := backuppod.ForCluster(in, "drill", task.KindDrill)
	noError(t, err)
	drill.Task.Restore = &task.Restore{}
	archiver, err := backuppod.ForArchiver(in)
	noError(t, err)
	out := map[string]string{}
	for name, output := range map[string]any{
		"revision":          revision.Of(cluster).Name,
		"Services":          resources.Services(in),
		"NetworkPolicy":     []any{resources.WantsNetworkPolicies(cluster), built(resources.NetworkPolicy(in))},
		"PrometheusRule":    resources.PrometheusRule(in).Object,
		"connection Secret": built(resources.AppSecret(in, resources.AppData(in, "", nil, nil))),
		"certificate":       (&Reconciler{}).certificateInput(s).Request("c-0", pki.Pair{}).DNSNames,
		"planner input":     viewSpec(cluster),
		"scaling input":     []any{scalingInput.Hibernate, scalingInput.Storage},
		"update strategy": []any{
			clusterstate.UpdateStrategy(cluster.Spec.UpdateStrategy, time.Date(2026, 1, 1, 5, 0, 0, 0, time.UTC)), clusterstate.FollowsOperator(cluster),
			wayback.Until(cluster, rollout.WayBack{}),
		},
		"router":      []any{built(router.Deployment(in)), router.Autoscaler(cluster)},
		"lag limit":   clusterstate.MaxLagOf(cluster),
		"volume size": s.state().WantedSize("c-0", claim),
		"archiver":    built(backuppod.Deployment(archiver)),
		"backup Job":  built(backuppod.Job(drill)),
		"backup PVC":  backuppod.DefaultPVC(cluster),
	} {
		text, err := json.Marshal(output)
		noError(t, err)
		out[name] = string(text)
	}
	return out
}
