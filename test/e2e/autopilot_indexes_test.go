// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"bytes"
	"database/sql"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/advice"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

var indexRows = flag.Int("indexes.rows", 20000, "the size of the table in TestAutopilotIndexes")

// Two indexes are proven and recommended. After the opt-in, one is kept. The other's query has changed its values, so
// that index is reverted.
func TestAutopilotIndexes(t *testing.T) {
	t.Parallel()
	const card = "4111-secret"
	p := newPiloted(t, 2, func(s *mysqlv1.MySQLClusterSpec) {
		ownVolumes(s)
		s.Backup, s.ReadReplicas, s.TLS.Required = &mysqlv1.BackupSpec{}, 1, new(false)
	})
	a := application(t, p.c)
	a.write(t, "CREATE TABLE orders (id INT PRIMARY KEY, card TEXT, total INT, n INT, INDEX own (n))")
	a.fill(t, "orders", *indexRows/1000, "i, HEX(i), i, 0")
	becomes(t, p.c, backupTimeout, state{mysqlv1.ConditionBackedUp, metav1.ConditionTrue, ""})
	var limit atomic.Int64
	db := openAsApplication(t, p.c)
	repeatSQL(t, db, func() string { return fmt.Sprint("SELECT MAX(n) FROM orders WHERE total < ", limit.Load()) })
	slowest := repeatSQL(t, db, func() string { return "UPDATE orders SET n = n + 1 WHERE id = 1" })
	// Only the read replica knows this query.
	search := func() {
		mustLocal(t, p.c.Namespace, p.c.Status.ReadReplicas[0].Name, strings.Repeat("SELECT n FROM app.orders WHERE card = '"+card+"';", 12))
	}
	eventually(t, backupTimeout, func() error {
		if p.c = read(t, p.c); len(p.c.Status.ReadReplicas) == 0 || p.c.Status.ReadReplicas[0].State != mysqlv1.ReadReplicaServing {
			return errors.New("the read replica does not serve")
		}
		return nil
	})
	search()

	const indexes = `SELECT GROUP_CONCAT(COLUMN_NAME, ' ', IS_VISIBLE ORDER BY COLUMN_NAME) FROM information_schema.STATISTICS
		WHERE TABLE_NAME = 'orders'`
	p.configure(`{"mode":"Auto","indexes":{"databases":["app"]}}`)
	p.awaitRecommendation(advice.ReasonMissingIndex, "maxBuildTime")
	install(t, p.c).shows(t, []string{"(`card`(191))", "(`total`)", "Measured on a copy"}, "advise")
	a.expect(t, indexes, "id YES,n YES")

	limit.Store(math.MaxInt32)
	slowest.Store(0)
	verifyLoad(t, a.load(t, "-rows-only", "-pause", "50ms"), func(*framework.Load) {
		p.configure(`{"indexes":{"maxBuildTime":"60s"}}`)
		p.await("two results", func(s mysqlv1.AutopilotStatus) bool { search(); return len(s.History) == 2 })
	})
	p.logf("the slowest write to the table took %s: %+v", time.Duration(slowest.Load()), p.status().History)
	a.expect(t, indexes, "card YES,id YES,n YES,total NO")
	if kept, reverted := p.countEvents("AutopilotKept"), p.countEvents("AutopilotReverted"); kept != 1 || reverted != 1 {
		t.Errorf("%d indexes were kept and %d reverted", kept, reverted)
	}
	expectUnpublished(t, p.c, card)
	p.expectUndisturbed()
}

// repeatSQL runs a statement until the test ends, and returns its longest time.
func repeatSQL(t *testing.T, db *sql.DB, statement func() string) *atomic.Int64 {
	var (
		slowest atomic.Int64
		running sync.WaitGroup
	)
	t.Cleanup(running.Wait)
	running.Go(func() {
		for range time.Tick(100 * time.Millisecond) {
			began := time.Now()
			if _, err := db.ExecContext(t.Context(), statement()); t.Context().Err() != nil {
				return
			} else if err != nil {
				t.Errorf("%s: %v", statement(), err)
				return
			}
			slowest.Store(max(slowest.Load(), int64(time.Since(began))))
		}
	})
	return &slowest
}

// expectUnpublished searches the status, the events, a report and the operator's log for a text.
func expectUnpublished(t *testing.T, c *mysqlv1.MySQLCluster, text string) {
	recorded, operators := &corev1.EventList{}, &corev1.PodList{}
	must(t, env.List(t.Context(), recorded, client.InNamespace(c.Namespace)))
	must(t, env.List(t.Context(), operators, client.InNamespace(naming.OperatorNamespace)))
	report, err := install(t, c).run(t, "report")
	must(t, err)
	all, err := json.Marshal([]any{read(t, c), recorded, report})
	must(t, err)
	for _, pod := range operators.Items {
		lines, err := env.Core.CoreV1().Pods(pod.Namespace).GetLogs(pod.Name, &corev1.PodLogOptions{}).DoRaw(t.Context())
		must(t, err)
		all = append(all, lines...)
	}
	if at := bytes.Index(all, []byte(text)); at >= 0 {
		t.Errorf("a literal was published: %s", all[max(0, at-300):at+len(text)])
	}
}
