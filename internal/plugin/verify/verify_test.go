// SPDX-License-Identifier: Apache-2.0

package verify

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/plugintest"
)

// answers returns an operator that answers each request with a status.
func answers(status mysqlv1.VerificationStatus) interceptor.Funcs {
	return interceptor.Funcs{Patch: func(ctx context.Context, api client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if err := api.Patch(ctx, o, p, opts...); err != nil {
			return err
		}
		c := o.(*mysqlv1.MySQLCluster)
		var r mysqlv1.VerifyRequest
		if err := json.Unmarshal([]byte(c.Annotations[naming.AnnotationVerify]), &r); err != nil {
			return err
		}
		if status.Answered, c.Status.Verification = r.ID, &status; len(c.Status.Differences()) > 0 {
			plugintest.SetCondition(c, mysqlv1.ConditionReplicasVerified, metav1.ConditionFalse, string(mysqlv1.ReasonReplicaDiffers), "the remedy")
		}
		return api.Status().Update(ctx, c)
	}}
}

func TestVerifyFailsUnlessEverythingWasEqual(t *testing.T) {
	differs := func(end *metav1.Time) mysqlv1.VerificationStatus {
		return mysqlv1.VerificationStatus{Differences: []mysqlv1.ReplicaDifference{{
			Name: "orders-1", Incarnation: "a", Objects: []string{"table `d`.`t`: other rows"}, EndTime: end,
		}}}
	}
	for name, c := range map[string]struct {
		status            mysqlv1.VerificationStatus
		table, out, fails string
	}{
		"equal":                  {out: "Every replica has the primary's rows"},
		"a difference":           {status: differs(nil), out: "orders-1   table `d`.`t`: other rows", fails: "the remedy"},
		"in that table":          {status: differs(nil), table: "`d`.t", out: "other rows", fails: "the remedy"},
		"in another table":       {status: differs(nil), table: "d.u", out: "rows of `d`.`u`"},
		"one that was repaired":  {status: differs(new(metav1.NewTime(plugintest.Now))), out: "other rows", fails: "no longer does"},
		"a replica was away":     {status: mysqlv1.VerificationStatus{Incomplete: "it lags"}, fails: "incomplete: it lags"},
		"a name without its dot": {table: "orders", fails: "is not DATABASE.TABLE"},
		"an empty name":          {fails: "is empty"},
		"a system table":         {table: "mysql.user", fails: "omit --table"},
	} {
		t.Run(name, func(t *testing.T) {
			arguments := []string{"verify", "orders"}
			if c.table != "" || c.fails == "is empty" {
				arguments = append(arguments, "--table", c.table)
			}
			r := plugintest.Plugin{Command}.Run(t, answers(c.status), []client.Object{plugintest.Healthy()}, "", arguments...)
			if plugintest.MustContain(t, r.Out, c.out); (r.Err != nil) != (c.fails != "") || !strings.Contains(fmt.Sprint(r.Err), c.fails) {
				t.Errorf("the error is %v, want %q", r.Err, c.fails)
			}
		})
	}
}

func TestProgressIsThatOfTheRequest(t *testing.T) {
	at := func(percent int32, why string) *mysqlv1.MySQLCluster {
		c := plugintest.Healthy()
		c.Status.Verification, c.Status.Instances[1].Why = &mysqlv1.VerificationStatus{Percent: &percent}, why
		return c
	}
	for _, c := range []struct {
		now         *mysqlv1.MySQLCluster
		table, want string
	}{
		{at(40, ""), "", "Comparing"},
		{at(9, ""), "", "Comparing: 9%"},
		{at(41, ""), "t", "Comparing"},
		{at(40, "it lags"), "t", "Comparing; orders-1: it lags"},
	} {
		if got, _ := progress(c.now, at(40, ""), mysqlv1.VerifyRequest{Table: c.table}); got != c.want {
			t.Errorf("the progress is %q, want %q", got, c.want)
		}
	}
}
