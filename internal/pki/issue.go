// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"cmp"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Request describes a certificate to issue. Every certificate is valid for both server and client use, because mysqld
// presents the same one as a server and as a replica.
type Request struct {
	Identity Identity
	// DNSNames are the host names under which applications reach an instance; empty for clients.
	DNSNames []string
}

// Pair is a certificate and its key in PEM.
type Pair struct {
	CertPEM, KeyPEM []byte
}

// MySQLSubject returns the subject of an instance's certificate as MySQL writes it in REQUIRE SUBJECT.
func MySQLSubject(namespace, instance string) string {
	return "/O=" + organization + "/OU=" + namespace + "/CN=" + instance
}

// subject returns the name that MySQLSubject describes. crypto/x509 writes O, OU and CN in this order.
func (r Request) subject() pkix.Name {
	return pkix.Name{
		Organization:       []string{organization},
		OrganizationalUnit: []string{r.Identity.Namespace},
		CommonName:         cmp.Or(r.Identity.Instance, r.Identity.Role),
	}
}

// Issue generates a key and signs a certificate for it. The certificate expires no later than the CA.
func (ca CA) Issue(r Request, now time.Time) (Pair, error) {
	uri, err := r.Identity.uri()
	if err != nil {
		return Pair{}, fmt.Errorf("issue certificate: %w", err)
	}
	key, serial, err := newKey()
	if err != nil {
		return Pair{}, err
	}
	end := now.Add(leafLifetime)
	if end.After(ca.cert.NotAfter) {
		end = ca.cert.NotAfter
	}
	template := &x509.Certificate{
		SerialNumber:          serial,
		Subject:               r.subject(),
		NotBefore:             now.Add(-backdate),
		NotAfter:              end,
		KeyUsage:              x509.KeyUsageDigitalSignature,
		ExtKeyUsage:           []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		BasicConstraintsValid: true,
		DNSNames:              r.DNSNames,
		URIs:                  []*url.URL{uri},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, ca.cert, key.Public(), ca.key)
	if err != nil {
		return Pair{}, fmt.Errorf("sign certificate of %s: %w", r.Identity, err)
	}
	keyText, err := keyPEM(key)
	if err != nil {
		return Pair{}, err
	}
	return Pair{CertPEM: certPEM(der), KeyPEM: keyText}, nil
}

// Stale returns why a stored pair must be reissued, or "" if it is current.
func (ca CA) Stale(p Pair, r Request, now time.Time) string {
	if len(p.CertPEM) == 0 || len(p.KeyPEM) == 0 {
		return "it does not exist"
	}
	cert, err := ParseCertificate(p.CertPEM)
	if err != nil {
		return "its certificate cannot be read"
	}
	key, err := parseKey(p.KeyPEM)
	switch {
	case err != nil || !key.PublicKey.Equal(cert.PublicKey):
		return "its key cannot be used"
	case !r.describes(cert):
		return "it belongs to another identity"
	case !slices.Equal(cert.DNSNames, r.DNSNames):
		return "its names changed"
	case cert.CheckSignatureFrom(ca.cert) != nil:
		return "it was issued by another CA"
	case NeedsRenewal(cert, now):
		return expires
	}
	return ""
}

// expires is the reason for a certificate that is due for renewal.
const expires = "it is due for renewal"

// describes reports whether a certificate has the requested identity, both as URI SAN for gRPC and as subject for
// MySQL.
func (r Request) describes(cert *x509.Certificate) bool {
	id, err := CertificateIdentity(cert)
	return err == nil && id == r.Identity && cert.Subject.String() == r.subject().String()
}

// DefaultClusterDomain is the DNS domain of most Kubernetes clusters.
const DefaultClusterDomain = "cluster.local"

// ServerNames configures the DNS names in an instance's certificate.
type ServerNames struct {
	// ClusterDomain defaults to DefaultClusterDomain.
	ClusterDomain string
	// Extra are added to the names of the instance and the Services.
	Extra []string
}

// InstanceRequest returns the request for an instance with the default names.
func InstanceRequest(namespace, cluster, instance string) Request {
	return ServerNames{}.Request(namespace, cluster, instance)
}

// Request returns the request for an instance: its identity, and the DNS names of the instance and the cluster's
// Services, inside and outside the namespace. The order of the extra names does not change the request.
func (n ServerNames) Request(namespace, cluster, instance string) Request {
	services := []string{
		naming.ServiceRW(cluster), naming.ServiceRO(cluster), naming.ServiceR(cluster), naming.Router(cluster), naming.ServiceBinlog(cluster),
	}
	return Request{
		Identity: Identity{Namespace: namespace, Cluster: cluster, Role: naming.IdentityInstance, Instance: instance},
		DNSNames: n.extend(n.qualified(naming.InstanceHost(namespace, cluster, instance)), namespace, services...),
	}
}

// RouterRequest returns the request for the router's pods.
func (n ServerNames) RouterRequest(namespace, cluster string) Request {
	return Request{
		Identity: Identity{Namespace: namespace, Cluster: cluster, Role: naming.IdentityRouter},
		DNSNames: n.extend(nil, namespace, naming.Router(cluster)),
	}
}

func (n ServerNames) qualified(host string) []string {
	return []string{host, host + "." + cmp.Or(n.ClusterDomain, DefaultClusterDomain)}
}

// extend adds the names of some Services, and the extra ones.
func (n ServerNames) extend(names []string, namespace string, services ...string) []string {
	for _, service := range services {
		names = slices.Concat(names, []string{service, service + "." + namespace}, n.qualified(naming.ServiceHost(namespace, service)))
	}
	for _, name := range slices.Sorted(slices.Values(n.Extra)) {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// ClientRequest returns the request for a client role: operator, backup or metrics.
func ClientRequest(namespace, cluster, role string) Request {
	return Request{Identity: Identity{Namespace: namespace, Cluster: cluster, Role: role}}
}
