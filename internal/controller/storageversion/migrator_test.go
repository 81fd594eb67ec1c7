// SPDX-License-Identifier: Apache-2.0

package storageversion

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/onsi/gomega"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

// server is the API server of this package's tests.
var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

func TestObjectsOfANewerOperatorAreRefused(t *testing.T) {
	tests := map[string]struct {
		stored []string
		want   string // part of the error; empty for none
	}{
		"one version, the storage version": {stored: []string{"v1"}},
		"an older version too":             {stored: []string{"v1alpha1", "v1"}},
		"a version of a newer operator":    {stored: []string{"v1", "v2"}, want: "stored in version v2, which was written by a newer operator"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			crd := &apiextensionsv1.CustomResourceDefinition{
				Name: naming.ClusterCRD,
				Spec: apiextensionsv1.CustomResourceDefinitionSpec{
					Group: mysqlv1.GroupVersion.Group, Names: apiextensionsv1.CustomResourceDefinitionNames{Kind: "MySQLCluster"},
				},
				Status: apiextensionsv1.CustomResourceDefinitionStatus{StoredVersions: test.stored},
			}
			m := &Migrator{Client: fake.NewClientBuilder().WithScheme(kubeapi.Scheme(t)).WithObjects(crd).Build()}
			err := m.Check(t.Context())
			if (err == nil) != (test.want == "") || err != nil && !strings.Contains(err.Error(), test.want) {
				t.Errorf("Check() gave %v, want an error that says %q", err, test.want)
			}
		})
	}
}

// newCluster creates a cluster with v1-only fields and returns it as stored.
func newCluster(t *testing.T, c client.Client, namespace string) *mysqlv1.MySQLCluster {
	t.Helper()
	cluster := &mysqlv1.MySQLCluster{
		Namespace: namespace, GenerateName: "a-",
		Spec: mysqlv1.MySQLClusterSpec{
			Version: "9.7.4", Storage: mysqlv1.StorageSpec{Size: resource.MustParse("1Gi"), StorageClassName: new("fast")},
		},
	}
	if err := c.Create(t.Context(), cluster); err != nil {
		t.Fatal(err)
	}
	cluster.Status.HA = &mysqlv1.HAStatus{Epoch: 2, Revision: 9, Primary: "a-1", Opened: true}
	if err := c.Status().Update(t.Context(), cluster); err != nil {
		t.Fatal(err)
	}
	return cluster
}

// storeIn makes a version the storage version, and waits until the API server stores in it.
func storeIn(t *testing.T, c client.Client, namespace, version string) {
	t.Helper()
	err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		crd := &apiextensionsv1.CustomResourceDefinition{}
		if err := c.Get(t.Context(), client.ObjectKey{Name: naming.ClusterCRD}, crd); err != nil {
			return err
		}
		for i := range crd.Spec.Versions {
			crd.Spec.Versions[i].Storage = crd.Spec.Versions[i].Name == version
		}
		return c.Update(t.Context(), crd)
	})
	if err != nil {
		t.Fatal(err)
	}
	gomega.NewWithT(t).Eventually(func() string {
		return server.StoredVersion(t, client.ObjectKeyFromObject(newCluster(t, c, namespace)))
	}, 30*time.Second).Should(gomega.Equal(version))
}

func storedVersions(t *testing.T, c client.Client) []string {
	t.Helper()
	crd := &apiextensionsv1.CustomResourceDefinition{}
	if err := c.Get(t.Context(), client.ObjectKey{Name: naming.ClusterCRD}, crd); err != nil {
		t.Fatal(err)
	}
	return crd.Status.StoredVersions
}

func TestObjectsAreRewrittenAfterStorageVersionChange(t *testing.T) {
	c, namespace := server.Client(t), server.Namespace(t)
	current := newCluster(t, c, namespace)
	storeIn(t, c, namespace, "v1alpha1")
	old := newCluster(t, c, namespace)
	storeIn(t, c, namespace, "v1")
	if got := server.StoredVersion(t, client.ObjectKeyFromObject(old)); got != "v1alpha1" {
		t.Fatalf("the cluster is stored in %s, want it in v1alpha1 until it is written again", got)
	}

	m := &Migrator{Client: c}
	if err := m.Check(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := m.Start(t.Context()); err != nil {
		t.Fatal(err)
	}

	if diff := cmp.Diff([]string{"v1"}, storedVersions(t, c)); diff != "" {
		t.Errorf("stored versions mismatch (-want +got):\n%s", diff)
	}
	clusters := &mysqlv1.MySQLClusterList{}
	if err := c.List(t.Context(), clusters); err != nil {
		t.Fatal(err)
	}
	for i := range clusters.Items {
		cluster := &clusters.Items[i]
		if got := server.StoredVersion(t, client.ObjectKeyFromObject(cluster)); got != "v1" {
			t.Errorf("%s is still stored in %s", cluster.Name, got)
		}
		switch cluster.Name {
		case old.Name:
			if !equality.Semantic.DeepEqual(old.Spec, cluster.Spec) || !equality.Semantic.DeepEqual(old.Status, cluster.Status) {
				t.Errorf("the migration changed the cluster (-want +got):\n%s", cmp.Diff(old, cluster))
			}
		case current.Name:
			if cluster.ResourceVersion != current.ResourceVersion {
				t.Error("a cluster that was stored in v1 was written again")
			}
		}
	}
}

// OLM removes the conversion webhook during an upgrade, and the pruned object must not be stored. The API server
// rejects it because it lacks required v1 fields.
func TestNothingIsRewrittenWithoutConversionWebhook(t *testing.T) {
	c, namespace := server.Client(t), server.Namespace(t)
	storeIn(t, c, namespace, "v1alpha1")
	old := newCluster(t, c, namespace)
	storeIn(t, c, namespace, "v1")
	crd := &apiextensionsv1.CustomResourceDefinition{}
	if err := c.Get(t.Context(), client.ObjectKey{Name: naming.ClusterCRD}, crd); err != nil {
		t.Fatal(err)
	}
	converted := crd.Spec.Conversion
	// The API server applies a CRD change with a short delay.
	convert := func(ctx context.Context, conversion *apiextensionsv1.CustomResourceConversion, whole bool) {
		crd.Spec.Conversion = conversion
		if err := c.Update(ctx, crd); err != nil {
			t.Fatal(err)
		}
		gomega.NewWithT(t).Eventually(func() bool {
			seen := &mysqlv1.MySQLCluster{}
			err := c.Get(ctx, client.ObjectKeyFromObject(old), seen)
			return err == nil && equality.Semantic.DeepEqual(old.Spec, seen.Spec) == whole
		}, 30*time.Second).Should(gomega.BeTrue())
	}
	convert(t.Context(), &apiextensionsv1.CustomResourceConversion{Strategy: apiextensionsv1.NoneConverter}, false)
	t.Cleanup(func() { convert(context.WithoutCancel(t.Context()), converted, true) })

	if err := (&Migrator{Client: c}).migrate(t.Context()); err == nil {
		t.Error("migrate() = nil, want an error: what it wrote is a cluster without its settings")
	}
	if got := server.StoredVersion(t, client.ObjectKeyFromObject(old)); got != "v1alpha1" {
		t.Errorf("the cluster is stored in %s, want it left as it was", got)
	}
}
