// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/audit"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
	"github.com/keelson-dev/mysql-operator/internal/testing/manifests"
)

// serviceAccount is the operator's identity in config/default.
const serviceAccount = "system:serviceaccount:" + naming.OperatorNamespace + ":mysql-operator-controller-manager"

// warningRecorder collects the warnings that a client receives.
type warningRecorder struct {
	mu       sync.Mutex
	warnings []string
}

func (h *warningRecorder) HandleWarningHeader(_ int, _, text string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.warnings = append(h.warnings, text)
}

func (h *warningRecorder) take() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	out := strings.Join(h.warnings, "\n")
	h.warnings = nil
	return out
}

// clientOf returns a client of a named administrator.
func clientOf(t *testing.T, user string, warnings rest.WarningHandler) client.Client {
	t.Helper()
	config := server.Config(t)
	config.Impersonate = rest.ImpersonationConfig{UserName: user, Groups: []string{"system:masters"}}
	config.WarningHandler = warnings
	c, err := client.New(config, client.Options{Scheme: kubeapi.Scheme(t)})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// freePort returns an unused port.
func freePort(t *testing.T) int {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", ":0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	return listener.Addr().(*net.TCPAddr).Port
}

// installOperator installs config/default, with a webhook Service whose endpoint is a port of this process. It returns
// that port and the operator's credentials.
func installOperator(t *testing.T, admin client.Client) (int, *rest.Config) {
	t.Helper()
	manifests.Install(t, admin, "default")
	port := freePort(t)
	endpoints := &discoveryv1.EndpointSlice{
		Namespace: naming.OperatorNamespace, GenerateName: "webhooks-",
		Labels:      map[string]string{discoveryv1.LabelServiceName: naming.WebhookService},
		AddressType: discoveryv1.AddressTypeIPv4,
		Endpoints:   []discoveryv1.Endpoint{{Addresses: []string{kubeapi.EndpointAddress}}},
		Ports:       []discoveryv1.EndpointPort{{Name: new(""), Port: new(int32(port)), Protocol: new(corev1.ProtocolTCP)}},
	}
	// An earlier run in this process left a stale endpoint.
	if err := admin.DeleteAllOf(t.Context(), &discoveryv1.EndpointSlice{}, client.InNamespace(naming.OperatorNamespace)); err != nil {
		t.Fatal(err)
	}
	if err := admin.Create(t.Context(), endpoints); err != nil {
		t.Fatal(err)
	}
	// The oldest supported API server finds a webhook only through Endpoints.
	legacy := corev1ac.Endpoints(naming.WebhookService, naming.OperatorNamespace).WithSubsets(corev1ac.EndpointSubset().
		WithAddresses(corev1ac.EndpointAddress().WithIP(kubeapi.EndpointAddress)).WithPorts(corev1ac.EndpointPort().WithPort(int32(port))))
	if err := admin.Apply(t.Context(), legacy, client.FieldOwner("test")); err != nil {
		t.Fatal(err)
	}
	config := server.Config(t)
	config.Impersonate = rest.ImpersonationConfig{UserName: serviceAccount}
	return port, config
}

// startWebhooks serves the webhooks with the operator's RBAC permissions. The returned function stops them.
func startWebhooks(t *testing.T, admin client.Client) (stop func()) {
	t.Helper()
	return startAuditedWebhooks(t, admin, nil)
}

func startAuditedWebhooks(t *testing.T, admin client.Client, auditor *audit.Recorder) (stop func()) {
	t.Helper()
	port, config := installOperator(t, admin)
	options := &operatorOptions{
		webhookPort: port, podNamespace: naming.OperatorNamespace, metricsAddress: "0", probeAddress: "0",
	}
	served := &pki.Store{}
	mgr, err := newManager(t.Context(), config, options, served)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	if err := addWebhooks(ctx, mgr, options, served, auditor); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- mgr.Start(ctx) }()
	return sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("the manager ended with %v", err)
		}
	})
}

func newCluster(namespace, name string) *mysqlv1.MySQLCluster {
	return &mysqlv1.MySQLCluster{
		Namespace: namespace, Name: name, Finalizers: []string{naming.Finalizer},
		Spec: mysqlv1.MySQLClusterSpec{Version: "9.7.4", Storage: mysqlv1.StorageSpec{Size: resource.MustParse("1Gi")}},
	}
}

// flat returns a v1alpha1 cluster.
func flat(t *testing.T, namespace, version string) *unstructured.Unstructured {
	t.Helper()
	object := &unstructured.Unstructured{}
	text := fmt.Sprintf(`
apiVersion: mysql.keelson.dev/v1alpha1
kind: MySQLCluster
metadata: {name: flat, namespace: %s}
spec:
  replicas: 3
  version: %s
  storageSize: 10Gi
  backup: {schedule: "0 2 * * *", retentionDays: 7, storagePath: "s3://bucket/flat"}
`, namespace, version)
	if err := yaml.Unmarshal([]byte(text), &object.Object); err != nil {
		t.Fatal(err)
	}
	return object
}

// rigidVolume creates a cluster's first PVC with a StorageClass that does not allow expansion, and returns that class's
// name.
func rigidVolume(t *testing.T, admin client.Client, namespace, cluster string) (class string) {
	t.Helper()
	rigid := &storagev1.StorageClass{GenerateName: "rigid-", Provisioner: "example.com/none"}
	if err := admin.Create(t.Context(), rigid); err != nil {
		t.Fatal(err)
	}
	claim := &corev1.PersistentVolumeClaim{
		Namespace: namespace, Name: naming.PVC(naming.Instance(cluster, 0)),
		Spec: corev1.PersistentVolumeClaimSpec{
			StorageClassName: &rigid.Name, AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
		},
	}
	if err := admin.Create(t.Context(), claim); err != nil {
		t.Fatal(err)
	}
	return rigid.Name
}

func TestWebhooksServeRequestsAndFailOpen(t *testing.T) {
	const timeout = 30 * time.Second
	g := gomega.NewWithT(t)
	admin, namespace := server.Client(t), server.Namespace(t)
	warnings := &warningRecorder{}
	alice := clientOf(t, "alice", warnings)
	stop := startWebhooks(t, admin)
	defer stop()
	g.Eventually(func() string {
		trial := newCluster(namespace, "trial")
		if err := alice.Create(t.Context(), trial, client.DryRunAll); err != nil {
			return err.Error()
		}
		return trial.Annotations[naming.AnnotationCreatedBy]
	}, timeout).Should(gomega.Equal("alice"), "the API server asks the webhooks")

	cluster := newCluster(namespace, "db")
	key := client.ObjectKeyFromObject(cluster)
	t.Run("the creator is recorded and immutable", func(t *testing.T) {
		if err := alice.Create(t.Context(), cluster); err != nil {
			t.Fatal(err)
		}
		cluster.Annotations = map[string]string{naming.AnnotationCreatedBy: "eve"}
		if err := clientOf(t, "eve", nil).Update(t.Context(), cluster); err != nil {
			t.Fatal(err)
		}
		if got := cluster.Annotations[naming.AnnotationCreatedBy]; got != "alice" {
			t.Errorf("the cluster is said to be created by %q, want alice", got)
		}
	})
	t.Run("a risky spec is admitted with a warning", func(t *testing.T) {
		warnings.take()
		risky := newCluster(namespace, "risky")
		risky.Spec.Replicas = new(int32(2))
		if err := alice.Create(t.Context(), risky, client.DryRunAll); err != nil {
			t.Fatal(err)
		}
		if got := warnings.take(); !strings.Contains(got, "spec.replicas: with two instances, writes block") {
			t.Errorf("the client was warned of %q, want two instances", got)
		}
	})
	t.Run("a spec that only the webhook can check is rejected with a message", func(t *testing.T) {
		small := newCluster(namespace, "small")
		small.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("100Mi")}
		if err := alice.Create(t.Context(), small); !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), "need at least 512Mi of memory") {
			t.Errorf("the API server answered %v, want a refusal that says how much memory is needed", err)
		}
	})
	t.Run("the scale subresource keeps to the rules without being asked about", func(t *testing.T) {
		scaled := &mysqlv1.MySQLCluster{Namespace: namespace, Name: "db"}
		tooMany := client.RawPatch("application/merge-patch+json", []byte(`{"spec":{"replicas":10}}`))
		if err := alice.SubResource("scale").Patch(t.Context(), scaled, tooMany); err == nil || !strings.Contains(err.Error(), "less than or equal to 9") {
			t.Errorf("the API server answered %v, want a refusal", err)
		}
	})

	t.Run("a size that the volumes cannot have is refused", func(t *testing.T) {
		rigid := rigidVolume(t, admin, namespace, "db")
		db := &mysqlv1.MySQLCluster{Namespace: namespace, Name: "db"}
		grow := client.RawPatch("application/merge-patch+json", []byte(`{"spec":{"storage":{"size":"20Gi"}}}`))
		if err := alice.Patch(t.Context(), db, grow); !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), "does not allow expansion") {
			t.Errorf("the API server answered %v, want a refusal that names the StorageClass", err)
		}
		grow = client.RawPatch("application/merge-patch+json", []byte(`{"spec":{"storage":{"maxSize":"20Gi"}}}`))
		if err := alice.Patch(t.Context(), db, grow); !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), "does not allow expansion") {
			t.Errorf("maxSize was accepted for volumes that cannot be expanded: the API server answered %v", err)
		}
		another := newCluster(namespace, "another")
		another.Spec.Storage.StorageClassName, another.Spec.Storage.MaxSize = &rigid, new(resource.MustParse("20Gi"))
		if err := alice.Create(t.Context(), another); !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), "does not allow expansion") {
			t.Errorf("a new cluster whose volumes cannot grow may let them: the API server answered %v", err)
		}
		another.Spec.Storage.StorageClassName = new("to-come")
		if err := alice.Create(t.Context(), another, client.DryRunAll); err != nil {
			t.Errorf("its StorageClass is applied a moment later: the API server answered %v", err)
		}
	})

	flatKey := client.ObjectKey{Namespace: namespace, Name: "flat"}
	t.Run("a flat manifest is admitted, unless its MySQL is too old", func(t *testing.T) {
		if err := alice.Create(t.Context(), flat(t, namespace, "8.0.31")); !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), "supported from 8.0.32") {
			t.Errorf("the API server answered %v, want a refusal that says why", err)
		}
		if err := alice.Create(t.Context(), flat(t, namespace, "8.4.6")); err != nil {
			t.Fatal(err)
		}
		stored := &mysqlv1.MySQLCluster{}
		if err := admin.Get(t.Context(), flatKey, stored); err != nil {
			t.Fatal(err)
		}
		if size := stored.Spec.Storage.Size.String(); size != "10Gi" || stored.Spec.Version != "8.4.6" {
			t.Errorf("in v1 it is MySQL %s on %s, want 8.4.6 on 10Gi", stored.Spec.Version, size)
		}
		if got := stored.Annotations[naming.AnnotationCreatedBy]; got != "alice" {
			t.Errorf("it is said to be created by %q, want alice", got)
		}
		if err := alice.Get(t.Context(), flatKey, flat(t, namespace, "")); err != nil {
			t.Errorf("it cannot be read as it was written: %v", err)
		}
	})
	t.Run("backup objects", func(t *testing.T) { testBackupAdmission(t, alice, warnings) })
	t.Run("names of Secrets", func(t *testing.T) { testSecretNameAdmission(t, alice) })

	stop()
	t.Run("the status of a v1alpha1 cluster is writable without the conversion webhook", func(t *testing.T) {
		if err := admin.Get(t.Context(), flatKey, flat(t, namespace, "")); err == nil {
			t.Error("something still converts, and this test proves nothing")
		}
		stored := &mysqlv1.MySQLCluster{}
		if err := admin.Get(t.Context(), flatKey, stored); err != nil {
			t.Fatal(err)
		}
		stored.Status.HA = &mysqlv1.HAStatus{Epoch: 7}
		if err := admin.Status().Update(t.Context(), stored); err != nil {
			t.Errorf("status.ha cannot be written, and nothing could fail over: %v", err)
		}
		// Otherwise another test's operator would reconcile it.
		if err := admin.Delete(t.Context(), stored); err != nil {
			t.Errorf("it cannot be deleted: %v", err)
		}
	})
	t.Run("without an operator the status is written", func(t *testing.T) {
		if err := admin.Get(t.Context(), key, cluster); err != nil {
			t.Fatal(err)
		}
		cluster.Status.HA = &mysqlv1.HAStatus{Epoch: 7}
		if err := admin.Status().Update(t.Context(), cluster); err != nil {
			t.Errorf("status.ha cannot be written, and nothing could fail over: %v", err)
		}
	})
	t.Run("without an operator a cluster can be changed, and the CRD rules apply", func(t *testing.T) {
		cluster.Spec.Version = "8.0.31"
		if err := alice.Update(t.Context(), cluster); !apierrors.IsInvalid(err) {
			t.Errorf("MySQL 8.0.31 was answered with %v, want a refusal", err)
		}
		cluster.Spec.Version = "9.7.5"
		if err := alice.Update(t.Context(), cluster); err != nil {
			t.Errorf("a good change was refused: %v", err)
		}
	})
	t.Run("without an operator a finalizer can be removed", func(t *testing.T) {
		if err := alice.Delete(t.Context(), cluster); err != nil {
			t.Fatal(err)
		}
		if err := admin.Get(t.Context(), key, cluster); err != nil {
			t.Fatal(err)
		}
		cluster.Finalizers = nil
		if err := admin.Update(t.Context(), cluster); err != nil {
			t.Errorf("the finalizer cannot be removed: %v", err)
		}
		if err := admin.Get(t.Context(), key, cluster); !apierrors.IsNotFound(err) {
			t.Errorf("the cluster is still there: %v", err)
		}
	})
}
