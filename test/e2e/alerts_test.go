// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/monitoring"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/prometheus"
)

// alertTimeout exceeds the longest `for` of the alerts that the test raises.
const alertTimeout = 4 * time.Minute

// A real Prometheus evaluates the unmodified rules of three clusters: a healthy one, and two with faults.
func TestAlertsAndDashboard(t *testing.T) {
	ns := namespace(t)
	healthy := monitoredCluster(t, ns, "three_instances", "healthy")
	healthy.Spec.Backup = &mysqlv1.BackupSpec{}
	healthy.Spec.UpdateStrategy.Soak = &metav1.Duration{Duration: time.Second}
	crowded, crashing := monitoredCluster(t, ns, "one_instance", "crowded"), monitoredCluster(t, ns, "one_instance", "crashing")
	createExpiringCA(t, crowded)
	must(t, errors.Join(env.Create(t.Context(), crowded), env.Create(t.Context(), crashing)))
	healthy = backedUp(t, healthy)
	ready(t, crashing, time.Minute)
	becomes(t, crowded, time.Minute, state{mysqlv1.ConditionAvailable, metav1.ConditionTrue, ""})

	p := startPrometheus(t, healthy, crowded, crashing)
	eventually(t, time.Minute, func() error { return hasData(t, p, "count(mysql_up == 1) == 5 and count(up{job='operator'} == 1)") })
	var all sync.WaitGroup
	for name, run := range map[string]func(*testing.T){
		"a healthy cluster": func(t *testing.T) { raisesNoAlert(t, p, healthy) },
		"an expiring CA and too many connections": func(t *testing.T) {
			holdConnections(t, crowded, 72) // of 100, some of which are reserved
			alertFires(t, p, crowded, "MySQLCertificateExpiring")
			alertFires(t, p, crowded, "MySQLConnectionsNearLimit")
		},
		"crashes and a full volume": func(t *testing.T) {
			crashRepeatedly(t, p, crashing, 4)
			alertFires(t, p, crashing, "MySQLServerKeepsEnding")
			disk(t, crashing, naming.Instance(crashing.Name, 0), "fill", "empty")
			alertFires(t, p, crashing, "MySQLClusterNotWritable")
		},
	} {
		all.Go(func() { t.Run(name, run) })
	}
	all.Wait()

	must(t, env.Delete(t.Context(), crowded))
	eventually(t, 2*time.Minute, func() error {
		err := env.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: naming.Dashboard(crowded.Name)}, &corev1.ConfigMap{})
		if err == nil {
			return errors.New("the dashboard of the deleted cluster still exists")
		}
		return client.IgnoreNotFound(err)
	})
}

// monitoredCluster returns a cluster whose volumes report their own size, not that of the node's disk.
func monitoredCluster(t *testing.T, ns, file, name string) *mysqlv1.MySQLCluster {
	t.Helper()
	c := manifest(t, ns, file)
	c.Name, c.Spec.TLS.Required, c.Spec.Storage.Size = name, new(false), resource.MustParse("1Gi")
	if env.StorageClass != "" {
		c.Spec.Storage.StorageClassName = &env.StorageClass
	}
	return c
}

func raisesNoAlert(t *testing.T, p *prometheus.Server, c *mysqlv1.MySQLCluster) {
	load, err := env.Sysbench(t.Context(), c, naming.ServiceRW(c.Name), 1000)
	must(t, err)
	must(t, load.Prepare(t.Context()))
	stop := load.Start(t.Context(), "oltp_read_write", "--rate=3")
	defer func() { _ = stop() }() // the switchover disconnects sysbench
	// Most alerts wait longer than this test runs, so none may be pending either.
	settled := func() error {
		alerts, err := alertsOf(t, p, c)
		if err == nil && len(alerts) > 0 {
			err = fmt.Errorf("alerts are active: %+v", alerts)
		}
		return err
	}
	queries := dashboardQueries(t, c)
	t.Logf("the dashboard has %d queries", len(queries))
	var missing error
	err = framework.Poll(t.Context(), 90*time.Second, func() error {
		missing = nil
		queries = slices.DeleteFunc(queries, func(expr string) bool {
			err := hasData(t, p, expr)
			missing = errors.Join(missing, err)
			return err == nil
		})
		return missing
	})
	if err != nil {
		t.Error(err)
	}
	eventually(t, time.Minute, settled)

	expectOneRestartEach(t, c, followRollout(t, c, mysqlv1.ReasonAllUpToDate, func() { changeSpec(t, c, withVariable("back_log", "77")) }))
	eventually(t, time.Minute, settled)
	active, err := p.Query(t.Context(), fmt.Sprintf("count_over_time(ALERTS{cluster=%q}[1h])", c.Name))
	must(t, err)
	for _, sample := range active {
		t.Logf("%s was %s at %v evaluations", sample.Metric["alertname"], sample.Metric["alertstate"], sample.Value[1])
		if sample.Metric["alertstate"] == "firing" {
			t.Errorf("an alert fired: %v", sample.Metric)
		}
	}
}

// dashboardQueries returns the queries in the ConfigMap that the operator created, with the variables replaced.
func dashboardQueries(t *testing.T, c *mysqlv1.MySQLCluster) []string {
	t.Helper()
	stored := &corev1.ConfigMap{}
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: naming.Dashboard(c.Name)}, stored))
	var dashboard monitoring.Dashboard
	for _, text := range stored.Data {
		must(t, json.Unmarshal([]byte(text), &dashboard))
	}
	values := []string{"$__rate_interval", "30s"}
	for _, variable := range dashboard.Templating.List {
		values = append(values, "${"+variable.Name+"}", variable.Query)
	}
	var queries []string
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			queries = append(queries, strings.NewReplacer(values...).Replace(target.Expr))
		}
	}
	if len(queries) == 0 {
		t.Fatal("the dashboard has no queries")
	}
	return queries
}

// hasData returns an error unless an expression has a result that is a number.
func hasData(t *testing.T, p *prometheus.Server, expr string) error {
	samples, err := p.Query(t.Context(), expr)
	if err != nil || !slices.ContainsFunc(samples, func(s prometheus.Sample) bool { return s.Value[1] != "NaN" }) {
		return errors.Join(fmt.Errorf("no data for %s", expr), err)
	}
	return nil
}

// alertsOf returns the pending and firing alerts of a cluster, or an error if any rule cannot be evaluated.
func alertsOf(t *testing.T, p *prometheus.Server, c *mysqlv1.MySQLCluster) ([]prometheus.Alert, error) {
	rules, err := p.Rules(t.Context())
	if err != nil {
		return nil, err
	}
	var out []prometheus.Alert
	for _, rule := range rules {
		if rule.Health != "ok" {
			return nil, fmt.Errorf("the health of %s is %s: %s", rule.Name, rule.Health, rule.LastError)
		}
		for _, alert := range rule.Alerts {
			if alert.Labels["cluster"] == c.Name {
				out = append(out, alert)
			}
		}
	}
	return out, nil
}

func alertFires(t *testing.T, p *prometheus.Server, c *mysqlv1.MySQLCluster, name string) {
	t.Helper()
	eventually(t, alertTimeout, func() error {
		alerts, err := alertsOf(t, p, c)
		for _, alert := range alerts {
			if alert.Labels["alertname"] == name && alert.State == "firing" {
				t.Logf("%s fires: %s %s", name, alert.Annotations["summary"], alert.Annotations["description"])
				return nil
			}
		}
		return errors.Join(fmt.Errorf("%s does not fire; active: %+v", name, alerts), err)
	})
}

// createExpiringCA gives a cluster that does not exist yet a CA that expires in about ten days.
func createExpiringCA(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	ca, err := pki.NewCA(time.Now().AddDate(-10, 0, 12))
	must(t, err)
	key, err := ca.KeyPEM()
	must(t, err)
	must(t, env.Create(t.Context(), &corev1.Secret{
		Namespace: c.Namespace, Name: naming.SecretCA(c.Name),
		Data: map[string][]byte{naming.KeyCACert: ca.CertPEM(), naming.KeyCAKey: key},
	}))
}

// holdConnections keeps idle connections of the application's account open until the test ends.
func holdConnections(t *testing.T, c *mysqlv1.MySQLCluster, count int) {
	t.Helper()
	secret, service := &corev1.Secret{}, &corev1.Service{}
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: naming.SecretApp(c.Name)}, secret))
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: naming.ServiceRW(c.Name)}, service))
	config, err := mysql.ParseDSN(string(secret.Data[naming.KeyAppGoDSN]))
	must(t, err)
	config.Addr, config.Timeout = net.JoinHostPort(service.Spec.ClusterIP, strconv.Itoa(naming.PortMySQL)), 30*time.Second
	connector, err := mysql.NewConnector(config)
	must(t, err)
	db := sql.OpenDB(connector)
	t.Cleanup(func() { _ = db.Close() })
	for range count {
		connection, err := db.Conn(t.Context())
		must(t, err)
		t.Cleanup(func() { _ = connection.Close() })
	}
}

// crashRepeatedly kills the mysqld of a single instance until Prometheus has seen that many exits.
func crashRepeatedly(t *testing.T, p *prometheus.Server, c *mysqlv1.MySQLCluster, exits int) {
	t.Helper()
	container := framework.Container{Namespace: c.Namespace, Pod: naming.Instance(c.Name, 0), Name: naming.ContainerMySQL}
	of := fmt.Sprintf("{pod=%q}", container.Pod)
	for n := 1; n <= exits; n++ {
		must(t, env.SignalMysqld(t.Context(), container, "KILL"))
		eventually(t, 2*time.Minute, func() error {
			return hasData(t, p, fmt.Sprintf("mysql_instance_mysqld_ends_total%s >= %d and mysql_instance_open%s == 1", of, n, of))
		})
	}
}
