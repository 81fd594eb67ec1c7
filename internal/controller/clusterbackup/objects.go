// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
)

// +kubebuilder:rbac:groups="",resources=secrets,verbs=create;get;list;patch;watch
// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=create;get;patch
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

// usesDefaultPVC reports whether the cluster's settings or an unfinished backup need the default PVC.
func (s *state) usesDefaultPVC() bool {
	var paths []mysqlv1.StoragePath
	if s.enabled && s.cluster.DeletionTimestamp == nil {
		paths = append(paths, s.settings.StoragePath)
	}
	for _, backup := range s.backups.Unfinished() {
		paths = append(paths, spec.BackupPaths(backup.Spec, s.settings.StoragePath)...)
	}
	return slices.ContainsFunc(paths, func(path mysqlv1.StoragePath) bool {
		location, err := spec.ParseLocation(string(path))
		return err == nil && location.Scheme == spec.SchemeLocal && location.Host == naming.BackupPVC(s.cluster.Name)
	})
}

// reconcilePVC creates or expands the default PVC. It never deletes it.
func (r *Reconciler) reconcilePVC(ctx context.Context, s *state) error {
	if !s.usesDefaultPVC() {
		return nil
	}
	want, live := backuppod.DefaultPVC(s.cluster), &corev1.PersistentVolumeClaim{}
	var refusal string
	err := r.Uncached.Get(ctx, client.ObjectKeyFromObject(want), live)
	if apierrors.IsNotFound(err) {
		err = r.Client.Create(ctx, want, client.FieldOwner(naming.OwnerBackup), client.DisableReadYourWritesConsistency)
	} else if err == nil {
		refusal, err = r.expandPVC(ctx, live, want)
	}
	if apierrors.IsForbidden(err) || apierrors.IsInvalid(err) {
		refusal = err.Error()
	}
	if refusal != "" {
		s.events = append(s.events, events.BackupVolumeFailed(want.Name, refusal))
	}
	if err != nil {
		return fmt.Errorf("reconcile PVC %s: %w", want.Name, err)
	}
	return nil
}

// expandPVC grows a bound PVC that the operator created. A PVC that the user created keeps its size.
func (r *Reconciler) expandPVC(ctx context.Context, live, want *corev1.PersistentVolumeClaim) (refusal string, err error) {
	size := want.Spec.Resources.Requests.Storage()
	if live.Labels[naming.LabelBackupOf] == "" || live.Status.Phase != corev1.ClaimBound ||
		live.Spec.Resources.Requests.Storage().Cmp(*size) >= 0 {
		return "", nil
	}
	if refusal, err = kube.ExpansionBlocker(ctx, r.Uncached, live); err != nil || refusal != "" {
		return refusal, err
	}
	patch := client.MergeFromWithOptions(live.DeepCopy(), client.MergeFromWithOptimisticLock{})
	live.Spec.Resources.Requests[corev1.ResourceStorage] = *size
	// The cache does not select this PVC, so reads of other PVCs must not wait for it to show this write.
	return "", r.Client.Patch(ctx, live, patch, client.FieldOwner(naming.OwnerBackup), client.DisableReadYourWritesConsistency)
}
