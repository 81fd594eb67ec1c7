// SPDX-License-Identifier: Apache-2.0

package liveimport

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

func TestAPIServerGuardsTheStepsOfAnImport(t *testing.T) {
	api, c := server.Client(t), &mysqlv1.MySQLCluster{}
	c.Namespace, c.Name, c.Spec.Version, c.Spec.Storage.Size = server.Namespace(t), "db", "9.7.4", resource.MustParse("1Gi")
	c.Spec.Import = &mysqlv1.ImportSpec{
		Phase: mysqlv1.ImportCutover, Source: mysqlv1.ImportSource{Host: "fd00::1", SecretRef: mysqlv1.ObjectReference{Name: "old"}},
	}
	expect := func(err error, refusal string) {
		t.Helper()
		if (err == nil) != (refusal == "") || err != nil && !strings.Contains(err.Error(), refusal) {
			t.Errorf("got %v, want the refusal %q", err, refusal)
		}
	}
	expect(api.Create(t.Context(), c.DeepCopy()), "recovery: {import: true}")
	c.Spec.Bootstrap = &mysqlv1.BootstrapSpec{Recovery: &mysqlv1.RecoverySpec{Import: true}}
	expect(api.Create(t.Context(), c), "")
	for _, change := range []struct {
		step           mysqlv1.ImportStep
		value, refusal string
	}{
		{mysqlv1.ImportChecking, `{"source":{"host":"db:3306"}}`, "without a scheme or a port"},
		{mysqlv1.ImportFencing, `{"phase":"Follow"}`, ""},
		{mysqlv1.ImportFencing, `null`, "cannot be removed"},
		{mysqlv1.ImportOpening, `{"phase":null}`, "cannot be undone"},
		{mysqlv1.ImportDone, `null`, ""},
	} {
		c.Status.Import = &mysqlv1.ImportStatus{Step: change.step}
		expect(api.Status().Update(t.Context(), c), "")
		patch := client.RawPatch(client.Merge.Type(), []byte(`{"spec":{"import":`+change.value+`}}`))
		expect(api.Patch(t.Context(), c.DeepCopy(), patch, client.DryRunAll), change.refusal)
	}
}
