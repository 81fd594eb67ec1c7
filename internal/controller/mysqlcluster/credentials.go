// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"fmt"
	"net"
	"strconv"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/certificates"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// credentials holds the operator's client certificates, one for each cluster. They are kept only in memory, because
// they can be reissued from the CA key and no other component needs them.
type credentials struct {
	mu       sync.Mutex
	clusters map[types.NamespacedName]*credential
}

type credential struct {
	store   pki.Store
	version string // hash of the CA and bundle that it was issued with
	cert    *x509.Certificate
}

// get returns the operator's certificate source for a cluster, and a version string that identifies the CA. It issues a
// new certificate if the CA changed, or if the current one expires soon or is not valid yet. Without the last case, a
// certificate issued while the clock was ahead would be rejected by every instance after the clock is corrected.
func (c *credentials) get(name types.NamespacedName, a certificates.ClusterCA, now time.Time) (pki.Source, string, error) {
	sum := sha256.Sum256(append(a.Issuer.CertPEM(), a.Bundle...))
	version := hex.EncodeToString(sum[:])
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.clusters == nil {
		c.clusters = map[types.NamespacedName]*credential{}
	}
	have := c.clusters[name]
	if have == nil || have.version != version {
		// Leave the previous credential unchanged: existing streams reconnect with it until the instance has the new CA.
		have = &credential{version: version}
		c.clusters[name] = have
	}
	if have.cert != nil && !pki.NeedsRenewal(have.cert, now) {
		return &have.store, version, nil
	}
	pair, err := a.Issuer.Issue(pki.ClientRequest(name.Namespace, name.Name, naming.IdentityOperator), now)
	if err != nil {
		return nil, "", fmt.Errorf("issue the operator's certificate: %w", err)
	}
	cert, err := pki.ParseCertificate(pair.CertPEM)
	if err != nil {
		return nil, "", fmt.Errorf("read the operator's certificate: %w", err)
	}
	if err := have.store.Set(pair, a.Bundle); err != nil {
		return nil, "", fmt.Errorf("use the operator's certificate: %w", err)
	}
	have.cert = cert
	return &have.store, version, nil
}

func (c *credentials) forget(name types.NamespacedName) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.clusters, name)
}

// track maintains the stream to an instance. It dials the pod IP, because the DNS name may still resolve to the
// previous pod.
func (r *Reconciler) track(s *scope, instance string, pod *corev1.Pod) error {
	if !s.certificates.CA.IsKnown() {
		return nil
	}
	source, version, err := r.credentials.get(client.ObjectKeyFromObject(s.cluster), s.certificates.CA, s.now)
	if err != nil {
		return err
	}
	want := pki.Identity{Namespace: s.cluster.Namespace, Cluster: s.cluster.Name, Role: naming.IdentityInstance, Instance: instance}
	r.Instances.Track(s.state().Key(instance), Target{
		PodUID:   pod.UID,
		Address:  net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(naming.PortManager)),
		TLS:      pki.ClientTLS(source, pki.AcceptOnly(want), r.Clock.Now),
		Version:  version,
		Failover: failoverOf(s.cluster),
	})
	return nil
}
