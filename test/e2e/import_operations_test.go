// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

var importMiB = flag.Int("import.mib", 0, "the size of further tables on the source of TestImportBesideOtherOperations; needs sysbench")

// The backup is taken while the cluster follows, so the restore replays the source's transactions and the cutover.
func TestImportBesideOtherOperations(t *testing.T) {
	source := startShop(t, legacy.Options{Bin: mysqld.BinOf(t, env.Version), Flags: []string{"--lower-case-table-names=1"}})
	m := newImport(t, source, "two_instances", env.Version)
	m.c.Spec.MySQL.Config = map[string]string{"lower_case_table_names": "1", "sql_mode": "ANSI_QUOTES", "collation_server": "utf8mb4_unicode_ci"}
	m.c.Spec.Backup = &mysqlv1.BackupSpec{}
	if *importMiB > 0 {
		source.Sysbench(t, *importMiB, "prepare")
		m.c.Spec.Storage.Size.Add(resource.MustParse(fmt.Sprint(2**importMiB, "Mi")))
	}
	m.underLoad(t, func(*framework.Load) {
		m.begin(t)
		m.follows(t, mysqlv1.ImportLogical)
		becomes(t, m.c, importTimeout, state{mysqlv1.ConditionBackedUp, metav1.ConditionTrue, ""})
		becomes(t, m.c, importTimeout, state{mysqlv1.ConditionBinlogsArchived, metav1.ConditionTrue, ""})
		finishes(t, beginRestore(t, m.c, nil), mysqlv1.OperationFailed, "importing")
		primary := read(t, m.c).Status.HA.Primary
		changeSpec(t, m.c, func(s *mysqlv1.MySQLClusterSpec) {
			s.MySQL.Config["back_log"], s.ReadReplicas, s.UpdateStrategy.Soak = "77", 1, &metav1.Duration{}
		})
		m.await(t, "the end of the rolling update", func(c *mysqlv1.MySQLCluster) bool {
			if importIs(c, mysqlv1.ReasonImportStalled) {
				t.Error(describeImport(c))
			}
			return c.Status.HA.Primary != primary && c.Status.Rollout.Phase == mysqlv1.RolloutComplete &&
				len(c.Status.ReadReplicas) == 1 && c.Status.ReadReplicas[0].Serving
		})
		m.catchesUp(t)
		m.setPhase(t, mysqlv1.ImportCutover)
	})
	changeSpec(t, m.c, func(s *mysqlv1.MySQLClusterSpec) { s.Import, s.ReadReplicas = nil, 0 })
	awaitRemoval(t, &corev1.Service{Namespace: m.c.Namespace, Name: naming.ServiceFeed(m.c.Name)})
	const ledger = "SELECT COUNT(*), BIT_XOR(copy), @@read_only FROM shop.ledger"
	want := mustLocal(t, m.c.Namespace, read(t, m.c).Status.HA.Primary, ledger)
	finishes(t, beginRestore(t, m.c, nil), mysqlv1.OperationCompleted, "")
	if got := mustLocal(t, m.c.Namespace, ready(t, m.c, importTimeout).Status.HA.Primary, ledger); got != want {
		t.Errorf("the restored ledger is %q, want %q", got, want)
	}
	becomes(t, m.c, importTimeout, state{mysqlv1.ConditionBackedUp, metav1.ConditionTrue, ""})
}

// A restore to a point before the cutover gives an ordinary writable cluster, which does not follow the source again.
func TestImportBesideRouterAndHibernation(t *testing.T) {
	m := newImport(t, startShop(t, legacy.Options{Bin: mysqld.BinOf(t, env.Version)}), "two_instances", env.Version)
	m.c.Spec.Backup, m.c.Spec.Router = &mysqlv1.BackupSpec{}, framework.Router()
	m.begin(t)
	m.follows(t, mysqlv1.ImportLogical)
	becomes(t, m.c, importTimeout, state{mysqlv1.ConditionBackedUp, metav1.ConditionTrue, ""})
	pod, err := env.Run(t.Context(), env.Application(m.c.Namespace, "client", naming.SecretApp(m.c.Name)))
	must(t, err)
	primary := naming.Instance(m.c.Name, 0)
	router := routed{app{Container: pod, cluster: m.c.Name}, naming.ServiceHost(m.c.Namespace, naming.Router(m.c.Name)), "REQUIRED"}
	router.reaches(t, naming.PortRouterReads, naming.Instance(m.c.Name, 1))

	mergePatch(t, m.c.DeepCopy(), `{"spec":{"hibernate":true}}`)
	m.catchesUp(t)
	const marker = "SELECT n, @@read_only FROM shop.counters WHERE name = 'marker'"
	following := mustLocal(t, m.c.Namespace, primary, "SELECT @@gtid_executed")
	m.catchesUp(t)
	m.setPhase(t, mysqlv1.ImportCutover)
	m.reaches(t, mysqlv1.ReasonImportCompleted)
	becomes(t, m.c, 3*time.Minute, state{mysqlv1.ConditionHibernated, metav1.ConditionTrue, ""})
	mergePatch(t, m.c.DeepCopy(), `{"spec":{"hibernate":false}}`)
	hasInstances(t, m.c, 2)
	router.reaches(t, naming.PortRouterWrites, primary)
	m.reaches(t, mysqlv1.ReasonImportCompleted)

	restore := beginRestore(t, m.c, &mysqlv1.RecoveryTarget{GTID: strings.Replace(following, ":1-", ":", 1)})
	eventually(t, backupTimeout, func() error {
		if got := read(t, m.c).Status.Restore; got == nil || got.Finding == "" {
			return fmt.Errorf("the restore does not wait for acceptance: %+v", got)
		}
		return nil
	})
	mergePatch(t, restore, fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, naming.AnnotationAccept, read(t, m.c).Status.Restore.Finding))
	finishes(t, restore, mysqlv1.OperationCompleted, "")
	primary = ready(t, m.c, importTimeout).Status.HA.Primary
	router.reaches(t, naming.PortRouterWrites, primary)
	if got := mustLocal(t, m.c.Namespace, primary, marker); got != "2\t0" {
		t.Errorf("the marker and read_only are %q, want 2 and 0", got)
	}
	m.reaches(t, mysqlv1.ReasonImportCompleted)
	becomes(t, m.c, importTimeout, state{mysqlv1.ConditionBackedUp, metav1.ConditionTrue, ""})
}
