// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"database/sql"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	driver "github.com/go-sql-driver/mysql"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/advice"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// An idle transaction blocks sysbench. In Recommend the guard only suggests a patch. With that patch it closes the
// blocking connection and no other, without a restart, and reports the kill once.
func TestAutopilotGuard(t *testing.T) {
	c := manifest(t, namespace(t), "one_instance")
	c.Spec.TLS.Required = new(false)
	c.Spec.Autopilot = mysqlv1.AutopilotSpec{
		Window: &metav1.Duration{Duration: 10 * time.Second},
		Guard:  &mysqlv1.AutopilotGuard{Users: []string{"app"}, MaxIdleInTransaction: &metav1.Duration{Duration: 3 * time.Second}},
	}
	must(t, env.Create(t.Context(), c))
	c = ready(t, c, 5*time.Minute)
	before, err := processIdentityOf(t.Context(), c, c.Status.HA.Primary)
	must(t, err)
	db := openAsApplication(t, c)
	bench, err := env.Sysbench(t.Context(), c, naming.ServiceRW(c.Name), 100)
	must(t, err)
	must(t, bench.Prepare(t.Context()))

	bystander, _ := leaveIdle(t, db, "INSERT INTO sbtest1 (id, k) VALUES (1000, 0)")
	blocker, blockerID := leaveIdle(t, db, "UPDATE sbtest1 SET c = 'uncommitted' WHERE id <= 99")
	finished := make(chan error, 1)
	go func() {
		_, err := bench.Run(t.Context(), "oltp_update_non_index", "--events=100", "--time=0")
		finished <- err
	}()

	var patch string
	awaitGuardStatus(t, c, "a recommendation", func(s *mysqlv1.AutopilotStatus) bool {
		i := slices.IndexFunc(s.Recommendations, func(r mysqlv1.AutopilotRecommendation) bool { return r.Reason == advice.ReasonIdleTransaction })
		if i >= 0 {
			patch = s.Recommendations[i].Patch
		}
		return i >= 0
	})
	if len(finished) > 0 {
		t.Fatalf("sysbench was not blocked in mode Recommend: %v", <-finished)
	}
	must(t, env.Patch(t.Context(), c.DeepCopy(), client.RawPatch(types.MergePatchType, []byte(patch))))
	awaitGuardStatus(t, c, "a kill", func(s *mysqlv1.AutopilotStatus) bool { return len(s.History) > 0 })
	must(t, <-finished)
	if blocker.Commit() == nil {
		t.Error("the blocking transaction could still commit")
	}
	awaitGuardStatus(t, c, "the recommendation to be withdrawn", func(s *mysqlv1.AutopilotStatus) bool { return len(s.Recommendations) == 0 })
	// Six windows of learning take long enough for a repeated report or a second kill to show.
	eventually(t, 2*time.Minute, func() error {
		return framework.Is(read(t, c), mysqlv1.ConditionPerformanceNormal, metav1.ConditionTrue, mysqlv1.ReasonWithinBaseline)
	})
	must(t, bystander.Commit())
	expectOneKill(t, c, fmt.Sprintf("Connection %d ", blockerID))
	if after, err := processIdentityOf(t.Context(), c, c.Status.HA.Primary); err != nil || after != before {
		t.Errorf("mysqld was %s and is %s: %v", before, after, err)
	}
}

func openAsApplication(t *testing.T, c *mysqlv1.MySQLCluster) *sql.DB {
	secret, service := &corev1.Secret{}, &corev1.Service{}
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: naming.SecretApp(c.Name)}, secret))
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: naming.ServiceRW(c.Name)}, service))
	cfg := driver.NewConfig()
	cfg.Net, cfg.Addr, cfg.Timeout = "tcp", net.JoinHostPort(service.Spec.ClusterIP, strconv.Itoa(naming.PortMySQL)), 5*time.Second
	cfg.User, cfg.Passwd = string(secret.Data[naming.KeyAppUsername]), string(secret.Data[naming.KeyAppPassword])
	cfg.DBName = string(secret.Data[naming.KeyAppDatabase])
	connector, err := driver.NewConnector(cfg)
	must(t, err)
	db := sql.OpenDB(connector)
	t.Cleanup(func() { _ = db.Close() })
	eventually(t, time.Minute, func() error { return db.PingContext(t.Context()) })
	return db
}

// leaveIdle runs a statement in a transaction that stays open, and returns its connection ID.
func leaveIdle(t *testing.T, db *sql.DB, statement string) (tx *sql.Tx, connection int64) {
	tx, err := db.BeginTx(t.Context(), nil)
	must(t, err)
	must(t, tx.QueryRowContext(t.Context(), "SELECT CONNECTION_ID()").Scan(&connection))
	_, err = tx.ExecContext(t.Context(), statement)
	must(t, err)
	return tx, connection
}

func awaitGuardStatus(t *testing.T, c *mysqlv1.MySQLCluster, what string, done func(*mysqlv1.AutopilotStatus) bool) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		if s := read(t, c).Status.Autopilot; s == nil || !done(s) {
			return fmt.Errorf("waiting for %s in %+v", what, s)
		}
		return nil
	})
}

// expectOneKill checks the history, the events and the operator's audit log.
func expectOneKill(t *testing.T, c *mysqlv1.MySQLCluster, evidence string) {
	history := read(t, c).Status.Autopilot.History
	if h := history[0]; len(history) != 1 || h.Job != mysqlv1.JobGuard || h.Result != mysqlv1.AutopilotKept || !strings.Contains(h.Evidence, evidence) {
		t.Errorf("got the history %+v, want one entry with %q", history, evidence)
	}
	events := &corev1.EventList{}
	must(t, env.List(t.Context(), events, client.InNamespace(c.Namespace)))
	kills := slices.DeleteFunc(events.Items, func(e corev1.Event) bool { return e.Reason != "SessionInterrupted" })
	if len(kills) != 1 || kills[0].Count > 1 || kills[0].Series != nil || !strings.Contains(kills[0].Message, evidence) {
		t.Errorf("got the events %+v, want one with %q", kills, evidence)
	}
	operators, records := &corev1.PodList{}, 0
	must(t, env.List(t.Context(), operators, client.InNamespace(naming.OperatorNamespace)))
	for _, p := range operators.Items {
		log, err := env.Core.CoreV1().Pods(p.Namespace).GetLogs(p.Name, &corev1.PodLogOptions{}).DoRaw(t.Context())
		must(t, err)
		for line := range strings.Lines(string(log)) {
			if strings.Contains(line, "Audit record") && strings.Contains(line, c.Namespace) && strings.Contains(line, evidence) {
				records++
			}
		}
	}
	if records != 1 {
		t.Errorf("the operator logged %d audit records with %q, want one", records, evidence)
	}
}
