// SPDX-License-Identifier: Apache-2.0

package webhookcerts

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// Keeper maintains the webhook certificate. It runs on every replica, because the standby also serves webhooks.
type Keeper struct {
	// Client is uncached. The manager's cache holds none of these objects, and syncs only after the webhooks are served.
	Client client.WithWatch
	// Namespace is the operator's namespace.
	Namespace string
	Clock     clock.WithTicker
	// Served receives the certificate. It is separate because the webhook server is created before the manager and the
	// client.
	Served *pki.Store

	// caPEM is the CA that signed the served certificate.
	caPEM []byte
}

var (
	_ manager.Runnable               = (*Keeper)(nil)
	_ manager.LeaderElectionRunnable = (*Keeper)(nil)
)

// NeedLeaderElection returns false, so that every replica runs the keeper.
func (*Keeper) NeedLeaderElection() bool { return false }

// Serve configures a server to read its certificate from a source at each handshake.
func Serve(from pki.Source) func(*tls.Config) {
	return func(config *tls.Config) {
		config.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			material, err := from.Material()
			if err != nil {
				return nil, err
			}
			return &material.Certificate, nil
		}
	}
}

// Reconcile updates the Secret, the CA bundles and the served certificate, and returns the next renewal time. It is
// also called before the manager starts, because the caches may need the conversion webhook to sync.
func (k *Keeper) Reconcile(ctx context.Context) (time.Time, error) {
	want, err := k.ensureSecret(ctx)
	if err != nil {
		return time.Time{}, err
	}
	err = k.injectAll(ctx, want.bundle)
	if err == nil || k.caPEM == nil || bytes.Equal(k.caPEM, want.ca.CertPEM()) {
		if setErr := k.Served.Set(want.pair, want.bundle); setErr != nil {
			return time.Time{}, errors.Join(err, fmt.Errorf("serve new certificate: %w", setErr))
		}
		k.caPEM = want.ca.CertPEM()
	}
	if err != nil {
		return time.Time{}, err
	}
	return want.renewal()
}

// ensureSecret creates or renews the Secret and returns its content. If two replicas write at once, one gets a conflict
// and uses the other's content.
func (k *Keeper) ensureSecret(ctx context.Context) (want content, err error) {
	isTaken := func(err error) bool { return apierrors.IsAlreadyExists(err) || apierrors.IsConflict(err) }
	err = retry.OnError(retry.DefaultRetry, isTaken, func() error {
		want, err = k.tryEnsureSecret(ctx)
		return err
	})
	return want, err
}

func (k *Keeper) tryEnsureSecret(ctx context.Context) (content, error) {
	live := &corev1.Secret{}
	key := types.NamespacedName{Namespace: k.Namespace, Name: naming.WebhookSecret}
	err := k.Client.Get(ctx, key, live)
	if client.IgnoreNotFound(err) != nil {
		return content{}, fmt.Errorf("read Secret %s: %w", key.Name, err)
	}
	missing := err != nil
	want, err := current(live.Data, k.request(), k.Clock.Now())
	if err != nil {
		return content{}, err
	}
	data, err := want.data()
	switch {
	case err != nil:
		return content{}, err
	case missing:
		live = &corev1.Secret{
			Namespace: key.Namespace, Name: key.Name, Labels: map[string]string{
				naming.LabelAppName: "mysql-operator", naming.LabelAppManagedBy: naming.AppManagedBy,
			},
			Type: corev1.SecretTypeTLS, Data: data,
		}
		if err := k.Client.Create(ctx, live, client.FieldOwner(naming.OwnerWebhook)); err != nil {
			return content{}, fmt.Errorf("create Secret %s: %w", key.Name, err)
		}
	case !same(live.Data, data):
		before := live.DeepCopy()
		live.Data = data
		if err := kube.PatchExact(ctx, k.Client, before, live, naming.OwnerWebhook); err != nil {
			return content{}, err
		}
	}
	return want, nil
}

// request returns the certificate request for the webhook Service's DNS name.
func (k *Keeper) request() pki.Request {
	return pki.Request{
		Identity: pki.Identity{Namespace: k.Namespace, Cluster: "webhook", Role: naming.IdentityOperator},
		DNSNames: []string{naming.ServiceHost(k.Namespace, naming.WebhookService)},
	}
}

// Start reconciles until ctx is canceled. Errors are logged and do not stop the operator.
func (k *Keeper) Start(ctx context.Context) error {
	changed := make(chan struct{}, 1)
	done := k.watchAll(ctx, changed)
	defer done()
	for {
		timer := k.Clock.NewTimer(k.pause(ctx))
		select {
		case <-ctx.Done():
			timer.Stop()
			return nil
		case <-timer.C():
		case <-changed:
			timer.Stop()
		}
	}
}

// pause reconciles once and returns how long to wait for a change before the next reconcile.
func (k *Keeper) pause(ctx context.Context) time.Duration {
	next, err := k.Reconcile(ctx)
	if err == nil {
		return next.Sub(k.Clock.Now())
	}
	if ctx.Err() == nil {
		logr.FromContextOrDiscard(ctx).Error(err, "Failed to reconcile the webhook certificate")
	}
	return retryAfter(err)
}

// retryAfter returns the retry delay for an error. A missing RBAC permission is unlikely to be granted soon.
func retryAfter(err error) time.Duration {
	if apierrors.IsForbidden(err) {
		return kube.FeatureInterval
	}
	return kube.CertificateInterval
}
