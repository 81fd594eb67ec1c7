// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1alpha1 "github.com/keelson-dev/mysql-operator/api/v1alpha1"
)

// After a v1alpha1 write, the API server would otherwise need the conversion webhook for every status write.
func TestConversionWebhookMayBeDown(t *testing.T) {
	e := newEnv(t, 3)
	e.create(e.cluster(2))
	e.mustSettle()

	flat := &mysqlv1alpha1.MySQLCluster{}
	e.must(e.api.Get(t.Context(), e.key, flat))
	flat.Spec.Replicas = new(int32(3))
	e.must(e.api.Update(t.Context(), flat, client.FieldOwner("a client of v1alpha1")))
	e.mustSettle()
	inFlat := func(note metav1.ManagedFieldsEntry) bool {
		return note.APIVersion == mysqlv1alpha1.GroupVersion.String()
	}
	if notes := e.get().ManagedFields; slices.ContainsFunc(notes, inFlat) {
		t.Errorf("fields are still noted in v1alpha1: %v", notes)
	}

	server.StopConverting(t)
	e.edit(manual)
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.MySQL.Config = map[string]string{"max_connections": "500"} })
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonRestartPending)
	e.deleteCluster()
}
