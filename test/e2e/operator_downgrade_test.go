// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const helmRelease = "mysql-operator"

// The test follows the manual's downgrade steps, after this release has restarted and backed up the instances.
func TestUpgradeOfTheChartIsRolledBack(t *testing.T) {
	chart, helm := os.Getenv("E2E_PREVIOUS_CHART"), integration(os.Getenv("E2E_HELM"))
	images := operatorImages{previous: os.Getenv("E2E_PREVIOUS_IMAGE")}
	if images.previous == "" || chart == "" || helm == "" {
		t.Skip("not run: it needs Helm, and the chart and the image of the previous release; run make e2e-upgrade")
	}
	d, err := operator(t.Context())
	must(t, err)
	images.current = d.Spec.Template.Spec.Containers[0].Image
	handOverToHelm(t, helm, images.current)
	helm.run(t, append(helmArguments("install", chart, images.previous), "--take-ownership", "--force-conflicts")...)

	c := rolloutCluster(t, "three_instances", time.Second)
	a := application(t, c)
	restart := func(image string) {
		a.underLoad(t, func() { install(t, c).shows(t, []string{"All instances are restarted"}, "restart") })
		expectManager(t, c, image)
	}
	restartsNothing(t, c, a, func() { helm.run(t, helmArguments("upgrade", "../../charts/mysql-operator", images.current)...) })
	restart(images.current)
	point := recoveryPoint{afterBackup: true}
	point.record(t, c, a)

	ready(t, c, upgradeTimeout)
	restartsNothing(t, c, a, func() {
		helm.run(t, "rollback", helmRelease, "--namespace", naming.OperatorNamespace, "--wait")
		eventually(t, backupTimeout, func() error { return archiverRuns(t.Context(), c, images.previous) })
	})
	primaryKilled(t, ready(t, c, upgradeTimeout), a)
	restart(images.previous)
	loaded{c: c}.backUp(t, mysqlv1.BackupPhysical)
	point.restore(t, c, a)
}

// handOverToHelm removes the operator, and installs it again when the test ends.
func handOverToHelm(t *testing.T, helm integration, image string) {
	t.Helper()
	deploy := []string{"-C", "../..", "OVERLAY=development", "IMG=" + image, "KUSTOMIZE_BUILD=kubectl kustomize"}
	t.Cleanup(func() {
		ctx := context.WithoutCancel(t.Context())
		for _, command := range [][]string{
			{string(helm), "uninstall", helmRelease, "--namespace", naming.OperatorNamespace, "--ignore-not-found", "--wait"},
			append([]string{"make", "deploy-committed"}, deploy...),
		} {
			if out, err := integration(command[0]).command(ctx, command[1:]...).CombinedOutput(); err != nil {
				t.Fatalf("%s: %v\n%s", command, err, out)
			}
		}
		must(t, runOperator(ctx, image, 1))
	})
	integration("make").run(t, append(deploy, "undeploy")...)
}

func helmArguments(verb, chart, image string) []string {
	if !strings.Contains(image, "@") {
		image = image[:strings.LastIndex(image, ":")] // the chart adds its version
	}
	return []string{verb, helmRelease, chart, "--namespace", naming.OperatorNamespace, "--wait", "--set", "manager.image.repository=" + image}
}
