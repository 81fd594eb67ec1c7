// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/metrics"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/pki/servercert"
)

// exportFailure records whether a reconcile failed. The outcome alone does not show it, because a step that waits hides
// one that stopped.
func (r *Reconciler) exportFailure(s *scope, out kube.Outcome) {
	name := metrics.Cluster{Namespace: s.cluster.Namespace, Name: s.cluster.Name}
	failing := 0.0
	if out.Err() != nil || len(s.found.failed) > 0 || s.invalid != nil {
		failing = 1
	}
	r.Metrics.ObserveFailing(name, failing)
}

// exportCertificateExpiry records when the first certificate in the stored TLS Secret expires. That includes the CA,
// because no certificate outlives its CA. ca.crt itself is skipped: it may still hold a CA that is being replaced.
func (r *Reconciler) exportCertificateExpiry(s *scope, stored *corev1.Secret) {
	_, first := servercert.Describe(stored.Data[naming.KeyServerCertificate])
	for key, text := range stored.Data {
		if key == naming.KeyCACert || !strings.HasSuffix(key, naming.CertKey("")) {
			continue
		}
		if cert, err := pki.ParseCertificate(text); err == nil && (first.IsZero() || cert.NotAfter.Before(first)) {
			first = cert.NotAfter
		}
	}
	if !first.IsZero() {
		r.Metrics.ObserveCertificateExpiry(metrics.Cluster{Namespace: s.cluster.Namespace, Name: s.cluster.Name}, first)
	}
}
