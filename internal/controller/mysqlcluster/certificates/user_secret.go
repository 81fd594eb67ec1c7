// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"context"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki/servercert"
)

const (
	// userSecretInterval is how often a Secret of spec.tls.secretRef is read if the cache does not select it.
	userSecretInterval = 5 * time.Minute
	// rejectedSecretInterval replaces it while the Secret is missing or unusable.
	rejectedSecretInterval = 30 * time.Second
)

// UserSecrets remembers the last check of each cluster's Secret, so that a reconcile costs no API request.
type UserSecrets struct{ byCluster sync.Map }

// Forget drops the last check of a deleted cluster.
func (u *UserSecrets) Forget(cluster client.ObjectKey) { u.byCluster.Delete(cluster) }

// checkedSecret is the result of one check. Either certificate or problem is set.
type checkedSecret struct {
	version     string // of the cluster's spec and of the cached Secret
	until       time.Time
	certificate *servercert.Certificate
	problem     error
}

// checkUserSecret validates the named Secret. One with the cluster label is in the cache, and a change takes effect at
// once. Any other is polled, because watching it would take a watch for each cluster, or one on all Secrets.
func (p *pass) checkUserSecret(ctx context.Context, name string) checkedSecret {
	cluster, key := client.ObjectKeyFromObject(p.Cluster), client.ObjectKey{Namespace: p.Cluster.Namespace, Name: name}
	secret := &corev1.Secret{}
	err := p.Client.Get(ctx, key, secret)
	version := fmt.Sprint(p.Cluster.UID, "/", p.Cluster.Generation, "/", name, "/", secret.ResourceVersion)
	stored, _ := p.UserSecrets.byCluster.Load(cluster)
	last, _ := stored.(checkedSecret)
	if last.version == version && p.Now.Before(last.until) {
		return last
	}
	if err != nil {
		err = p.Uncached.Get(ctx, key, secret)
	}
	out := checkedSecret{version: version, until: p.Now.Add(rejectedSecretInterval)}
	switch {
	case apierrors.IsNotFound(err):
		out.problem = fmt.Errorf("it does not exist; create it in namespace %s with the keys tls.crt and tls.key", key.Namespace)
	case err != nil:
		out.problem = fmt.Errorf("it could not be read, which the operator retries: %w", err)
	default:
		out.certificate, out.problem = servercert.Validate(servercert.Input{
			Cert: secret.Data[corev1.TLSCertKey], Key: secret.Data[corev1.TLSPrivateKeyKey], CA: secret.Data[naming.KeyCACert],
			Names: p.Cluster.Spec.TLS.ExtraDNSNames, ClusterCA: p.out.CA.Bundle, Now: p.Now,
		})
	}
	if out.certificate != nil {
		out.until = p.Now.Add(userSecretInterval)
		if _, expiry := servercert.Describe(out.certificate.PEM); expiry.Add(-servercert.ExpiryMargin).Before(out.until) {
			out.until = expiry.Add(-servercert.ExpiryMargin)
		}
	}
	p.UserSecrets.byCluster.Store(cluster, out)
	return out
}
