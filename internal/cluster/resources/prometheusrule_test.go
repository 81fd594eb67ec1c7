// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/observability/monitoring"
)

func TestRuleOmitsAlerts(t *testing.T) {
	all := monitoring.Names(monitoring.Cluster{}.Alerts())
	absence := []string{"MySQLClusterNotWritable", "MySQLInstancesMissing"}
	for name, c := range map[string]struct {
		disabled []string
		step     mysqlv1.ScalingStep
		omitted  []string
	}{
		"by default":         {},
		"a disabled alert":   {disabled: []string{"MySQLBackupFailed", "NoSuchAlert"}, omitted: []string{"MySQLBackupFailed"}},
		"all are disabled":   {disabled: all, omitted: all},
		"during hibernation": {step: mysqlv1.ScalingHibernated, omitted: absence},
		"while waking":       {step: mysqlv1.ScalingWaking, omitted: absence},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := minimal()
			cluster.Spec.Monitoring.DisabledAlerts, cluster.Status.Scaling = c.disabled, &mysqlv1.ScalingStatus{Step: c.step}
			omitted := slices.Clone(all)
			group := PrometheusRule(Input{Cluster: cluster}).Object["spec"].(map[string]any)["groups"].([]any)[0]
			for _, rule := range group.(map[string]any)["rules"].([]any) {
				omitted = slices.DeleteFunc(omitted, func(alert string) bool { return alert == rule.(map[string]any)["alert"] })
			}
			if !slices.Equal(omitted, c.omitted) {
				t.Errorf("omitted alerts (-want +got):\n%s", cmp.Diff(c.omitted, omitted))
			}
		})
	}
}

func TestMonitoringLabelsOverrideInheritedOnes(t *testing.T) {
	cluster := minimal()
	cluster.Spec.InheritedMetadata.Labels = map[string]string{"team": "db", "release": "inherited"}
	cluster.Spec.Monitoring.Labels = map[string]string{"release": "prometheus", labelGrafanaDashboard: "true", "typo": "two words"}
	in := Input{Cluster: cluster}
	dashboard, err := Dashboard(in)
	if err != nil {
		t.Fatal(err)
	}
	want := union(Labels(cluster), map[string]string{"team": "db", "release": "prometheus", labelGrafanaDashboard: "true"})
	for kind, got := range map[string]map[string]string{
		"PodMonitor": PodMonitor(in).GetLabels(), "PrometheusRule": PrometheusRule(in).GetLabels(), "ConfigMap": dashboard.Labels,
	} {
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("labels of the %s (-want +got):\n%s", kind, diff)
		}
	}
}
