// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// monitoringChangesOnline expects topQueries and slowQueryTime to reach the running instances.
func monitoringChangesOnline(t *testing.T, c *mysqlv1.MySQLCluster) {
	before, err := processIdentityOf(t.Context(), c, c.Status.HA.Primary)
	must(t, err)
	followRollout(t, c, mysqlv1.ReasonAllUpToDate, func() {
		changeSpec(t, c, func(s *mysqlv1.MySQLClusterSpec) {
			s.Monitoring = mysqlv1.MonitoringSpec{TopQueries: new(int32), SlowQueryTime: &metav1.Duration{Duration: 750 * time.Millisecond}}
		})
	})
	if after, err := processIdentityOf(t.Context(), c, c.Status.HA.Primary); err != nil || after != before {
		t.Errorf("the primary was restarted: it was %s and is %s (%v)", before, after, err)
	}
	expectVariable(t, c, "slow_query_log", "1")
	expectVariable(t, c, "long_query_time", "0.750000")
}

// topShowsQueriesAndLockWaits runs `kubectl mysql top` while one session reads and holds a lock that another waits for.
func topShowsQueriesAndLockWaits(t *testing.T, c *mysqlv1.MySQLCluster) {
	a, p := application(t, c), install(t, c)
	a.write(t, "CREATE TABLE stock (id INT PRIMARY KEY, note TEXT); INSERT INTO stock VALUES (1, 'a')")
	const update = "BEGIN; UPDATE stock SET note = 'secret' WHERE id = 1; "
	ctx, cancel := context.WithCancel(t.Context())
	var sessions sync.WaitGroup
	defer sessions.Wait()
	defer cancel()
	for range 2 {
		sessions.Go(func() {
			_, _ = a.sql(ctx, naming.ServiceRW(c.Name), update+strings.Repeat("SELECT SLEEP(0.2) FROM stock; ", 200)) // it is canceled
		})
	}
	eventually(t, 30*time.Second, func() error {
		out, err := p.run(t, "top", "--interval=1s")
		if strings.Contains(out, "secret") {
			t.Fatal("the output has a literal")
		}
		for _, want := range []string{"SELECT `SLEEP` (?) FROM `stock`", "Lock waits:", "UPDATE stock SET note = ? WHERE id = ?"} {
			if err == nil && !strings.Contains(out, want) {
				err = fmt.Errorf("the output lacks %q", want)
			}
		}
		return err
	})
	p.shows(t, []string{"app"}, "sessions")
	primary := c.Status.HA.Primary
	waiting := mustLocal(t, c.Namespace, primary, "SELECT MAX(ID) FROM performance_schema.processlist WHERE INFO LIKE 'UPDATE stock%'")
	p.shows(t, []string{"Killed session " + waiting}, "kill", primary, waiting)
}
