// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

const (
	// stuckAfter is how long the operations of one batch may take together.
	stuckAfter = 12 * time.Minute
	// batchesPerLedger is the number of batches between two in-place restores.
	batchesPerLedger = 4
	// createCatalog adds about 150 MiB, so that clones and backups last long enough to meet other operations.
	createCatalog = `CREATE TABLE product (id INT PRIMARY KEY, title VARCHAR(40), code VARCHAR(40) AS (UPPER(title)) STORED,
			added TIMESTAMP DEFAULT '2020-06-01 12:00:00', picture BLOB, FULLTEXT (title));
		SET cte_max_recursion_depth = 50000;
		INSERT INTO product (id, title, picture) WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 50000)
			SELECT i, CONCAT(IF(i % 10, 'radio ', 'tv '), i), REPEAT(RANDOM_BYTES(1000), 3) FROM n`
	digestCatalog = `SELECT COUNT(*), BIT_XOR(CRC32(CONCAT(id, code, UNIX_TIMESTAMP(added), picture))),
		(SELECT COUNT(*) FROM product WHERE MATCH (title) AGAINST ('tv' IN BOOLEAN MODE)) FROM product`
)

// applicationSettings differ from the defaults in ways that affect stored data.
func applicationSettings() map[string]string {
	return map[string]string{
		"lower_case_table_names": "1", "innodb_ft_min_token_size": "2", "default_time_zone": "Europe/Berlin",
		"sql_mode": "ANSI_QUOTES,STRICT_ALL_TABLES", "transaction_isolation": "READ-COMMITTED",
	}
}

// lifecycleSoak holds the state of TestLifecycleSoak.
type lifecycleSoak struct {
	c        *mysqlv1.MySQLCluster
	app      app
	shop     tenant
	random   *rand.Rand
	password string
	// points have known content. final has the digest that each ledger must have at the end.
	points []knownPoint
	final  map[string]string

	operations, overlapping, kills int
}

// knownPoint is the digest of a ledger at a moment.
type knownPoint struct{ table, digest, moment string }

func digestOf(table string) string {
	return strings.Replace(digestLedger, "FROM ledger", "FROM "+table, 1)
}

// TestLifecycleSoak applies batches of overlapping operations to a cluster under load for SOAK_TIME, with kills in
// between. Every batch must end, no acknowledged write may be lost unless a restore undid it, and three random points
// must restore exactly. SOAK_SEED repeats the choices of an earlier run.
func TestLifecycleSoak(t *testing.T) {
	duration, err := time.ParseDuration(cmp.Or(os.Getenv("SOAK_TIME"), "1m"))
	must(t, err)
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("SOAK_SEED"), fmt.Sprint(time.Now().Unix())), 10, 64)
	must(t, err)
	t.Logf("SOAK_SEED=%d", seed)
	if env.StorageClass == "" {
		t.Fatal("name a StorageClass that allows expansion in E2E_STORAGE_CLASS")
	}
	c := manifest(t, namespaceWithS3(t, startS3(t)), "three_instances")
	c.Spec.Backup = &mysqlv1.BackupSpec{StoragePath: storagePath, Schedule: "*/10 * * * *"}
	c.Spec.Storage.StorageClassName, c.Spec.UpdateStrategy.Soak = &env.StorageClass, &metav1.Duration{Duration: 5 * time.Second}
	c.Spec.MySQL.Config, c.Spec.Storage.Size = applicationSettings(), *resourceQuantity(t, "2Gi")
	s := &lifecycleSoak{c: backedUp(t, c), random: rand.New(rand.NewPCG(seed, 0)), final: map[string]string{}}
	s.app, s.shop = application(t, c), givenAUser(t, c)
	mergePatch(t, s.shop.user.DeepCopy(), `{"spec":{"passwordGracePeriod":"10s"}}`)
	s.changePassword(t)
	s.app.write(t, createCatalog)
	catalog := s.app.write(t, digestCatalog)

	began := time.Now()
	for n := 0; time.Since(began) < duration; n++ {
		s.round(t, "ledger_"+strconv.Itoa(n))
	}
	t.Logf("%d operations in %s, %d of them beside another; %d kills", s.operations, time.Since(began).Round(time.Second), s.overlapping, s.kills)
	for table, digest := range s.final {
		s.app.expect(t, digestOf(table), digest)
	}
	s.app.expect(t, digestCatalog, catalog)
	equalSets(t, ready(t, c, time.Minute))
	archivePast(t, c, s.app, s.points[len(s.points)-1].moment)
	for n, at := range s.random.Perm(len(s.points))[:3] {
		point := s.points[at]
		copied := s.copyOf(t, "point-"+strconv.Itoa(n), point.moment)
		copied.expect(t, digestOf(point.table), point.digest)
		copied.expect(t, digestCatalog, catalog)
	}
}

// copyOf restores a moment into a new cluster.
func (s *lifecycleSoak) copyOf(t *testing.T, name, moment string) app {
	t.Helper()
	c := manifest(t, s.c.Namespace, "one_instance")
	c.Name, c.Spec.MySQL.Config, c.Spec.Storage.Size = name, applicationSettings(), *resourceQuantity(t, "2Gi")
	c.Spec.Bootstrap = &mysqlv1.BootstrapSpec{Recovery: &mysqlv1.RecoverySpec{
		StoragePath: storagePath, SourceCluster: s.c.Name, Target: &mysqlv1.RecoveryTarget{Time: moment},
	}}
	must(t, env.Create(t.Context(), c))
	return application(t, ready(t, c, backupTimeout))
}

// round runs batches while a ledger is written, verifies the ledger, and then restores one of its moments in place.
func (s *lifecycleSoak) round(t *testing.T, table string) {
	t.Helper()
	verifyLoad(t, s.app.load(t, "-table", table, "-pause", "50ms"), func(load *framework.Load) {
		for range batchesPerLedger {
			s.batch(t, 1+s.random.IntN(3))
			must(t, load.Flows(t.Context()))
			digest, moment, _ := strings.Cut(s.app.write(t, "LOCK TABLES "+table+" READ; "+digestOf(table)+
				"; SELECT DATE_FORMAT(UTC_TIMESTAMP(6), '%Y-%m-%dT%T.%fZ')"), "\n")
			s.points = append(s.points, knownPoint{table, digest, moment})
			must(t, load.Flows(t.Context()))
			if s.random.IntN(2) == 0 {
				s.kill(t)
			}
		}
	})
	s.final[table] = s.app.write(t, digestOf(table))

	point := s.points[len(s.points)-1-s.random.IntN(batchesPerLedger)]
	t.Logf("restore to %s", point.moment)
	restore := beginRestore(t, s.c, &mysqlv1.RecoveryTarget{Time: point.moment})
	eventually(t, time.Minute, func() error {
		if err := env.Get(t.Context(), client.ObjectKeyFromObject(restore), restore); err != nil || restore.Status.Phase != "" {
			return err
		}
		return errors.New("the restore has not begun")
	})
	s.operations++
	s.batch(t, 1+s.random.IntN(2))
	finishes(t, restore, mysqlv1.OperationCompleted, "")
	s.final[table] = point.digest
	s.app.isServed(t)
	s.app.expect(t, digestOf(table), point.digest)
}

// lifecycleOperation starts an operation without waiting for it.
type lifecycleOperation struct {
	name  string
	start func(*testing.T)
}

func (s *lifecycleSoak) choices() []lifecycleOperation {
	patch := func(format string, value func() any) func(*testing.T) {
		return func(t *testing.T) { mergePatch(t, s.c.DeepCopy(), fmt.Sprintf(`{"spec":`+format+`}`, value())) }
	}
	unique := func() any { return 100 + s.operations }
	return []lifecycleOperation{
		{"dynamic setting", patch(`{"mysql":{"config":{"wait_timeout":"%d"}}}`, unique)},
		{"static setting", patch(`{"mysql":{"config":{"back_log":"%d"}}}`, unique)},
		{"resources", patch(`{"resources":{"limits":{"memory":"%dMi"}}}`, func() any { return 640 + s.operations })},
		{"scale", func(t *testing.T) {
			changeSpec(t, s.c, func(spec *mysqlv1.MySQLClusterSpec) { spec.Replicas = new(2 + (*spec.Replicas-1+s.random.Int32N(2))%3) })
		}},
		// A lower size replaces the volumes.
		{"volume size", patch(`{"storage":{"size":"%dMi"}}`, func() any { return 2048 + 128*s.random.IntN(4) })},
		{"backup", func(t *testing.T) {
			backup := &mysqlv1.MySQLBackup{Namespace: s.c.Namespace, GenerateName: "requested-"}
			backup.Spec.MySQLClusterRef.Name = s.c.Name
			must(t, env.Create(t.Context(), backup))
		}},
		{"hibernation", patch(`{"hibernate":%t}`, func() any { return true })},
		{"password change", s.changePassword},
		{"operator restart", killOperator},
	}
}

func (s *lifecycleSoak) changePassword(t *testing.T) {
	t.Helper()
	s.password = "password-" + strconv.Itoa(s.operations)
	source := &corev1.Secret{Namespace: s.c.Namespace, Name: naming.SecretGeneratedPassword(s.shop.user.Name)}
	mergePatch(t, source, `{"stringData":{"password":"`+s.password+`"}}`)
}

// batch starts different operations, each as soon as the previous one has been seen, and waits until all have ended.
func (s *lifecycleSoak) batch(t *testing.T, n int) {
	t.Helper()
	began, choices := time.Now(), s.choices()
	var names []string
	for _, at := range s.random.Perm(len(choices))[:n] {
		if s.unsettled(t) != nil {
			s.overlapping++
		}
		s.operations++
		choices[at].start(t)
		names = append(names, choices[at].name)
		eventually(t, 2*time.Minute, func() error {
			if now := read(t, s.c); now.Status.ObservedGeneration != now.Generation {
				return errors.New("the operator has not seen the spec")
			}
			return nil
		})
	}
	s.settle(t)
	t.Logf("%s: %s", strings.Join(names, " + "), time.Since(began).Round(time.Second))
}

func (s *lifecycleSoak) kill(t *testing.T) {
	t.Helper()
	now := read(t, s.c)
	victim := naming.Instance(now.Name, s.random.IntN(int(*now.Spec.Replicas)))
	before, err := processIdentityOf(t.Context(), now, victim)
	must(t, errors.Join(err, killServer(t.Context(), now, victim)))
	s.kills++
	eventually(t, 4*time.Minute, func() error { return restarted(t.Context(), now, victim, before) })
	s.settle(t)
}

// settle wakes a cluster that has hibernated, and waits until it has its spec and accepts the current password.
func (s *lifecycleSoak) settle(t *testing.T) {
	t.Helper()
	eventually(t, stuckAfter, func() error {
		if now := read(t, s.c); now.Spec.Hibernate && meta.IsStatusConditionTrue(now.Status.Conditions, string(mysqlv1.ConditionHibernated)) {
			mergePatch(t, now, `{"spec":{"hibernate":false}}`)
		}
		if err := s.unsettled(t); err != nil {
			return err
		}
		_, err := s.shop.execute(t.Context(), "mysql", "--no-defaults", "--connect-timeout=5", "--ssl-mode=REQUIRED", "-u", s.shop.user.Name,
			"-p"+s.password, "-h", naming.ServiceHost(s.c.Namespace, naming.ServiceRW(s.c.Name)), "-e", "SELECT 1")
		return err
	})
}

// unsettled returns what is still in progress.
func (s *lifecycleSoak) unsettled(t *testing.T) error {
	t.Helper()
	now := read(t, s.c)
	var list mysqlv1.MySQLBackupList
	must(t, env.List(t.Context(), &list, client.InNamespace(now.Namespace)))
	running := operation.Of(now, time.Now())
	for _, backup := range spec.BackupsOf(&list, now.Name).Unfinished() {
		running = running.WithBackup(backup.Name + " (" + spec.Complete(backup).Message + ")")
	}
	switch rollout := now.Status.Rollout; {
	case len(running) > 0:
		return fmt.Errorf("%+v; %+v", running, now.Status.Conditions)
	case now.Status.ObservedGeneration != now.Generation || rollout.Revision != revision.Of(now).Name:
		return errors.New("the operator has not seen the spec")
	case now.Status.Replicas != *now.Spec.Replicas:
		return fmt.Errorf("%d pods exist", now.Status.Replicas)
	}
	return errors.Join(framework.Is(now, mysqlv1.ConditionUpToDate, metav1.ConditionTrue, ""), framework.Healthy(now))
}
