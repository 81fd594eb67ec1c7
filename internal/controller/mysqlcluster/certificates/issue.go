// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/status"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// ClusterCA is a cluster's CA and its trust bundle. The bundle also contains the previous CA, so that instances that
// have not loaded their new certificates are still trusted.
type ClusterCA struct {
	Issuer pki.CA
	Bundle []byte
}

// IsKnown reports whether the CA has been read.
func (a ClusterCA) IsKnown() bool { return len(a.Bundle) > 0 }

func (p *pass) reconcile(ctx context.Context) kube.Outcome {
	ca, out := p.ensureCA(ctx)
	if out.Name() != kube.Done().Name() {
		return out
	}
	live, err := p.Secrets.Find(ctx, naming.SecretTLS(p.Cluster.Name))
	if err != nil {
		return kube.Retry(err)
	}
	p.exportCertificateExpiry(live)
	bundle, err := p.bundleOf(ca, live)
	if err != nil {
		return kube.Retry(err)
	}
	p.out.CA = ClusterCA{Issuer: ca, Bundle: bundle}
	data, issued, err := p.issueAll(p.Instances, live)
	if err != nil {
		return kube.Retry(err)
	}
	if _, err := p.addServerCertificate(ctx, live, data); err != nil {
		return kube.Retry(err)
	}
	return p.storeCertificates(ctx, data, issued).Merge(p.out.Server.outcome())
}

func (p *pass) renew(ctx context.Context) kube.Outcome {
	live, err := p.Secrets.Find(ctx, naming.SecretTLS(p.Cluster.Name))
	if err != nil || !p.out.CA.IsKnown() {
		return kube.From(err)
	}
	p.exportCertificateExpiry(live)
	have := slices.DeleteFunc(slices.Clone(p.Instances), func(name string) bool { return live.Data[naming.CertKey(name)] == nil })
	data, issued, err := p.issueAll(have, live)
	if err != nil {
		return kube.Retry(err)
	}
	changed, err := p.addServerCertificate(ctx, live, data)
	if err != nil || len(issued) == 0 && !changed {
		return kube.From(err).Merge(p.out.Server.outcome())
	}
	return p.storeCertificates(ctx, data, issued).Merge(p.out.Server.outcome())
}

func (p *pass) storeCertificates(ctx context.Context, data map[string][]byte, issued []string) kube.Outcome {
	want := resources.OwnedSecret(p.Objects, naming.SecretTLS(p.Cluster.Name), data)
	if _, _, err := kube.Apply(ctx, p.Client, naming.OwnerCluster, kube.Secrets(), want); err != nil {
		p.out.Problem = status.Problem{Reason: mysqlv1.ReasonExpiring, Message: "certificates could not be stored: " + err.Error()}
		return kube.Retry(err)
	}
	if len(issued) > 0 {
		*p.Events = append(*p.Events, events.CertificatesRenewed(issued))
	}
	return kube.Done()
}

// issueAll returns the data for the TLS Secret. It keeps the valid certificates and issues the others.
func (p *pass) issueAll(instances []string, live *corev1.Secret) (data map[string][]byte, issued []string, err error) {
	data = map[string][]byte{naming.KeyCACert: p.out.CA.Bundle}
	// A router that may not be changed keeps running, whatever the spec says.
	if p.Cluster.Spec.Router != nil || !p.MayChange && live.Data[naming.KeyRouterCert] != nil {
		instances = append(slices.Clone(instances), naming.IdentityRouter)
	}
	for _, name := range instances {
		cert, key := keysOf(name)
		pair := pki.Pair{CertPEM: live.Data[cert], KeyPEM: live.Data[key]}
		request := p.Request(name, pair)
		if p.out.CA.Issuer.StaleAmong(p.out.CA.Bundle, pair, request, p.Now) != "" {
			if pair, err = p.out.CA.Issuer.Issue(request, p.Now); err != nil {
				return nil, nil, fmt.Errorf("issue certificate of %s: %w", name, err)
			}
			issued = append(issued, name)
		}
		data[cert], data[key] = pair.CertPEM, pair.KeyPEM
	}
	return data, issued, nil
}

func keysOf(name string) (cert, key string) {
	if name == naming.IdentityRouter {
		return naming.KeyRouterCert, naming.KeyRouterKey
	}
	return naming.CertKey(name), naming.PrivateKey(name)
}

// isIssued reports whether a key of the TLS Secret has a certificate that the CA has issued.
func isIssued(key string) bool {
	return key == naming.KeyRouterCert || key != naming.KeyCACert && strings.HasSuffix(key, naming.CertKey(""))
}

// Request describes the certificate of an instance or of naming.IdentityRouter. A cluster that is paused or has an
// invalid spec keeps the names in its current certificate. Otherwise an invalid name would prevent every renewal.
func (in Input) Request(instance string, current pki.Pair) pki.Request {
	names := pki.ServerNames{ClusterDomain: in.Objects.Platform.ClusterDomain}
	if in.MayChange {
		names.Extra = in.Cluster.Spec.TLS.ExtraDNSNames
	}
	request := names.Request(in.Cluster.Namespace, in.Cluster.Name, instance)
	if instance == naming.IdentityRouter {
		request = names.RouterRequest(in.Cluster.Namespace, in.Cluster.Name)
	}
	if in.MayChange {
		return request
	}
	if cert, err := pki.ParseCertificate(current.CertPEM); err == nil {
		request.DNSNames = cert.DNSNames
	}
	return request
}

// bundleOf returns the trust bundle: the current CA, and the previous CA until the rotation is complete. The previous
// CA is then dropped, so that a leaked CA is not trusted until it expires.
func (p *pass) bundleOf(ca pki.CA, live *corev1.Secret) ([]byte, error) {
	own := ca.CertPEM()
	before := live.Data[naming.KeyCACert]
	if _, err := pki.ParseRoots(before); err != nil || p.rotationComplete(ca, live) {
		before = own // the previous bundle is missing, invalid or no longer needed
	}
	bundle, err := pki.Bundle(p.Now, own, before)
	if err != nil {
		return nil, fmt.Errorf("build CA bundle: %w", err)
	}
	return bundle, nil
}

func (p *pass) rotationComplete(ca pki.CA, live *corev1.Secret) bool {
	for key, value := range live.Data {
		if isIssued(key) && !ca.HasSucceeded(value, p.Now) {
			return false
		}
	}
	return true
}

// ensureCA returns the cluster's CA, and creates it if it does not exist.
func (p *pass) ensureCA(ctx context.Context) (pki.CA, kube.Outcome) {
	name := naming.SecretCA(p.Cluster.Name)
	live, err := p.Secrets.Find(ctx, name)
	if err != nil {
		return pki.CA{}, kube.Retry(err)
	}
	if err := p.Secrets.Adopt(ctx, live, []string{naming.KeyCACert, naming.KeyCAKey}); err != nil {
		return pki.CA{}, kube.Retry(err)
	}
	if live.Name == "" {
		live, err = p.createCA(ctx, name)
		if err != nil {
			return pki.CA{}, kube.Retry(err)
		}
	}
	ca, err := pki.ParseCA(live.Data[naming.KeyCACert], live.Data[naming.KeyCAKey])
	if err != nil {
		err = fmt.Errorf("read Secret %s: %w; delete it to have a new CA created", name, err)
		p.out.Problem = status.Problem{Reason: mysqlv1.ReasonCertificateInvalid, Message: err.Error()}
		return pki.CA{}, kube.Stop(err, mysqlv1.ReasonCertificateInvalid)
	}
	if state := caValidityProblem(ca, name, p.Now); state != (status.Problem{}) {
		p.out.Problem = state
	}
	want := resources.OwnedSecret(p.Objects, name, map[string][]byte{
		naming.KeyCACert: live.Data[naming.KeyCACert], naming.KeyCAKey: live.Data[naming.KeyCAKey],
	})
	_, _, err = kube.Apply(ctx, p.Client, naming.OwnerCluster, kube.Secrets(), want)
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

func (p *pass) createCA(ctx context.Context, name string) (*corev1.Secret, error) {
	ca, err := pki.NewCA(p.Now)
	if err != nil {
		return nil, fmt.Errorf("create CA: %w", err)
	}
	key, err := ca.KeyPEM()
	if err != nil {
		return nil, fmt.Errorf("encode CA key: %w", err)
	}
	data := map[string][]byte{naming.KeyCACert: ca.CertPEM(), naming.KeyCAKey: key}
	if err := p.Secrets.Create(ctx, name, data); err != nil {
		return nil, err
	}
	return &corev1.Secret{Name: name, Data: data}, nil
}

func (p *pass) load(ctx context.Context) kube.Outcome {
	live, err := p.Secrets.Find(ctx, naming.SecretCA(p.Cluster.Name))
	if err != nil || live.Name == "" {
		return kube.From(err)
	}
	ca, err := pki.ParseCA(live.Data[naming.KeyCACert], live.Data[naming.KeyCAKey])
	if err != nil {
		p.out.Problem = status.Problem{Reason: mysqlv1.ReasonCertificateInvalid, Message: err.Error()}
		return kube.Done()
	}
	trusted, err := p.Secrets.Find(ctx, naming.SecretTLS(p.Cluster.Name))
	if err != nil {
		return kube.Retry(err)
	}
	stored := storedServerState(trusted)
	p.out.Server.ClientCAs = stored.ClientCAs()
	bundle, err := p.bundleOf(ca, trusted)
	if err != nil {
		return kube.Retry(err)
	}
	p.out.CA = ClusterCA{Issuer: ca, Bundle: bundle}
	return kube.Done()
}
