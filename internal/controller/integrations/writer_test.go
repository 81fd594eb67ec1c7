// SPDX-License-Identifier: Apache-2.0

package integrations

import (
	"context"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/rest"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

// server is the API server of this package's tests.
var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

// newWriter returns a Writer with exactly the permissions that OLM grants the operator, less the withheld verbs.
func newWriter(t *testing.T, withheld ...string) *Writer {
	t.Helper()
	text, err := os.ReadFile("../../../bundle/manifests/keelson-mysql-operator.clusterserviceversion.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var bundle struct {
		Spec struct {
			Install struct {
				Spec struct {
					ClusterPermissions []struct {
						ServiceAccountName string              `json:"serviceAccountName"`
						Rules              []rbacv1.PolicyRule `json:"rules"`
					} `json:"clusterPermissions"`
				} `json:"spec"`
			} `json:"install"`
		} `json:"spec"`
	}
	if err := yaml.Unmarshal(text, &bundle); err != nil {
		t.Fatal(err)
	}
	admin, namespace := server.Client(t), server.Namespace(t)
	for _, granted := range bundle.Spec.Install.Spec.ClusterPermissions {
		name := namespace + "-" + granted.ServiceAccountName
		for i := range granted.Rules {
			rule := &granted.Rules[i]
			rule.Verbs = slices.DeleteFunc(rule.Verbs, func(verb string) bool { return len(rule.Verbs) > 1 && slices.Contains(withheld, verb) })
		}
		create(t, admin, &rbacv1.ClusterRole{Name: name, Rules: granted.Rules})
		create(t, admin, &rbacv1.ClusterRoleBinding{
			Name:     name,
			RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: name},
			Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: namespace, Name: granted.ServiceAccountName}},
		})
		create(t, admin, account(namespace, granted.ServiceAccountName))
	}
	config := server.Config(t)
	config.Impersonate = rest.ImpersonationConfig{UserName: "system:serviceaccount:" + namespace + ":" + naming.OperatorAccount}
	c, err := client.New(config, client.Options{Scheme: kubeapi.Scheme(t)})
	if err != nil {
		t.Fatal(err)
	}
	return &Writer{Client: c, Namespace: namespace, Clock: clocktesting.NewFakeClock(time.Unix(0, 0))}
}

func account(namespace, name string) *corev1.ServiceAccount {
	return &corev1.ServiceAccount{Namespace: namespace, Name: name}
}

func create(t *testing.T, c client.Client, object client.Object) {
	t.Helper()
	if err := c.Create(t.Context(), object); err != nil {
		t.Fatal(err)
	}
}

// The Prometheus operator may be installed later, or never.
func TestEveryKindIsWrittenOnceItExists(t *testing.T) {
	w := newWriter(t)
	everywhere := []string{"ConfigMap", "NetworkPolicy", "NetworkPolicy", "Secret"}
	for _, step := range []struct {
		before func()
		want   []string
	}{
		{func() {}, everywhere},
		{func() { server.Install(t, "monitoring.coreos.com", "v1", "ServiceMonitor") }, append(slices.Clone(everywhere), "ServiceMonitor")},
	} {
		step.before()
		if err := w.Write(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := written(t, w.Namespace); !slices.Equal(got, step.want) {
			t.Errorf("there are %q, want %q", got, step.want)
		}
	}
}

// Until they are garbage-collected, the objects belong to the deleted ServiceAccount, and OpenShift requires delete
// permission to change their owner. The operator lacks it only for optional kinds, so the test withholds it for all.
func TestReinstalledOperatorRetriesWithinSeconds(t *testing.T) {
	w, admin := newWriter(t, "delete"), server.Client(t)
	if err := w.Write(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := admin.Delete(t.Context(), account(w.Namespace, naming.OperatorAccount)); err != nil {
		t.Fatal(err)
	}
	create(t, admin, account(w.Namespace, naming.OperatorAccount))
	if err := w.Write(t.Context()); err == nil {
		t.Fatal("this API server lets the operator change every owner, so the test shows nothing")
	}

	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- w.Start(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	g := gomega.NewWithT(t)
	clock := w.Clock.(*clocktesting.FakeClock)
	g.Eventually(clock.HasWaiters, time.Minute).Should(gomega.BeTrue(), "it waits after an error")
	collect(t, admin, w.Namespace)
	clock.Step(kube.IntegrationsInterval + kube.IntegrationsInterval/10)
	g.Eventually(func() int { return len(written(t, w.Namespace)) }, time.Minute).Should(gomega.BeNumerically(">=", 4))
}

// collect deletes the objects, as the garbage collector does when their owner is gone; none runs here.
func collect(t *testing.T, c client.Client, namespace string) {
	t.Helper()
	objects, err := parse(manifests)
	if err != nil {
		t.Fatal(err)
	}
	for _, object := range objects {
		object.SetNamespace(namespace)
		if err := c.Delete(t.Context(), object); client.IgnoreNotFound(err) != nil && !meta.IsNoMatchError(err) {
			t.Fatal(err)
		}
	}
}

// written lists the kinds of the objects that are there and belong to the operator's account.
func written(t *testing.T, namespace string) (kinds []string) {
	t.Helper()
	c, owner := server.Client(t), account(namespace, naming.OperatorAccount)
	if err := c.Get(t.Context(), client.ObjectKeyFromObject(owner), owner); err != nil {
		t.Fatal(err)
	}
	objects, err := parse(manifests)
	if err != nil {
		t.Fatal(err)
	}
	for _, object := range objects {
		err := c.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: object.GetName()}, object)
		if err != nil {
			continue // not there
		}
		if owners := object.GetOwnerReferences(); len(owners) != 1 || owners[0].UID != owner.GetUID() {
			t.Errorf("owners of %s %s are %v, want the operator's account", object.GetKind(), object.GetName(), owners)
		}
		kinds = append(kinds, object.GetKind())
	}
	slices.Sort(kinds)
	return kinds
}
