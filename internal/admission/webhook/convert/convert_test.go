// SPDX-License-Identifier: Apache-2.0

package convert_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1alpha1 "github.com/keelson-dev/mysql-operator/api/v1alpha1"
	"github.com/keelson-dev/mysql-operator/internal/admission/webhook/convert"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

// server is the API server of this package's tests. It asks the functions under test.
var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

type endless struct{}

func (endless) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = ' '
	}
	return len(p), nil
}

// Any client that reaches the port could otherwise exhaust the operator's memory.
func TestOversizedRequestIsRejected(t *testing.T) {
	handler, err := convert.Handler()
	must(t, err)
	response := httptest.NewRecorder()
	handler.ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodPost, convert.Path, endless{}))
	if response.Code != http.StatusBadRequest {
		t.Errorf("the answer is %d, want %d", response.Code, http.StatusBadRequest)
	}
}

// flat returns a valid v1alpha1 cluster.
func flat(namespace string) *mysqlv1alpha1.MySQLCluster {
	return &mysqlv1alpha1.MySQLCluster{
		Namespace: namespace, GenerateName: "a-",
		Spec: mysqlv1alpha1.MySQLClusterSpec{Replicas: new(int32(3)), Version: "9.7.4", StorageSize: resource.MustParse("10Gi")},
	}
}

func TestSampleIsAdmittedAndStoredInV1(t *testing.T) {
	c, cluster := server.Client(t), &mysqlv1alpha1.MySQLCluster{}
	text, err := os.ReadFile("../../../../config/samples/mysql_v1alpha1_mysqlcluster.yaml")
	must(t, err)
	must(t, yaml.UnmarshalStrict(text, cluster))
	cluster.Namespace = server.Namespace(t)
	must(t, c.Create(t.Context(), cluster))

	got := &mysqlv1.MySQLCluster{}
	must(t, c.Get(t.Context(), client.ObjectKeyFromObject(cluster), got))
	if s := got.Spec; *s.Replicas != 3 || s.Version != "9.7.4" || s.Storage.Size.String() != "10Gi" || s.DeletionPolicy != mysqlv1.DeletionRetain {
		t.Errorf("v1 spec is %+v, want what the sample says and the defaults of v1", s)
	}
	must(t, c.Get(t.Context(), client.ObjectKeyFromObject(cluster), cluster))
	if b := cluster.Spec.Backup; b == nil || b.RetentionDays != 7 {
		t.Errorf("spec.backup is %+v, want that of the sample", b)
	}
}

// The API server applies only the rules of the version that the client uses.
func TestInvalidV1alpha1SpecGetsV1Messages(t *testing.T) {
	c, namespace := server.Client(t), server.Namespace(t)
	tests := map[string]struct {
		create func(*mysqlv1alpha1.MySQLCluster)
		change func(*mysqlv1alpha1.MySQLCluster) // applied to an existing cluster
		want   string                            // empty: it is accepted
	}{
		"MySQL 8.4 is admitted": {create: func(c *mysqlv1alpha1.MySQLCluster) { c.Spec.Version = "8.4.6" }},
		"MySQL 8.0 is admitted": {create: func(c *mysqlv1alpha1.MySQLCluster) { c.Spec.Version = "8.0.32" }},
		"MySQL 8.0.31": {
			create: func(c *mysqlv1alpha1.MySQLCluster) { c.Spec.Version = "8.0.31" },
			want:   "MySQL 8.0 is supported from 8.0.32: use a later version",
		},
		"half a version": {
			create: func(c *mysqlv1alpha1.MySQLCluster) { c.Spec.Version = "9.7" },
			want:   "version must be a full version of a supported series",
		},
		"no version": {create: func(c *mysqlv1alpha1.MySQLCluster) { c.Spec.Version = "" }, want: "set spec.version"},
		"no instance": {
			create: func(c *mysqlv1alpha1.MySQLCluster) { c.Spec.Replicas = new(int32(0)) }, want: "spec.replicas",
		},
		"a name over 40 characters": {
			create: func(c *mysqlv1alpha1.MySQLCluster) { c.Name = strings.Repeat("a", 41) }, want: "may have at most 40 characters",
		},
		"a name that no Service can have": {
			create: func(c *mysqlv1alpha1.MySQLCluster) { c.Name = "1db" }, want: "must be a DNS label that begins with a letter",
		},
		"fewer instances and less storage are accepted": {change: func(c *mysqlv1alpha1.MySQLCluster) {
			c.Spec.Replicas, c.Spec.StorageSize = new(int32(1)), resource.MustParse("5Gi")
		}},
		"more of all is accepted": {change: func(c *mysqlv1alpha1.MySQLCluster) {
			c.Spec.Replicas, c.Spec.Version, c.Spec.StorageSize = new(int32(5)), "9.7.5", resource.MustParse("20Gi")
		}},
		"a skipped series": {
			change: func(c *mysqlv1alpha1.MySQLCluster) { c.Spec.Version = "8.0.32" }, want: "only one step at a time",
		},
		"no version any more": {change: func(c *mysqlv1alpha1.MySQLCluster) { c.Spec.Version = "" }, want: "set spec.version"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			cluster := flat(namespace)
			if test.create != nil {
				test.create(cluster)
			}
			err := c.Create(t.Context(), cluster)
			if test.change != nil {
				must(t, err)
				test.change(cluster)
				err = c.Update(t.Context(), cluster)
			}
			switch {
			case test.want == "" && err != nil:
				t.Errorf("the API server answered %v, want it accepted", err)
			case test.want != "" && (!apierrors.IsInvalid(err) || !strings.Contains(err.Error(), test.want)):
				t.Errorf("the API server answered %v, want a refusal that says %q", err, test.want)
			}
		})
	}
}

// If the conversion failed on it, the client would see an internal error that names no field.
func TestInvalidQuantityNamesItsField(t *testing.T) {
	c, cluster := server.Client(t), &unstructured.Unstructured{}
	must(t, cluster.UnmarshalJSON([]byte(`{"apiVersion":"mysql.keelson.dev/v1alpha1","kind":"MySQLCluster","metadata":{"name":"db"},`+
		`"spec":{"replicas":99999999999,"version":"9.7.4","storageSize":"10GB"}}`)))
	cluster.SetNamespace(server.Namespace(t))
	err := c.Create(t.Context(), cluster)
	for _, want := range []string{"spec.storageSize", "10GB", "spec.replicas", "99999999999"} {
		if !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("the API server answered %v, want a refusal that says %q", err, want)
		}
	}
}

// The API server stores a conversion result without applying the v1 rules, and one unreadable object would stop the
// operator for all clusters. The test quantity is rejected like 1e-999999999, but is cheap to parse if the check fails.
func TestUnreadableSpecAnnotationIsRejected(t *testing.T) {
	c, namespace := server.Client(t), server.Namespace(t)
	for spec, want := range map[string]string{
		`{"resources":{"limits":{"cpu":"1e-1000"}}}`: "such as 1e-1000",
		`{"mysql":"fast"}`:                           "cannot unmarshal",
	} {
		cluster := flat(namespace)
		cluster.Annotations = map[string]string{naming.AnnotationV1Spec: spec}
		err := c.Create(t.Context(), cluster)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), naming.AnnotationV1Spec) {
			t.Errorf("the API server answered %v, want a refusal that names the annotation and says %q", err, want)
		}
	}
}

// whole creates a cluster with v1-only settings and the status of a running cluster.
func whole(t *testing.T, c client.Client) *mysqlv1.MySQLCluster {
	t.Helper()
	cluster := &mysqlv1.MySQLCluster{
		Namespace: server.Namespace(t), Name: "db",
		Spec: mysqlv1.MySQLClusterSpec{
			Replicas: new(int32(2)), Image: "registry.example/mysql:9.7.4", MySQL: mysqlv1.MySQLSpec{Config: map[string]string{"max_connections": "500"}},
			Storage: mysqlv1.StorageSpec{Size: resource.MustParse("10Gi"), StorageClassName: new("fast")},
		},
	}
	must(t, c.Create(t.Context(), cluster))
	cluster.Status.Primary = "db-1"
	cluster.Status.HA = &mysqlv1.HAStatus{
		Epoch: 3, Revision: 17, Primary: "db-1", Opened: true, Bootstrapped: true,
		InSync: []mysqlv1.MemberStatus{{Name: "db-0", Incarnation: "a"}, {Name: "db-1", Incarnation: "b"}},
	}
	must(t, c.Status().Update(t.Context(), cluster))
	return cluster
}

// Losing status.ha could cause split brain: the cluster would look restored while its primary is open.
func TestFlatClientsLoseNothing(t *testing.T) {
	tests := map[string]struct {
		write func(t *testing.T, c client.Client, view *mysqlv1alpha1.MySQLCluster)
		want  func(*mysqlv1.MySQLClusterSpec)
	}{
		"reads, changes replicas and writes back": {
			write: func(t *testing.T, c client.Client, view *mysqlv1alpha1.MySQLCluster) {
				t.Helper()
				view.Spec.Replicas = new(int32(3))
				must(t, c.Update(t.Context(), view))
			},
			want: func(s *mysqlv1.MySQLClusterSpec) { s.Replicas = new(int32(3)) },
		},
		"replaces the object by a bare manifest": {
			write: func(t *testing.T, c client.Client, view *mysqlv1alpha1.MySQLCluster) {
				t.Helper()
				bare := flat(view.Namespace)
				bare.Name, bare.GenerateName, bare.ResourceVersion = view.Name, "", view.ResourceVersion
				must(t, c.Update(t.Context(), bare))
			},
			want: func(s *mysqlv1.MySQLClusterSpec) { s.Replicas, s.Version, s.Image = new(int32(3)), "9.7.4", "" },
		},
		"applies a bare manifest on the server": {
			write: func(t *testing.T, c client.Client, view *mysqlv1alpha1.MySQLCluster) {
				t.Helper()
				manifest := `{"apiVersion":"mysql.keelson.dev/v1alpha1","kind":"MySQLCluster","spec":{"replicas":3,"version":"9.7.4","storageSize":"10Gi"}}`
				must(t, c.Patch(t.Context(), view, client.RawPatch("application/apply-patch+yaml", []byte(manifest)), client.FieldOwner("person"), client.ForceOwnership))
			},
			want: func(s *mysqlv1.MySQLClusterSpec) { s.Replicas, s.Version, s.Image = new(int32(3)), "9.7.4", "" },
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			c := server.Client(t)
			before := whole(t, c)
			view := &mysqlv1alpha1.MySQLCluster{}
			must(t, c.Get(t.Context(), client.ObjectKeyFromObject(before), view))
			test.write(t, c, view)

			after := &mysqlv1.MySQLCluster{}
			must(t, c.Get(t.Context(), client.ObjectKeyFromObject(before), after))
			test.want(&before.Spec)
			if !equality.Semantic.DeepEqual(before.Spec, after.Spec) || !equality.Semantic.DeepEqual(before.Status, after.Status) {
				t.Errorf("cluster mismatch (-want +got):\n%s", cmp.Diff(before, after))
			}
			if len(after.Annotations) > 0 {
				t.Errorf("annotations are %v, want none in v1", after.Annotations)
			}
		})
	}
}

func TestStatusOfV1CannotBeTakenAwayInV1alpha1(t *testing.T) {
	c := server.Client(t)
	cluster, view := whole(t, c), &mysqlv1alpha1.MySQLCluster{}
	must(t, c.Get(t.Context(), client.ObjectKeyFromObject(cluster), view))
	for name, status := range map[string]mysqlv1alpha1.MySQLClusterStatus{
		"a status without it": {Phase: mysqlv1alpha1.PhaseRunning},
		"no status":           {},
	} {
		view.Status = status
		if err := c.Status().Update(t.Context(), view.DeepCopy()); !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), "status.v1 may not be removed") {
			t.Errorf("%s: the API server answered %v, want a refusal", name, err)
		}
	}
}
