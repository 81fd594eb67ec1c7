// SPDX-License-Identifier: Apache-2.0

package conversion

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1alpha1 "github.com/keelson-dev/mysql-operator/api/v1alpha1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// fullCluster returns a cluster with many v1-only fields.
func fullCluster() *mysqlv1.MySQLCluster {
	return &mysqlv1.MySQLCluster{
		Name: "shop", Namespace: "prod", UID: "u-1", ResourceVersion: "7",
		Annotations: map[string]string{"team": "orders", naming.AnnotationV1Alpha1Backup: `{"retentionDays":7,"schedule":"0 2 * * *"}`},
		Spec: mysqlv1.MySQLClusterSpec{
			Replicas:       new(int32(3)),
			Version:        "9.7.4",
			Storage:        mysqlv1.StorageSpec{Size: resource.MustParse("10Gi"), StorageClassName: new("fast")},
			MySQL:          mysqlv1.MySQLSpec{Config: map[string]string{"max_connections": "500"}},
			Replication:    mysqlv1.ReplicationSpec{MinInSync: new(int32(2)), DataDurability: mysqlv1.DurabilityRequired},
			Bootstrap:      &mysqlv1.BootstrapSpec{InitDB: &mysqlv1.InitDBSpec{Database: "shop", Owner: "shop"}},
			PodTemplate:    &mysqlv1.PodTemplateSpec{Spec: &runtime.RawExtension{Raw: []byte(`{"priorityClassName":"high"}`)}},
			Placement:      mysqlv1.PlacementSpec{Tolerations: []corev1.Toleration{{Key: "db"}}},
			DeletionPolicy: mysqlv1.DeletionDelete,
		},
		Status: mysqlv1.MySQLClusterStatus{
			Phase: "Running", Replicas: 3, ReadyReplicas: 3, Primary: "shop-1", Selector: "a=b",
			HA: &mysqlv1.HAStatus{
				ClusterUID: "c-1", Bootstrapped: true, Epoch: 4, Revision: 31, Primary: "shop-1", MinInSync: 2, Opened: true,
				InSync: []mysqlv1.MemberStatus{{Name: "shop-0", Incarnation: "i-0"}, {Name: "shop-1", Incarnation: "i-1"}},
			},
			Conditions: []metav1.Condition{{Type: "Available", Status: metav1.ConditionTrue, Reason: "PrimaryOpen"}},
		},
	}
}

// convert has an object converted as the webhook does: as JSON.
func convert(t *testing.T, f func(in, out *unstructured.Unstructured) error, from, to any) {
	t.Helper()
	out := &unstructured.Unstructured{Object: map[string]any{}}
	if err := f(asJSON(t, from), out); err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(out.Object)
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, to); err != nil {
		t.Fatal(err)
	}
}

func asJSON(t *testing.T, object any) *unstructured.Unstructured {
	t.Helper()
	text, err := json.Marshal(object)
	if err != nil {
		t.Fatal(err)
	}
	return read(t, string(text))
}

func read(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	out := &unstructured.Unstructured{}
	if err := utiljson.Unmarshal([]byte(text), &out.Object); err != nil {
		t.Fatal(err)
	}
	return out
}

func toFlat(t *testing.T, in *mysqlv1.MySQLCluster) *mysqlv1alpha1.MySQLCluster {
	t.Helper()
	out := &mysqlv1alpha1.MySQLCluster{}
	convert(t, MySQLClusterToV1alpha1, in, out)
	return out
}

func fromFlat(t *testing.T, in *mysqlv1alpha1.MySQLCluster) *mysqlv1.MySQLCluster {
	t.Helper()
	out := &mysqlv1.MySQLCluster{}
	convert(t, MySQLClusterFromV1alpha1, in, out)
	return out
}

// If 1024Mi became 1Gi or an unknown field were dropped, GitOps tools would report a permanent difference.
func TestValuesStayAsTheyWereWritten(t *testing.T) {
	stored := read(t, `{"metadata":{"name":"shop"},"spec":{"storage":{"size":"1024Mi"},"replicas":3,"version":"9.7.4",
		"resources":{"limits":{"cpu":"1000m"}},"replication":{"maxAckDelay":"60s"},"fromTheFuture":[1]},"status":{"fromTheFuture":2}}`)
	view, back := read(t, "{}"), read(t, "{}")
	if err := MySQLClusterToV1alpha1(stored, view); err != nil {
		t.Fatal(err)
	}
	if size, _, _ := unstructured.NestedString(view.Object, "spec", "storageSize"); size != "1024Mi" {
		t.Errorf("storageSize is %s, want 1024Mi as it was written", size)
	}
	if err := MySQLClusterFromV1alpha1(view, back); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(stored, back); diff != "" {
		t.Errorf("cluster mismatch (-before +after):\n%s", diff)
	}
}

// The API server converts an object before it validates it, and this quantity takes hours to parse.
func TestConversionDoesNotParseUnvalidatedQuantity(t *testing.T) {
	const endless = "1e-999999999"
	view := read(t, `{"spec":{"storageSize":"`+endless+`"}}`)
	out, again := read(t, "{}"), read(t, "{}")
	if err := errors.Join(MySQLClusterFromV1alpha1(view, out), MySQLClusterToV1alpha1(out, again)); err != nil {
		t.Fatal(err)
	}
	if size, _, _ := unstructured.NestedString(again.Object, "spec", "storageSize"); size != endless {
		t.Errorf("storageSize is %q, want it passed on to the CRD rules", size)
	}
}

// The API server does not validate a conversion result, and one unreadable object would stop the operator for all
// clusters. The test quantities are rejected like 1e-999999999, but are cheap to parse if the check fails.
func TestUnreadableSpecAnnotationIsRejected(t *testing.T) {
	for spec, want := range map[string]string{
		`{"resources":{"limits":{"cpu":"1e-1000"}}}`:                                                      "such as 1e-1000",
		`{"resources":{"requests":{"cpu":"1e-1000"}}}`:                                                    "such as 1e-1000",
		`{"storage":{"size":"1e-1000"}}`:                                                                  "such as 1e-1000",
		`{"podTemplate":{"spec":{"containers":[{"name":"a","resources":{"limits":{"cpu":"1e-1000"}}}]}}}`: "such as 1e-1000",
		`{"resources":{"limits":{"cpu":"much"}}}`:                                                         "quantities must match",
		`{"replication":{"minInSync":99999999999}}`:                                                       "minInSync",
		`{"mysql":"fast"}`: "mysql",
	} {
		kept := read(t, `{"spec":{"storageSize":"1Gi"}}`)
		kept.SetAnnotations(map[string]string{naming.AnnotationV1Spec: spec})
		status := read(t, `{"spec":{"storageSize":"1Gi"},"status":{"v1":{"spec":`+spec+`}}}`)
		for from, view := range map[string]*unstructured.Unstructured{"annotation": kept, "status.v1": status} {
			err := MySQLClusterFromV1alpha1(view, read(t, "{}"))
			if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), from) {
				t.Errorf("%s %s: the answer is %v, want an error that names the place and says %q", from, spec, err, want)
			}
		}
	}
}

// mustEqual compares as Kubernetes does: absent and empty lists are the same, and so are 1Gi and 1024Mi.
func mustEqual(t *testing.T, what string, want, got any) {
	t.Helper()
	if !equality.Semantic.DeepEqual(want, got) {
		t.Errorf("%s mismatch (-want +got):\n%s", what, cmp.Diff(want, got))
	}
}

func TestFlatViewOfACluster(t *testing.T) {
	flat := toFlat(t, fullCluster())
	mustEqual(t, "spec", mysqlv1alpha1.MySQLClusterSpec{
		Replicas: new(int32(3)), Version: "9.7.4", StorageSize: resource.MustParse("10Gi"),
		Backup: &mysqlv1alpha1.BackupSpec{Schedule: "0 2 * * *", RetentionDays: 7},
	}, flat.Spec)
	if s := flat.Status; s.Phase != mysqlv1alpha1.PhaseRunning || s.ReadyReplicas != 3 || s.MasterNode != "shop-1" || len(s.Conditions) != 1 {
		t.Errorf("status is %+v, want phase Running, 3 ready, master shop-1 and the condition", s)
	}
	if _, shown := flat.Annotations[naming.AnnotationV1Alpha1Backup]; shown || flat.Annotations["team"] != "orders" {
		t.Errorf("annotations are %v, want the person's and not that of the backup, which is a field here", flat.Annotations)
	}
}

// A v1alpha1 client reads a cluster and writes it back. If status.ha were lost, the operator would start a recovery
// while the primary is open.
func TestV1alpha1WriteKeepsV1Fields(t *testing.T) {
	tests := map[string]struct {
		write func(view *mysqlv1alpha1.MySQLCluster)
		want  func(c *mysqlv1.MySQLCluster)
	}{
		"what it has read: nothing changes": {
			write: func(*mysqlv1alpha1.MySQLCluster) {},
			want:  func(*mysqlv1.MySQLCluster) {},
		},
		"more replicas: nothing else changes": {
			write: func(view *mysqlv1alpha1.MySQLCluster) { view.Spec.Replicas = new(int32(5)) },
			want:  func(c *mysqlv1.MySQLCluster) { c.Spec.Replicas = new(int32(5)) },
		},
		"a bare manifest in its place, with the status that the API server keeps: what it cannot say stays": {
			write: func(view *mysqlv1alpha1.MySQLCluster) {
				view.Annotations = nil
				view.Spec = mysqlv1alpha1.MySQLClusterSpec{Replicas: new(int32(3)), Version: "9.7.5", StorageSize: resource.MustParse("20Gi")}
			},
			want: func(c *mysqlv1.MySQLCluster) {
				c.Annotations = nil
				c.Spec.Version, c.Spec.Storage.Size = "9.7.5", resource.MustParse("20Gi")
			},
		},
		"another v1 spec in the annotation: only v1 changes what v1alpha1 cannot say": {
			write: func(view *mysqlv1alpha1.MySQLCluster) {
				view.Annotations[naming.AnnotationV1Spec] = `{"storage":{"storageClassName":"slow"}}`
			},
			want: func(*mysqlv1.MySQLCluster) {},
		},
		"a copy without a status, made elsewhere: the spec is whole, and the state is not the copy's": {
			write: func(view *mysqlv1alpha1.MySQLCluster) { view.Status = mysqlv1alpha1.MySQLClusterStatus{} },
			want: func(c *mysqlv1.MySQLCluster) {
				// A new object gets the field instead of the annotation of release 0.2.0.
				delete(c.Annotations, naming.AnnotationV1Alpha1Backup)
				c.Spec.Backup = &mysqlv1.BackupSpec{Schedule: "0 2 * * *", RetentionDays: 7}
				c.Status = mysqlv1.MySQLClusterStatus{}
			},
		},
		"no backup any more: its annotation goes": {
			write: func(view *mysqlv1alpha1.MySQLCluster) { view.Spec.Backup = nil },
			want:  func(c *mysqlv1.MySQLCluster) { delete(c.Annotations, naming.AnnotationV1Alpha1Backup) },
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			view, want := toFlat(t, fullCluster()), fullCluster()
			test.write(view)
			test.want(want)
			mustEqual(t, "cluster", want, fromFlat(t, view))
		})
	}
}

// The API server converts the request to v1 and back for the webhook, and adds the stored status afterwards. By then
// the annotation holds the bare spec, so using it would drop the StorageClass.
func TestBareManifestThatAWebhookChanged(t *testing.T) {
	stored := toFlat(t, fullCluster())
	sent := &mysqlv1alpha1.MySQLCluster{Name: "shop", Namespace: "prod", Spec: *stored.Spec.DeepCopy()}
	seen := fromFlat(t, sent)
	metav1.SetMetaDataAnnotation(&seen.ObjectMeta, "added-by", "a webhook")
	changed := toFlat(t, seen)
	changed.Status = stored.Status
	mustEqual(t, "spec", fullCluster().Spec, fromFlat(t, changed).Spec)
}

func TestVersionTakesThePlaceOfAnImage(t *testing.T) {
	cluster := fullCluster()
	cluster.Spec.Version, cluster.Spec.Image = "", "registry.example/mysql:9.7.4"
	view := toFlat(t, cluster)
	mustEqual(t, "cluster that was written back", cluster, fromFlat(t, view))
	view.Spec.Version = "9.7.5"
	if got := fromFlat(t, view).Spec; got.Version != "9.7.5" || got.Image != "" {
		t.Errorf("version %q and image %q, want the new version and no image that would be used instead", got.Version, got.Image)
	}
}

// An error would make every v1alpha1 list request fail, in all namespaces.
func TestSpecTooLargeForAnAnnotationIsKept(t *testing.T) {
	cluster := fullCluster()
	cluster.Spec.PodTemplate.Spec.Raw = []byte(`{"hostname":"` + strings.Repeat("x", apivalidation.TotalAnnotationSizeLimitB) + `"}`)
	view := toFlat(t, cluster)
	if err := apivalidation.ValidateAnnotationsSize(view.Annotations); err != nil {
		t.Errorf("the API server refuses the view: %v", err)
	}
	mustEqual(t, "cluster", cluster, fromFlat(t, view))
}

func TestCorruptAnnotationsAreNamed(t *testing.T) {
	tests := map[string]struct {
		damage func(view *mysqlv1alpha1.MySQLCluster)
		want   string
	}{
		"the annotation": {
			func(view *mysqlv1alpha1.MySQLCluster) {
				view.Annotations[naming.AnnotationV1Spec], view.Status.V1 = "{", nil // of a new object
			},
			"read annotation mysql.keelson.dev/v1-spec",
		},
		"the status": {
			func(view *mysqlv1alpha1.MySQLCluster) { view.Status.V1.Raw = []byte(`{"status":5}`) },
			"status.v1.status",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			view := toFlat(t, fullCluster())
			test.damage(view)
			err := MySQLClusterFromV1alpha1(asJSON(t, view), read(t, "{}"))
			if err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("conversion gave error %v, want one that says %q", err, test.want)
			}
		})
	}
}

// Reading must never fail or drop what it does not understand.
func TestForeignBackupAnnotationIsKept(t *testing.T) {
	for _, text := range []string{"", "{", `{"schedule":5}`, `{ "schedule": "a" }`, `{"unknown":1}`} {
		cluster := fullCluster()
		cluster.Annotations[naming.AnnotationV1Alpha1Backup] = text
		view := toFlat(t, cluster)
		if view.Spec.Backup != nil {
			t.Errorf("%q was read as %+v", text, view.Spec.Backup)
		}
		mustEqual(t, "cluster", cluster, fromFlat(t, view))
	}
}
