// SPDX-License-Identifier: Apache-2.0

package convert_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1alpha1 "github.com/keelson-dev/mysql-operator/api/v1alpha1"
)

const definition = "mysqlclusters.mysql.keelson.dev"

// uninstall removes the conversion webhook from the CRD, as OLM does when it uninstalls the operator. The API server
// then serves stored objects as any version, pruned to its fields. It waits until that takes effect, and reverts it on
// cleanup.
func uninstall(t *testing.T, c client.Client, cluster *mysqlv1.MySQLCluster) *apiextensionsv1.CustomResourceDefinition {
	t.Helper()
	crd := &apiextensionsv1.CustomResourceDefinition{}
	must(t, c.Get(t.Context(), client.ObjectKey{Name: definition}, crd))
	converted := crd.Spec.Conversion
	convert := func(ctx context.Context, conversion *apiextensionsv1.CustomResourceConversion, whole bool) {
		crd.Spec.Conversion = conversion
		must(t, c.Update(ctx, crd))
		must(t, wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
			view := &mysqlv1alpha1.MySQLCluster{}
			err := c.Get(ctx, client.ObjectKeyFromObject(cluster), view)
			return err == nil && (view.Status.V1 != nil) == whole, nil
		}))
	}
	t.Cleanup(func() { convert(context.WithoutCancel(t.Context()), converted, true) })
	convert(t.Context(), &apiextensionsv1.CustomResourceConversion{Strategy: apiextensionsv1.NoneConverter}, false)
	return crd
}

// Writing a pruned v1alpha1 view back would remove the StorageClass, the image and status.ha from the stored object.
func TestFlatClientsHarmNothingWhileTheOperatorIsUninstalled(t *testing.T) {
	c := server.Client(t)
	before := whole(t, c)
	uninstall(t, c, before)
	view := &mysqlv1alpha1.MySQLCluster{}
	must(t, c.Get(t.Context(), client.ObjectKeyFromObject(before), view))
	label := client.RawPatch("application/merge-patch+json", []byte(`{"metadata":{"labels":{"a":"b"}}}`))
	manifest := flat(view.Namespace)
	manifest.Name, manifest.GenerateName, manifest.ResourceVersion = view.Name, "", view.ResourceVersion
	for name, err := range map[string]error{
		"a label":                     c.Patch(t.Context(), view.DeepCopy(), label),
		"a bare manifest":             c.Update(t.Context(), manifest),
		"a status that was read here": c.Status().Update(t.Context(), view.DeepCopy()),
	} {
		if !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), "write the object in version v1") {
			t.Errorf("%s: the API server answered %v, want a refusal that says what to do", name, err)
		}
	}
	after := &mysqlv1.MySQLCluster{}
	must(t, c.Get(t.Context(), client.ObjectKeyFromObject(before), after))
	if !equality.Semantic.DeepEqual(before.Spec, after.Spec) || !equality.Semantic.DeepEqual(before.Status, after.Status) {
		t.Errorf("cluster mismatch (-want +got):\n%s", cmp.Diff(before, after))
	}
}

// OLM lists the remaining clusters in each version, and refuses to install if one does not match the schema.
func TestOLMCanReinstallOverExistingClusters(t *testing.T) {
	c := server.Client(t)
	cluster := whole(t, c)
	cluster.Status.Phase = "Degraded" // a phase that v1alpha1 does not have
	must(t, c.Status().Update(t.Context(), cluster))
	crd := uninstall(t, c, cluster)
	for _, version := range crd.Spec.Versions {
		list := &unstructured.UnstructuredList{}
		list.SetAPIVersion(crd.Spec.Group + "/" + version.Name)
		list.SetKind(crd.Spec.Names.ListKind)
		must(t, c.List(t.Context(), list))
		if len(list.Items) == 0 {
			t.Fatalf("nothing is listed in %s", version.Name)
		}
		if err := fit(version, list.Items); err != nil {
			t.Errorf("OLM would not install the operator again: %s: %v", version.Name, err)
		}
	}
}

// fit validates objects as OLM's catalog operator does: against the schema, without the CEL rules.
func fit(version apiextensionsv1.CustomResourceDefinitionVersion, objects []unstructured.Unstructured) error {
	schema := &apiextensions.CustomResourceValidation{}
	if err := apiextensionsv1.Convert_v1_CustomResourceValidation_To_apiextensions_CustomResourceValidation(version.Schema, schema, nil); err != nil {
		return err
	}
	validator, _, err := validation.NewSchemaValidator(schema.OpenAPIV3Schema)
	if err != nil {
		return err
	}
	var errs []error
	for _, object := range objects {
		errs = append(errs, validation.ValidateCustomResource(nil, object.Object, validator).ToAggregate())
	}
	return errors.Join(errs...)
}
