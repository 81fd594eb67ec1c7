// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/onsi/gomega"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	controllermetrics "sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

// server is the API server of this package's tests.
var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

// operatorUser is the operator's identity in these tests. It has only the generated role.
const operatorUser = "operator-under-test"

// bindRole grants operatorUser exactly the permissions in config/rbac/role.yaml.
func bindRole(t *testing.T, c client.Client) {
	t.Helper()
	text, err := os.ReadFile("../../config/rbac/role.yaml")
	if err != nil {
		t.Fatal(err)
	}
	role := &rbacv1.ClusterRole{}
	if err := yaml.Unmarshal(text, role); err != nil {
		t.Fatal(err)
	}
	binding := &rbacv1.ClusterRoleBinding{
		Name:     operatorUser,
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role.Name},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: operatorUser}},
	}
	for _, object := range []client.Object{role, binding} {
		if err := c.Create(t.Context(), object); err != nil {
			t.Fatal(err)
		}
	}
	config := server.Config(t)
	config.Impersonate.UserName = operatorUser
	bearer, err := client.New(config, client.Options{Scheme: kubeapi.Scheme(t)})
	if err != nil {
		t.Fatal(err)
	}
	gomega.NewWithT(t).Eventually(func() error { return bearer.List(t.Context(), &mysqlv1.MySQLClusterList{}) }, 30*time.Second).
		Should(gomega.Succeed(), "the role takes effect after a short delay")
}

// watchedTransport counts the operator's writes and the requests it was not allowed to make.
type watchedTransport struct {
	next      http.RoundTripper
	writes    atomic.Int64
	lastWrite atomic.Pointer[string]
	forbidden atomic.Pointer[string]
}

func (w *watchedTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := w.next.RoundTrip(request)
	if err == nil && response.StatusCode == http.StatusForbidden {
		what := request.Method + " " + request.URL.Path
		w.forbidden.Store(&what)
	}
	if request.Method != http.MethodGet && !strings.Contains(request.URL.Path, "/events") {
		w.writes.Add(1)
		w.lastWrite.Store(new(request.Method + " " + request.URL.RequestURI()))
	}
	return response, err
}

// startOperatorUnderTest runs the whole operator as operatorUser, until the test ends.
func startOperatorUnderTest(t *testing.T) *watchedTransport {
	t.Helper()
	config := server.Config(t)
	config.Impersonate = rest.ImpersonationConfig{UserName: operatorUser}
	watched := &watchedTransport{}
	config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		watched.next = next
		return watched
	})
	options, err := parseOperatorOptions([]string{
		"--operator-image=ghcr.io/keelson-dev/mysql-operator:test", "--health-probe-bind-address=0",
	}, func(string) string { return "" })
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- startOperator(t.Context(), config, options) }()
	t.Cleanup(func() {
		if err := <-ended; err != nil { // t.Context is canceled by now
			t.Errorf("operator ended with %v", err)
		}
	})
	return watched
}

func reconciles(t *testing.T) float64 {
	t.Helper()
	families, err := controllermetrics.Registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	var sum float64
	for _, family := range families {
		if family.GetName() != "mysql_operator_reconciles_total" {
			continue
		}
		for _, m := range family.GetMetric() {
			sum += m.GetCounter().GetValue()
		}
	}
	return sum
}

func TestOperatorConvergesWithItsGeneratedRole(t *testing.T) {
	const timeout = 60 * time.Second
	g := gomega.NewWithT(t)
	admin := server.Client(t)
	bindRole(t, admin)
	watched := startOperatorUnderTest(t)
	key := types.NamespacedName{Namespace: server.Namespace(t), Name: "db"}
	cluster := &mysqlv1.MySQLCluster{
		Namespace: key.Namespace, Name: key.Name,
		Spec: mysqlv1.MySQLClusterSpec{Version: "9.7.4", Storage: mysqlv1.StorageSpec{Size: resource.MustParse("1Gi")}},
	}
	if err := admin.Create(t.Context(), cluster); err != nil {
		t.Fatal(err)
	}
	g.Eventually(func() string {
		if err := admin.Get(t.Context(), key, cluster); err != nil {
			return err.Error()
		}
		return cluster.Status.Phase
	}, timeout).Should(gomega.Equal("Pending"), "nothing runs the pods here, so the cluster waits")

	// A deleted child is noticed through the watch and comes back.
	service := &corev1.Service{Namespace: key.Namespace, Name: naming.ServiceRW(key.Name)}
	if err := admin.Delete(t.Context(), service); err != nil {
		t.Fatal(err)
	}
	g.Eventually(func() error {
		return admin.Get(t.Context(), client.ObjectKeyFromObject(service), service)
	}, timeout).Should(gomega.Succeed())

	// The backup controller creates its objects independently of the cluster's status.
	for name, object := range map[string]client.Object{
		naming.SecretBackup(key.Name): &corev1.Secret{}, naming.BackupNetworkPolicy(key.Name): &networkingv1.NetworkPolicy{},
	} {
		g.Eventually(func() error {
			return admin.Get(t.Context(), client.ObjectKey{Namespace: key.Namespace, Name: name}, object)
		}, timeout).Should(gomega.Succeed())
	}

	g.Eventually(func() error {
		return admin.Get(t.Context(), client.ObjectKey{Name: naming.AccessPolicy}, &admissionregistrationv1.ValidatingAdmissionPolicyBinding{})
	}, timeout).Should(gomega.Succeed(), "the operator installs the admission policy")

	// Once all controllers have finished, a reconcile has nothing to write.
	g.Eventually(func() string {
		writes, before := watched.writes.Load(), reconciles(t)
		g.Eventually(func() float64 { return reconciles(t) }, timeout).Should(gomega.BeNumerically(">", before+2))
		if watched.writes.Load() != writes {
			return *watched.lastWrite.Load()
		}
		return ""
	}, timeout).Should(gomega.BeEmpty(), "reconciles of a cluster at rest keep writing")

	if err := admin.Delete(t.Context(), cluster); err != nil {
		t.Fatal(err)
	}
	g.Eventually(func() bool {
		return apierrors.IsNotFound(admin.Get(t.Context(), key, cluster))
	}, timeout).Should(gomega.BeTrue(), "the finalizer goes when there are no pods")
	if what := watched.forbidden.Load(); what != nil {
		t.Errorf("the operator's role does not let it %s", *what)
	}
}

// Without a logger, errors of the webhook certificate keeper would be lost.
func TestRunnablesHaveALogger(t *testing.T) {
	mgr, _ := startElected(t, server.Namespace(t))
	warningRecorder := make(chan error, 1)
	err := mgr.Add(manager.RunnableFunc(func(ctx context.Context) error {
		_, err := logr.FromContext(ctx)
		warningRecorder <- err
		return nil
	}))
	if err != nil {
		t.Fatal(err)
	}
	if err := <-warningRecorder; err != nil {
		t.Error(err)
	}
}

// A Kubernetes cluster may have thousands of unrelated PrometheusRules.
func TestUnrelatedObjectsAreNotCached(t *testing.T) {
	mgr, _ := startElected(t, server.Namespace(t))
	awaitElected(t, mgr) // the cache is running by then
	for _, c := range []struct {
		labels map[string]string
		held   bool
	}{
		{nil, false},
		{map[string]string{naming.LabelCluster: "db"}, true},
	} {
		object := &corev1.LimitRange{Namespace: server.Namespace(t), Name: "of-a-kind", Labels: c.labels}
		if err := server.Client(t).Create(t.Context(), object); err != nil {
			t.Fatal(err)
		}
		gomega.NewWithT(t).Eventually(func() bool {
			return mgr.GetClient().Get(t.Context(), client.ObjectKeyFromObject(object), &corev1.LimitRange{}) == nil
		}, time.Minute).Should(gomega.Equal(c.held), "labels %v", c.labels)
	}
}
