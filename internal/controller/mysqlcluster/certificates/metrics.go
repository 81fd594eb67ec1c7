// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/pki/servercert"
)

// exportCertificateExpiry records when the first certificate in the stored TLS Secret expires. That includes the CA,
// because no certificate outlives its CA. ca.crt itself is skipped: it may still hold a CA that is being replaced.
func (p *pass) exportCertificateExpiry(stored *corev1.Secret) {
	_, first := servercert.Describe(stored.Data[naming.KeyServerCertificate])
	for key, text := range stored.Data {
		if !isIssued(key) {
			continue
		}
		if cert, err := pki.ParseCertificate(text); err == nil && (first.IsZero() || cert.NotAfter.Before(first)) {
			first = cert.NotAfter
		}
	}
	if !first.IsZero() {
		p.Metrics.ObserveCertificateExpiry(metrics.Cluster{Namespace: p.Cluster.Namespace, Name: p.Cluster.Name}, first)
	}
}
