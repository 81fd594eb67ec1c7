// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/history/listing"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
	"github.com/keelson-dev/mysql-operator/internal/testing/plugintest"
)

func TestRestoredClusterGetsTheVersionOfItsTarget(t *testing.T) {
	const gtid = "--gtid " + plugintest.Source + ":7"
	for _, test := range []struct{ args, archive, want string }{
		{gtid, "8.4.0", "8.4.2 own:earlier"},
		{gtid, "9.7.4", "9.7.4 own:later"},
		{gtid, "8.0.40", "8.0.40 "},
		{gtid, "", "9.7.4 own:later"},
		{"--time 2020-01-01T00:00:00Z", "", "8.4.2 own:earlier"},
		{"--time 2020-01-01T00:00:00Z", "9.7.4", "9.7.4 own:later"},
		{"--backup b", "", "8.0.40 "},
		{"--latest --version 8.4.2", "9.7.4", "8.4.2 own:earlier"},
		{"--latest --version 8.4.0", "9.7.4", "8.4.0 "},
	} {
		c, pod := plugintest.BackedUp(), plugintest.NewPod("orders-archiver-x", "uid", corev1.ConditionTrue)
		c.Spec.Version, c.Spec.Image = "9.7.4", "own:later"
		c.Status.MySQL = &mysqlv1.MySQLStatus{
			Version: "9.7.4", Image: "own:later", UpgradeTime: spec.Time(plugintest.Now), PreviousVersion: "8.4.2", PreviousImage: "own:earlier",
		}
		pod.Labels, pod.Status.Phase = map[string]string{naming.LabelBackupOf: c.Name, naming.LabelTask: "archive"}, corev1.PodRunning
		tool := cli.Tool{Exec: func(_ context.Context, _ genericclioptions.RESTClientGetter, _ types.NamespacedName, p cli.Process) error {
			var query listing.Query
			if err := json.NewDecoder(p.In).Decode(&query); err != nil || test.archive == "" || query.Point == nil {
				return cmp.Or(err, errors.New("forbidden"))
			}
			return json.NewEncoder(p.Out).Encode(listing.Listing{MySQLVersion: test.archive})
		}}
		var script statusScript
		api := plugintest.NewAPI(t, script.funcs(), c, pod, storedBackup(t, "b", c.Name, "phase: Completed, mysqlVersion: 8.0.40"))
		if r := kubectl.Execute(t.Context(), tool, api, strings.Fields("restore orders --to copy --wait=false "+test.args)...); r.Err != nil {
			t.Fatal(r.Err)
		}
		if got := script.created.(*mysqlv1.MySQLCluster).Spec; got.Version+" "+got.Image != test.want {
			t.Errorf("%+v: the copy has version %s and image %q", test, got.Version, got.Image)
		}
	}
}
