// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rehearsal"
	"github.com/keelson-dev/mysql-operator/internal/testing/plugintest"
)

// run runs the command against an operator that ends each rehearsal at once. It also returns spec.version.
func run(t *testing.T, change func(*mysqlv1.MySQLCluster), report *mysqlv1.RehearsalReport, flags string) (out, failure, version string) {
	t.Helper()
	c := plugintest.Healthy()
	c.Spec.Version, c.Spec.Backup, c.Status.MySQL = "8.4.2", &mysqlv1.BackupSpec{}, &mysqlv1.MySQLStatus{Version: "8.4.2"}
	if version = c.Spec.Version; change != nil {
		change(c)
	}
	operator := interceptor.Funcs{Patch: func(ctx context.Context, api client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if err := api.Patch(ctx, o, p, opts...); err != nil {
			return err
		}
		c := o.(*mysqlv1.MySQLCluster)
		if s := rehearsal.Answer(c, plugintest.Now); s != nil && report != nil {
			c.Status.Rehearsal = rehearsal.Completed(*s, *report, plugintest.Now)
		} else if s != nil {
			c.Status.Rehearsal = rehearsal.Failed(*s, "no bucket", plugintest.Now)
		}
		version = c.Spec.Version
		return api.Status().Update(ctx, c)
	}}
	r := plugintest.Plugin{Command}.Run(t, operator, []client.Object{c}, "", append([]string{"upgrade", "orders"}, strings.Fields(flags)...)...)
	if r.Err != nil {
		failure = fmt.Sprint(r.Err)
	}
	return r.Out, failure, version
}

func TestCheckChangesNoSpecAndFailsUnlessNothingWasFound(t *testing.T) {
	covered := mysqlv1.RehearsalCoverage{Statements: 4, RehearsedStatements: 3, Executions: 1000, RehearsedExecutions: 899, UnsampledExecutions: 100}
	found := []mysqlv1.RehearsalFinding{{Kind: "NewError", Statement: "SELECT `\x1b`", Detail: "fails"}}
	for _, test := range []struct {
		report     *mysqlv1.RehearsalReport
		out, fails string
	}{
		{&mysqlv1.RehearsalReport{Coverage: covered}, "89% of the executions, 3 of 4 statements; results compared for 0; 10% have no sample", ""},
		{&mysqlv1.RehearsalReport{}, "nothing, because", ""},
		{&mysqlv1.RehearsalReport{Coverage: covered, FindingCount: 3, Findings: found}, "Not listed:", "3 statements"},
		{nil, "", "no bucket"},
	} {
		out, failure, version := run(t, nil, test.report, "--to 9.7.4 --check")
		plugintest.MustContain(t, out, test.out)
		if (failure == "") != (test.fails == "") || !strings.Contains(failure, test.fails) || version != "8.4.2" || strings.Contains(out, "\x1b") {
			t.Errorf("got the error %q, the version %s and %q", failure, version, out)
		}
	}
}

func TestUpgradeSetsTheVersion(t *testing.T) {
	if out, failure, version := run(t, nil, nil, "--to 9.7.4"); failure != "" || version != "9.7.4" || !strings.Contains(out, "kubectl mysql status") {
		t.Errorf("got the error %q, the version %s and %q", failure, version, out)
	}
}

func TestBadInputIsRefusedWithTheRemedy(t *testing.T) {
	for _, test := range []struct {
		flags, want string
		change      func(*mysqlv1.MySQLCluster)
	}{
		{"", "needs a full version", nil},
		{"--to 9.7 --check", "needs a full version", nil},
		{"--check", "name the version", nil},
		{"--to 9.7.4 --check", "set spec.backup", func(c *mysqlv1.MySQLCluster) { c.Spec.Backup = nil }},
		{"--to 9.7.4", "change that field", func(c *mysqlv1.MySQLCluster) { c.Spec.Image = "mirror/mysql:8.4.2" }},
	} {
		if _, failure, version := run(t, test.change, nil, test.flags); !strings.Contains(failure, test.want) || version != "8.4.2" {
			t.Errorf("%q: got the error %q and the version %s", test.flags, failure, version)
		}
	}
}
