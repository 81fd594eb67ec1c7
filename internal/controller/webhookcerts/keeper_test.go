// SPDX-License-Identifier: Apache-2.0

package webhookcerts

import (
	"bytes"
	"context"
	"errors"
	"testing"
	"time"

	"github.com/onsi/gomega"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
	"github.com/keelson-dev/mysql-operator/internal/testing/manifests"
)

// server is the API server of this package's tests.
var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

// newClient returns a client for an administrator or another user.
func newClient(t *testing.T, user string) client.WithWatch {
	t.Helper()
	config := server.Config(t)
	config.Impersonate = rest.ImpersonationConfig{UserName: user}
	c, err := client.NewWithWatch(config, client.Options{Scheme: kubeapi.Scheme(t)})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func newKeeper(c client.WithWatch, namespace string, ticks clock.WithTicker) *Keeper {
	return &Keeper{Client: c, Namespace: namespace, Clock: ticks, Served: &pki.Store{}}
}

// served returns the certificate that the next handshake gets.
func served(t *testing.T, k *Keeper) []byte {
	t.Helper()
	material, err := k.Served.Material()
	if err != nil {
		t.Fatal(err)
	}
	return material.Certificate.Certificate[0]
}

// trusted returns every caBundle that the API server has.
func trusted(t *testing.T, c client.Client) [][]byte {
	t.Helper()
	var out [][]byte
	for _, bundleHolder := range bundleHolders() {
		if err := c.Get(t.Context(), types.NamespacedName{Name: bundleHolder.name}, bundleHolder.object); err != nil {
			t.Fatal(err)
		}
		for _, bundle := range bundleHolder.bundles() {
			out = append(out, *bundle)
		}
	}
	return out
}

func secret(t *testing.T, c client.Client, namespace string) *corev1.Secret {
	t.Helper()
	out := &corev1.Secret{}
	if err := c.Get(t.Context(), types.NamespacedName{Namespace: namespace, Name: naming.WebhookSecret}, out); err != nil {
		t.Fatal(err)
	}
	return out
}

// Otherwise each replica would replace the CA bundle that the other one needs.
func TestReplicasAgreeOnOneCA(t *testing.T) {
	c, namespace := newClient(t, ""), server.Namespace(t)
	manifests.Install(t, c, "default")
	const replicas = 4
	var keepers []*Keeper
	ended := make(chan error, replicas)
	for range replicas {
		k := newKeeper(c, namespace, clock.RealClock{})
		keepers = append(keepers, k)
		go func() {
			_, err := k.Reconcile(t.Context())
			ended <- err
		}()
	}
	for range replicas {
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
	for _, k := range keepers[1:] {
		if !bytes.Equal(served(t, keepers[0]), served(t, k)) {
			t.Error("two replicas serve different certificates")
		}
	}
	all := trusted(t, c)
	if len(all) != 12 {
		t.Errorf("%d CA bundles are set, want 12: two for defaulting, validation of seven kinds, access, audit, conversion", len(all))
	}
	for _, bundle := range all {
		if !bytes.Equal(bundle, secret(t, c, namespace).Data[naming.KeyCACert]) {
			t.Error("the API server trusts another CA than the Secret's")
		}
	}
}

// Installing the manifests with `kubectl replace` clears caBundle.
func TestClearedCABundleIsRestored(t *testing.T) {
	g := gomega.NewWithT(t)
	c, namespace := newClient(t, ""), server.Namespace(t)
	manifests.Install(t, c, "default")
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	k := newKeeper(c, namespace, clock.RealClock{})
	go func() { ended <- k.Start(ctx) }()
	isTrusted := func() bool {
		for _, bundle := range trusted(t, c) {
			if len(bundle) == 0 {
				return false
			}
		}
		return true
	}
	const timeout = 30 * time.Second
	g.Eventually(isTrusted, timeout).Should(gomega.BeTrue())
	configuration := &admissionregistrationv1.ValidatingWebhookConfiguration{}
	if err := c.Get(t.Context(), types.NamespacedName{Name: naming.WebhookValidating}, configuration); err != nil {
		t.Fatal(err)
	}
	configuration.Webhooks[0].ClientConfig.CABundle = nil
	if err := c.Update(t.Context(), configuration); err != nil {
		t.Fatal(err)
	}
	g.Eventually(isTrusted, timeout).Should(gomega.BeTrue())
	cancel()
	if err := <-ended; err != nil {
		t.Errorf("Start() = %v, want nil: the operator would end with it", err)
	}
}

// An administrator may write caBundle manually.
func TestCertificateIsServedWithoutPermissions(t *testing.T) {
	admin, nobody, namespace := newClient(t, ""), newClient(t, "nobody"), server.Namespace(t)
	manifests.Install(t, admin, "default")
	forbidding := interceptor.NewClient(admin, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
			if _, ok := object.(*corev1.Secret); !ok {
				return nobody.Get(ctx, key, object, options...)
			}
			return c.Get(ctx, key, object, options...)
		},
	})
	k := newKeeper(forbidding, namespace, clock.RealClock{})
	if _, err := k.Reconcile(t.Context()); !apierrors.IsForbidden(err) {
		t.Errorf("Look() = %v, want what the API server forbids", err)
	}
	served(t, k)
}

// The API server would reject the new certificate until it has the new CA.
func TestNothingIsServedBeforeItIsTrusted(t *testing.T) {
	admin, namespace := newClient(t, ""), server.Namespace(t)
	manifests.Install(t, admin, "default")
	broken := errors.New("the connection broke")
	fails := false
	c := interceptor.NewClient(admin, interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, object client.Object, patch client.Patch, options ...client.PatchOption) error {
			if _, ok := object.(*corev1.Secret); !ok && fails {
				return broken
			}
			return c.Patch(ctx, object, patch, options...)
		},
	})
	fake := clocktesting.NewFakeClock(start())
	k := newKeeper(c, namespace, fake)
	next, err := k.Reconcile(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if early := next.Sub(start()); early < 55*day || early > 65*day {
		t.Errorf("the next look is due after %v, want about 60 days of 90", early)
	}
	first := served(t, k)
	fake.SetTime(start().Add(7 * 365 * day))
	fails = true
	if _, err := k.Reconcile(t.Context()); !errors.Is(err, broken) {
		t.Fatalf("Look() = %v, want %v", err, broken)
	}
	if !bytes.Equal(first, served(t, k)) {
		t.Error("a certificate is served before its CA is trusted")
	}
	fails = false
	if _, err := k.Reconcile(t.Context()); err != nil {
		t.Fatal(err)
	}
	if bytes.Equal(first, served(t, k)) {
		t.Error("the old certificate is served although the new CA is trusted")
	}
}
