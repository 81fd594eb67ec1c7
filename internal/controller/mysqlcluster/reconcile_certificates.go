// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/status"
	"github.com/keelson-dev/mysql-operator/internal/events"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/resources"
)

// clusterCA is a cluster's CA and its trust bundle. The bundle also contains the previous CA, so that instances that
// have not loaded their new certificates are still trusted.
type clusterCA struct {
	ca     pki.CA
	bundle []byte
}

func (a clusterCA) isKnown() bool { return len(a.bundle) > 0 }

// reconcileCertificates creates the CA once, and issues and renews a certificate for each instance.
func (r *Reconciler) reconcileCertificates(ctx context.Context, s *scope) kube.Outcome {
	ca, out := r.ensureCA(ctx, s)
	if out.Name() != kube.Done().Name() {
		return out
	}
	live, err := r.findSecret(ctx, s, naming.SecretTLS(s.cluster.Name))
	if err != nil {
		return kube.Retry(err)
	}
	r.exportCertificateExpiry(s, live)
	bundle, err := bundleOf(s, ca, live)
	if err != nil {
		return kube.Retry(err)
	}
	s.secrets.clusterCA = clusterCA{ca: ca, bundle: bundle}
	data, issued, err := issueAll(s, s.certifiedNames(), live)
	if err != nil {
		return kube.Retry(err)
	}
	if _, err := r.addServerCertificate(ctx, s, live, data); err != nil {
		return kube.Retry(err)
	}
	return r.storeCertificates(ctx, s, data, issued).Merge(s.found.serverCertificate.outcome())
}

// renewCertificates only renews existing certificates, for a cluster that is paused or has an invalid spec. Without it,
// the certificates would expire within three months, and replicas and clients could no longer connect.
func (r *Reconciler) renewCertificates(ctx context.Context, s *scope) kube.Outcome {
	live, err := r.findSecret(ctx, s, naming.SecretTLS(s.cluster.Name))
	if err != nil || !s.secrets.clusterCA.isKnown() {
		return kube.From(err)
	}
	r.exportCertificateExpiry(s, live)
	have := slices.DeleteFunc(s.certifiedNames(), func(name string) bool { return live.Data[naming.CertKey(name)] == nil })
	data, issued, err := issueAll(s, have, live)
	if err != nil {
		return kube.Retry(err)
	}
	changed, err := r.addServerCertificate(ctx, s, live, data)
	if err != nil || len(issued) == 0 && !changed {
		return kube.From(err).Merge(s.found.serverCertificate.outcome())
	}
	return r.storeCertificates(ctx, s, data, issued).Merge(s.found.serverCertificate.outcome())
}

func (r *Reconciler) storeCertificates(ctx context.Context, s *scope, data map[string][]byte, issued []string) kube.Outcome {
	want := resources.OwnedSecret(s.in, naming.SecretTLS(s.cluster.Name), data)
	if _, _, err := kube.Apply(ctx, r.Client, naming.OwnerCluster, kube.Secrets(), want); err != nil {
		s.found.certificates = status.Problem{Reason: mysqlv1.ReasonExpiring, Message: "certificates could not be stored: " + err.Error()}
		return kube.Retry(err)
	}
	if len(issued) > 0 {
		s.found.events = append(s.found.events, events.CertificatesRenewed(issued))
	}
	return kube.Done()
}

// issueAll returns the data for the TLS Secret. It keeps the valid certificates and issues the others.
func issueAll(s *scope, instances []string, live *corev1.Secret) (data map[string][]byte, issued []string, err error) {
	data = map[string][]byte{naming.KeyCACert: s.secrets.clusterCA.bundle}
	for _, name := range instances {
		pair := pki.Pair{CertPEM: live.Data[naming.CertKey(name)], KeyPEM: live.Data[naming.PrivateKey(name)]}
		request := certificateRequest(s, name, pair)
		if s.secrets.clusterCA.ca.StaleAmong(s.secrets.clusterCA.bundle, pair, request, s.now) != "" {
			if pair, err = s.secrets.clusterCA.ca.Issue(request, s.now); err != nil {
				return nil, nil, fmt.Errorf("issue certificate of %s: %w", name, err)
			}
			issued = append(issued, name)
		}
		data[naming.CertKey(name)], data[naming.PrivateKey(name)] = pair.CertPEM, pair.KeyPEM
	}
	return data, issued, nil
}

// certificateRequest describes the certificate of an instance. A cluster that is paused or has an invalid spec keeps
// the names in its current certificate. Otherwise an invalid name would prevent every renewal.
func certificateRequest(s *scope, instance string, current pki.Pair) pki.Request {
	names := pki.ServerNames{ClusterDomain: s.in.Platform.ClusterDomain}
	if s.mayChange() {
		names.Extra = s.cluster.Spec.TLS.ExtraDNSNames
		return names.Request(s.cluster.Namespace, s.cluster.Name, instance)
	}
	request := names.Request(s.cluster.Namespace, s.cluster.Name, instance)
	if cert, err := pki.ParseCertificate(current.CertPEM); err == nil {
		request.DNSNames = cert.DNSNames
	}
	return request
}

// bundleOf returns the trust bundle: the current CA, and the previous CA until the rotation is complete. The previous
// CA is then dropped, so that a leaked CA is not trusted until it expires.
func bundleOf(s *scope, ca pki.CA, live *corev1.Secret) ([]byte, error) {
	own := ca.CertPEM()
	before := live.Data[naming.KeyCACert]
	if _, err := pki.ParseRoots(before); err != nil || rotationComplete(s, ca, live) {
		before = own // the previous bundle is missing, invalid or no longer needed
	}
	bundle, err := pki.Bundle(s.now, own, before)
	if err != nil {
		return nil, fmt.Errorf("build CA bundle: %w", err)
	}
	return bundle, nil
}

func rotationComplete(s *scope, ca pki.CA, live *corev1.Secret) bool {
	for key, value := range live.Data {
		if key != naming.KeyCACert && strings.HasSuffix(key, naming.CertKey("")) && !ca.HasSucceeded(value, s.now) {
			return false
		}
	}
	return true
}

// ensureCA returns the cluster's CA, and creates it if it does not exist.
func (r *Reconciler) ensureCA(ctx context.Context, s *scope) (pki.CA, kube.Outcome) {
	name := naming.SecretCA(s.cluster.Name)
	live, err := r.findSecret(ctx, s, name)
	if err != nil {
		return pki.CA{}, kube.Retry(err)
	}
	if err := r.adoptSecret(ctx, s, live, []string{naming.KeyCACert, naming.KeyCAKey}); err != nil {
		return pki.CA{}, kube.Retry(err)
	}
	if live.Name == "" {
		live, err = r.createCA(ctx, s, name)
		if err != nil {
			return pki.CA{}, kube.Retry(err)
		}
	}
	ca, err := pki.ParseCA(live.Data[naming.KeyCACert], live.Data[naming.KeyCAKey])
	if err != nil {
		err = fmt.Errorf("read Secret %s: %w; delete it to have a new CA created", name, err)
		s.found.certificates = status.Problem{Reason: mysqlv1.ReasonCertificateInvalid, Message: err.Error()}
		return pki.CA{}, kube.Stop(err, mysqlv1.ReasonCertificateInvalid)
	}
	if state := caValidityProblem(ca, name, s.now); state != (status.Problem{}) {
		s.found.certificates = state
	}
	want := resources.OwnedSecret(s.in, name, map[string][]byte{
		naming.KeyCACert: live.Data[naming.KeyCACert], naming.KeyCAKey: live.Data[naming.KeyCAKey],
	})
	_, _, err = kube.Apply(ctx, r.Client, naming.OwnerCluster, kube.Secrets(), want)
	return ca, kube.From(err)
}

// caValidityProblem reports a CA that is not valid yet or expires soon.
func caValidityProblem(ca pki.CA, secret string, now time.Time) status.Problem {
	cert := ca.Certificate()
	switch {
	case now.Before(cert.NotBefore):
		return status.Problem{Reason: mysqlv1.ReasonCertificateInvalid, Message: fmt.Sprintf(
			"the CA in Secret %s is not valid before %s, because the operator's clock was ahead when it was created; delete the Secret to have a new CA created",
			secret, cert.NotBefore.Format(time.RFC3339))}
	case pki.NeedsRenewal(cert, now):
		return status.Problem{Reason: mysqlv1.ReasonExpiring, Message: fmt.Sprintf(
			"the CA in Secret %s expires on %s; delete the Secret to have a new CA created, which the instances start to use after one day",
			secret, cert.NotAfter.Format("2006-01-02"))}
	}
	return status.Problem{}
}

func (r *Reconciler) createCA(ctx context.Context, s *scope, name string) (*corev1.Secret, error) {
	ca, err := pki.NewCA(s.now)
	if err != nil {
		return nil, fmt.Errorf("create CA: %w", err)
	}
	key, err := ca.KeyPEM()
	if err != nil {
		return nil, fmt.Errorf("encode CA key: %w", err)
	}
	data := map[string][]byte{naming.KeyCACert: ca.CertPEM(), naming.KeyCAKey: key}
	if err := r.createSecret(ctx, s, name, data); err != nil {
		return nil, err
	}
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name}, Data: data}, nil
}

// loadCA reads the CA and the replication key without writing anything. The key is read first: orders need it, so a
// corrupt CA would otherwise prevent a failover even though the existing streams still work.
func (r *Reconciler) loadCA(ctx context.Context, s *scope) kube.Outcome {
	internal, err := r.findSecret(ctx, s, naming.SecretInternal(s.cluster.Name))
	if err != nil {
		return kube.Retry(err)
	}
	s.secrets.replicationKey = internal.Data[naming.KeyReplicationKey]
	live, err := r.findSecret(ctx, s, naming.SecretCA(s.cluster.Name))
	if err != nil || live.Name == "" {
		return kube.From(err)
	}
	ca, err := pki.ParseCA(live.Data[naming.KeyCACert], live.Data[naming.KeyCAKey])
	if err != nil {
		s.found.certificates = status.Problem{Reason: mysqlv1.ReasonCertificateInvalid, Message: err.Error()}
		return kube.Done()
	}
	trusted, err := r.findSecret(ctx, s, naming.SecretTLS(s.cluster.Name))
	if err != nil {
		return kube.Retry(err)
	}
	stored := storedServerState(trusted)
	s.found.serverCertificate.clientCAs = stored.ClientCAs()
	bundle, err := bundleOf(s, ca, trusted)
	if err != nil {
		return kube.Retry(err)
	}
	s.secrets.clusterCA = clusterCA{ca: ca, bundle: bundle}
	return kube.Done()
}
