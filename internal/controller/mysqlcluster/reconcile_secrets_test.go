// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestAppSecretNamesTheRouterOnlyWhenNew(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 1)
	secret := &corev1.Secret{
		Namespace: e.key.Namespace, Name: naming.SecretApp(clusterName),
		Data: map[string][]byte{naming.KeyAppPassword: []byte("mine")},
	}
	mustName := func(when, service string) {
		t.Helper()
		e.mustSettle()
		e.must(e.api.Get(t.Context(), client.ObjectKeyFromObject(secret), secret))
		host, uri := string(secret.Data[naming.KeyAppHost]), string(secret.Data[naming.KeyAppURI])
		if want := naming.ServiceHost(e.key.Namespace, service); host != want || !strings.Contains(uri, ":mine@"+want) {
			t.Fatalf("%s: host is %q and uri is %q, want %s", when, host, uri, want)
		}
	}
	e.create(secret)
	cluster := e.cluster(1)
	cluster.Spec.Router = &mysqlv1.RouterSpec{}
	e.create(cluster)
	mustName("a Secret with only a password", naming.Router(clusterName))

	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Router = nil })
	mustName("the router was removed", naming.ServiceRW(clusterName))

	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Router = &mysqlv1.RouterSpec{} })
	mustName("the router was added", naming.ServiceRW(clusterName))

	e.must(e.api.Patch(t.Context(), secret, client.RawPatch(types.MergePatchType, []byte(`{"data":{"host":null}}`))))
	mustName("the key host was removed", naming.Router(clusterName))
}
