// SPDX-License-Identifier: Apache-2.0

package mysqluser_test

import (
	"testing"

	"github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func (w *world) testRouterHost(t *testing.T, g *gomega.WithT) {
	t.Helper()
	rw, router := naming.ServiceHost(w.namespace, "db-rw"), naming.ServiceHost(w.namespace, "db-router")
	host := func(user string) func() string { return func() string { return w.secret(t, user, naming.KeyAppHost) } }
	cluster := &mysqlv1.MySQLCluster{Namespace: w.namespace, Name: "db"}
	earlier := w.user(t, "earlier", ``)
	w.reports(t, earlier, mysqlv1.ReasonApplied)

	must(t, w.patch(t, cluster, `{"spec":{"router":{}}}`))
	w.check(t, "earlier") // the controller has seen the router when this returns
	g.Expect(host("earlier")()).To(gomega.Equal(rw))
	later, restricted := w.user(t, "later", ``), w.user(t, "restricted", `host: 10.1.%`)
	eventually(t, host("later")).Should(gomega.Equal(router))
	eventually(t, host("restricted")).Should(gomega.Equal(rw))

	must(t, w.patch(t, &corev1.Secret{Namespace: w.namespace, Name: "earlier"}, `{"data":{"host":null}}`))
	eventually(t, host("earlier")).Should(gomega.Equal(router))
	g.Expect(w.secret(t, "earlier", naming.KeyAppURI)).To(gomega.ContainSubstring(router))

	must(t, w.patch(t, cluster, `{"spec":{"router":null}}`))
	eventually(t, host("earlier")).Should(gomega.Equal(rw))
	eventually(t, host("later")).Should(gomega.Equal(rw))
	for _, user := range []*mysqlv1.MySQLUser{earlier, later, restricted} {
		w.remove(t, user)
	}
}
