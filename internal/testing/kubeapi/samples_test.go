// SPDX-License-Identifier: Apache-2.0

package kubeapi_test

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

var oldest = flag.Bool("oldest", false, "fail unless the API server has the oldest supported version")

// The server installs the CRDs when it starts, which fails if it cannot compile a rule within its cost budget.
// `make test-oldest-kubernetes` runs this test on the oldest supported version.
func TestSamplesAreAccepted(t *testing.T) {
	info, err := discovery.NewDiscoveryClientForConfigOrDie(server.Config(t)).ServerVersion()
	if err != nil {
		t.Fatal(err)
	}
	if *oldest && !strings.HasPrefix(info.GitVersion, "v"+version.OldestKubernetes+".") {
		t.Fatalf("the API server has version %s, want %s", info.GitVersion, version.OldestKubernetes)
	}
	c := server.Client(t)
	for _, pattern := range []string{"config/samples/mysql_*.yaml", "examples/*.yaml"} {
		paths, err := filepath.Glob("../../../" + pattern)
		if err != nil || len(paths) == 0 {
			t.Fatalf("found no %s: %v", pattern, err)
		}
		namespace := server.Namespace(t)
		for _, path := range paths {
			t.Run(filepath.Base(path), func(t *testing.T) {
				for _, object := range readObjects(t, path) {
					object.SetNamespace(namespace)
					checkAccepted(t, c, object)
				}
			})
		}
	}
}

func checkAccepted(t *testing.T, c client.Client, object *unstructured.Unstructured) {
	t.Helper()
	if err := c.Create(t.Context(), object, client.FieldValidation("Strict")); err != nil {
		t.Fatal(err)
	}
	// Only an update evaluates the rules that use oldSelf.
	object.SetLabels(map[string]string{"updated": "true"})
	if err := c.Update(t.Context(), object); err != nil {
		t.Error(err)
	}
	if object.GroupVersionKind() != mysqlv1.GroupVersion.WithKind("MySQLCluster") {
		return
	}
	// This server does not call the validating webhook.
	cluster := &mysqlv1.MySQLCluster{}
	if err := c.Get(t.Context(), client.ObjectKeyFromObject(object), cluster); err != nil {
		t.Fatal(err)
	}
	if errs := validation.ValidateCreate(cluster); len(errs) > 0 {
		t.Errorf("the webhook would refuse %s: %v", cluster.Name, errs)
	}
}

// A message expression that fails at run time is silently replaced by the plain message.
func TestRulesNameTheInvalidValue(t *testing.T) {
	cluster := newCluster(t, "reserved")
	cluster.Spec.InheritedMetadata.Labels = map[string]string{"app.kubernetes.io/name": "a", "app.kubernetes.io/part-of": "b"}
	err := server.Client(t).Create(t.Context(), cluster)
	if !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), `["app.kubernetes.io/name"]: the label prefix`) {
		t.Errorf("Create() = %v, want a refusal that names only the reserved label", err)
	}
}

func readObjects(t *testing.T, path string) []*unstructured.Unstructured {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var objects []*unstructured.Unstructured
	for document := range strings.SplitSeq(string(text), "\n---\n") {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(document), object); err != nil {
			t.Fatal(err)
		}
		objects = append(objects, object)
	}
	return objects
}
