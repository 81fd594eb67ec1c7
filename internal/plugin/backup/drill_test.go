// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/plugintest"
)

// drills returns an operator that ends each requested drill with a result.
func drills(result metav1.ConditionStatus) interceptor.Funcs {
	return interceptor.Funcs{Patch: func(ctx context.Context, api client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if err := api.Patch(ctx, o, p, opts...); err != nil {
			return err
		}
		c := o.(*mysqlv1.MySQLCluster)
		requested, err := time.Parse(time.RFC3339, c.Annotations[naming.AnnotationDrill])
		if err != nil {
			return err
		}
		c.Status.Backup.LastVerifyScheduleTime = spec.Time(requested)
		plugintest.SetCondition(c, mysqlv1.ConditionBackupVerified, result, "Result", "the details")
		return api.Status().Update(ctx, c)
	}}
}

func TestDrillFailsIfTheDrillDoes(t *testing.T) {
	taken := &mysqlv1.ClusterBackupStatus{LastSuccessfulTime: spec.Time(plugintest.Now)}
	for name, test := range map[string]struct {
		settings   *mysqlv1.BackupSpec
		status     *mysqlv1.ClusterBackupStatus
		result     metav1.ConditionStatus
		out, fails string
	}{
		"success":       {&mysqlv1.BackupSpec{}, taken, metav1.ConditionTrue, "The drill succeeded: the details", ""},
		"failure":       {&mysqlv1.BackupSpec{}, taken, metav1.ConditionFalse, "", "the drill failed: the details"},
		"no backup yet": {settings: &mysqlv1.BackupSpec{}, fails: "has no backup yet"},
		"no backups":    {fails: "set spec.backup"},
	} {
		t.Run(name, func(t *testing.T) {
			c := plugintest.Healthy()
			c.Spec.Backup, c.Status.Backup = test.settings, test.status.DeepCopy()
			r := plugintest.Plugin{DrillCommand}.Run(t, drills(test.result), []client.Object{c}, "", "drill", "orders")
			if plugintest.MustContain(t, r.Out, test.out); (r.Err != nil) != (test.fails != "") || !strings.Contains(fmt.Sprint(r.Err), test.fails) {
				t.Errorf("the error is %v, want %q", r.Err, test.fails)
			}
		})
	}
}
