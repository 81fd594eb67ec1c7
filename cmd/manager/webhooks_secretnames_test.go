// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func testSecretNameAdmission(t *testing.T, c client.Client) {
	t.Helper()
	a := admissionClient{Client: c, namespace: server.Namespace(t)}
	create := func(object client.Object, want string) {
		t.Helper()
		wantAnswer(t, a.Create(t.Context(), object), want)
		if want == "" { // otherwise another test's operator would reconcile it
			t.Cleanup(func() { wantAnswer(t, a.Delete(context.WithoutCancel(t.Context()), object), "") })
		}
	}
	user := func(name, cluster string) client.Object {
		return a.object(t, "MySQLUser", name, `name: u, mysqlClusterRef: {name: `+cluster+`}`)
	}
	cluster := func(name string) client.Object {
		return a.object(t, "MySQLCluster", name, `version: 9.7.4, storage: {size: 1Gi}`)
	}
	secret := func(name string, labels map[string]string) client.Object {
		return &corev1.Secret{Namespace: a.namespace, Name: name, Labels: labels}
	}

	create(cluster("first"), "")
	for _, suffix := range []string{"-app", "-internal", "-ca", "-tls", "-backup-client"} {
		create(user("absent"+suffix, "absent"), "belongs to MySQLCluster absent; choose another metadata.name")
		create(user("first"+suffix, "other"), "belongs to MySQLCluster first")
		later := "later" + suffix + "1"
		create(user(later+suffix, "other"), "")
		create(cluster(later), "belongs to MySQLUser "+later+suffix)
	}
	create(user(naming.WebhookSecret, "first"), "belongs to the operator")

	create(user("a", "first"), "")
	create(user("a-generated-password", "first"), "belongs to MySQLUser a;")
	create(user("b-generated-password", "first"), "")
	create(user("b", "first"), "belongs to MySQLUser b-generated-password")

	// Secrets outlive their objects with deletionPolicy Retain.
	create(secret("gone-app", map[string]string{naming.LabelCluster: "gone"}), "")
	create(user("gone-app", "first"), "belongs to MySQLCluster gone")
	create(cluster("gone"), "")
	create(secret("left-app", map[string]string{naming.LabelCluster: "first", naming.LabelUser: "left-app"}), "")
	create(cluster("left"), "belongs to MySQLUser left-app")
	create(user("left-app", "first"), "")
}
