// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
)

// +kubebuilder:rbac:groups="",resources=secrets,verbs=create;get;list;patch;watch
// +kubebuilder:rbac:groups=networking.k8s.io,resources=networkpolicies,verbs=create;delete;get;list;patch;watch

// reconcileSecret writes the credentials of backup pods. Every cluster has them, because a MySQLBackup or a restore
// does not require spec.backup. In a paused cluster an existing certificate is still renewed.
func (r *Reconciler) reconcileSecret(ctx context.Context, s *state) error {
	name := s.cluster.Name
	var ca, tls, internal, live corev1.Secret
	for secret, into := range map[string]*corev1.Secret{
		naming.SecretCA(name): &ca, naming.SecretTLS(name): &tls,
		naming.SecretInternal(name): &internal, naming.SecretBackup(name): &live,
	} {
		// Find confirms a cache miss. Otherwise a certificate that was just stored would be issued again.
		err := r.Client.Find(ctx, client.ObjectKey{Namespace: s.cluster.Namespace, Name: secret}, into)
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("get Secret %s: %w", secret, err)
		}
	}
	bundle, clone := tls.Data[naming.KeyCACert], internal.Data[naming.KeyClonePassword]
	issuer, invalid := pki.ParseCA(ca.Data[naming.KeyCACert], ca.Data[naming.KeyCAKey])
	if invalid != nil || len(bundle) == 0 || len(clone) == 0 || s.paused && live.Name == "" {
		return nil //nolint:nilerr // The cluster controller creates these Secrets and reports an invalid CA.
	}
	pair, err := renew(issuer, bundle, &live, s)
	if err != nil {
		return err
	}
	want := resources.OwnedSecret(r.input(s), naming.SecretBackup(name), map[string][]byte{
		naming.KeyCACert:          bundle,
		naming.KeyTLSCert:         pair.CertPEM,
		naming.KeyTLSKey:          pair.KeyPEM,
		naming.KeyBackupPassword:  []byte(naming.BackupPassword(string(clone))),
		naming.KeyCatchupPassword: internal.Data[naming.KeyCatchupPassword],
	})
	_, _, err = kube.Apply(ctx, r.Client, naming.OwnerBackup, kube.Secrets(), want)
	return err
}

// renew returns the certificate in the Secret, or a new one if that is missing or stale.
func renew(issuer pki.CA, bundle []byte, live *corev1.Secret, s *state) (pki.Pair, error) {
	pair := pki.Pair{CertPEM: live.Data[naming.KeyTLSCert], KeyPEM: live.Data[naming.KeyTLSKey]}
	request := pki.ClientRequest(s.cluster.Namespace, s.cluster.Name, naming.IdentityBackup)
	if s.cluster.Spec.IsImported() { // the feed presents this certificate to the primary
		request.DNSNames = []string{naming.ServiceHost(s.cluster.Namespace, naming.ServiceFeed(s.cluster.Name))}
	}
	if s.cluster.Spec.Sites != nil {
		request.DNSNames = []string{naming.ServiceHost(s.cluster.Namespace, naming.SiteAgent(s.cluster.Name))}
	}
	if issuer.StaleAmong(bundle, pair, request, s.now) == "" {
		return pair, nil
	}
	return issuer.Issue(request, s.now)
}

func (r *Reconciler) reconcileNetworkPolicy(ctx context.Context, s *state) error {
	if !resources.WantsNetworkPolicies(s.cluster) {
		return kube.DeleteOwned(ctx, r.Client, s.cluster, naming.BackupNetworkPolicy(s.cluster.Name), &networkingv1.NetworkPolicy{})
	}
	_, _, err := kube.Apply(ctx, r.Client, naming.OwnerBackup, kube.NetworkPolicies(), backuppod.NetworkPolicy(r.input(s)))
	return err
}

func (r *Reconciler) reconcileService(ctx context.Context, s *state) error {
	_, _, err := kube.Apply(ctx, r.Client, naming.OwnerBackup, kube.Services(), backuppod.Service(s.cluster))
	return err
}
