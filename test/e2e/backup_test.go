// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

const (
	bucket        = "shop-backups"
	storagePath   = "s3://" + bucket + "/clusters"
	backupTimeout = 6 * time.Minute
)

// startS3 runs an S3 server in its own namespace, so that it outlives the namespaces of the clusters.
func startS3(t *testing.T) *framework.S3 {
	t.Helper()
	s3, err := env.StartS3(t.Context(), namespace(t), bucket)
	must(t, err)
	return s3
}

func namespaceWithS3(t *testing.T, s3 *framework.S3) string {
	t.Helper()
	ns := namespace(t)
	must(t, s3.WriteSecret(t.Context(), ns))
	return ns
}

// backedUp creates a cluster and waits for its first backup and its archive.
func backedUp(t *testing.T, c *mysqlv1.MySQLCluster) *mysqlv1.MySQLCluster {
	t.Helper()
	must(t, env.Create(t.Context(), c))
	becomes(t, c, backupTimeout, state{mysqlv1.ConditionBackedUp, metav1.ConditionTrue, ""})
	becomes(t, c, backupTimeout, state{mysqlv1.ConditionBinlogsArchived, metav1.ConditionTrue, ""})
	return ready(t, c, backupTimeout)
}

func serverTime(t *testing.T, a app) string {
	t.Helper()
	return a.write(t, "SELECT DATE_FORMAT(UTC_TIMESTAMP(6), '%Y-%m-%dT%T.%fZ')")
}

func beginRestore(t *testing.T, c *mysqlv1.MySQLCluster, target *mysqlv1.RecoveryTarget) *mysqlv1.MySQLRestore {
	t.Helper()
	restore := &mysqlv1.MySQLRestore{
		Namespace: c.Namespace, GenerateName: "restore-",
		Spec: mysqlv1.MySQLRestoreSpec{MySQLClusterRef: mysqlv1.ClusterReference{Name: c.Name}, Target: target},
	}
	must(t, env.Create(t.Context(), restore))
	return restore
}

// finishes waits for the end of a MySQLBackup or MySQLRestore, and checks its phase and a part of its message.
func finishes(t *testing.T, object client.Object, want mysqlv1.OperationPhase, message string) {
	t.Helper()
	var phase mysqlv1.OperationPhase
	var conditions []metav1.Condition
	eventually(t, backupTimeout, func() error {
		err := env.Get(t.Context(), client.ObjectKeyFromObject(object), object)
		switch o := object.(type) {
		case *mysqlv1.MySQLBackup:
			phase, conditions = o.Status.Phase, o.Status.Conditions
		case *mysqlv1.MySQLTableRestore:
			phase, conditions = o.Status.Phase, o.Status.Conditions
		case *mysqlv1.MySQLRestore:
			phase, conditions = o.Status.Phase, o.Status.Conditions
		}
		if err == nil && !phase.Finished() {
			err = fmt.Errorf("%s is %q: %v", object.GetName(), phase, conditions)
		}
		return err
	})
	got := meta.FindStatusCondition(conditions, string(mysqlv1.ConditionComplete)).Message
	if phase != want || !strings.Contains(got, message) {
		t.Fatalf("%s is %s: %s; want %s with %q", object.GetName(), phase, got, want, message)
	}
}

func (a app) expect(t *testing.T, query, want string) {
	t.Helper()
	if got := a.write(t, query); got != want {
		t.Errorf("%s = %q; want %q", query, got, want)
	}
}

const listRows = "SELECT GROUP_CONCAT(id ORDER BY id) FROM t"

// undoDrop drops a table and restores the moment before, in place. It returns that moment.
func undoDrop(t *testing.T, c *mysqlv1.MySQLCluster, a app) string {
	t.Helper()
	a.write(t, "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1), (2)")
	before := serverTime(t, a)
	a.write(t, "DROP TABLE t")
	finishes(t, beginRestore(t, c, &mysqlv1.RecoveryTarget{Time: before}), mysqlv1.OperationCompleted, "")
	a.expect(t, listRows, "1,2")
	return before
}

func TestCoreBackupUndoesADroppedTable(t *testing.T) {
	t.Parallel()
	c := manifest(t, namespaceWithS3(t, startS3(t)), "one_instance")
	c.Spec.Backup = &mysqlv1.BackupSpec{StoragePath: storagePath}
	backedUp(t, c)
	a := application(t, c)
	before := undoDrop(t, c, a)
	// The point is on the timeline that the first restore has replaced.
	copied := mysqlv1.RestoreObject{Database: a.write(t, "SELECT DATABASE()"), Table: "t", AsTable: "copy"}
	other := beginRecovery(t, c.Namespace, "other", mysqlv1.RecoverySpec{
		StoragePath: storagePath, SourceCluster: c.Name, Target: &mysqlv1.RecoveryTarget{Time: before},
	})
	finishes(t, beginTableRestore(t, c, before, copied), mysqlv1.OperationCompleted, "1 table with 2 rows")
	a.expect(t, "SELECT GROUP_CONCAT(id ORDER BY id) FROM copy", "1,2")
	application(t, ready(t, other, backupTimeout)).expect(t, listRows, "1,2")
}

// The cluster uses the default backup PVC, which is on one node only.
func TestBackupRestoreInPlace(t *testing.T) {
	c := manifest(t, namespace(t), "three_instances")
	c.Spec.Backup = &mysqlv1.BackupSpec{}
	first := backedUp(t, c)
	a := application(t, c)

	tooEarly := &mysqlv1.RecoveryTarget{Time: time.Now().Add(-time.Hour).Format(time.RFC3339)}
	finishes(t, beginRestore(t, c, tooEarly), mysqlv1.OperationFailed, "the recoverable range")
	if now := ready(t, c, time.Minute); now.Status.HA.Epoch != first.Status.HA.Epoch {
		t.Error("a refused restore disturbed the cluster")
	}

	undoDrop(t, c, a)
	a.write(t, "INSERT INTO t VALUES (3)")
	equalSets(t, ready(t, c, backupTimeout))
	becomes(t, c, backupTimeout, state{mysqlv1.ConditionBackedUp, metav1.ConditionTrue, ""})
	becomes(t, c, backupTimeout, state{mysqlv1.ConditionBinlogsArchived, metav1.ConditionTrue, ""})

	// The latest point follows the new timeline, so it does not replay the DROP.
	latest := recovered(t, c.Namespace, "latest", mysqlv1.RecoverySpec{StoragePath: "local://three-backups", SourceCluster: c.Name})
	latest.expect(t, listRows, "1,2,3")

	t.Run("a restore that is canceled while the instances stop changes nothing", func(t *testing.T) {
		before := read(t, c).Status.HA.ClusterUID
		// The finalizer keeps the restore in the step Stopping.
		pod := &corev1.Pod{Namespace: c.Namespace, Name: naming.Instance(c.Name, 2)}
		mergePatch(t, pod, `{"metadata":{"finalizers":["example.com/hold"]}}`)
		restore := beginRestore(t, c, nil)
		eventually(t, backupTimeout, func() error {
			if left, err := pods(t.Context(), c); err != nil || len(left) > 1 {
				return errors.Join(err, fmt.Errorf("%d pods are left: %+v", len(left), read(t, c).Status.Restore))
			}
			return nil
		})
		must(t, env.Delete(t.Context(), restore))
		eventually(t, time.Minute, func() error { return expectStep(read(t, c), mysqlv1.RestoreFailed) })
		mergePatch(t, pod, `{"metadata":{"finalizers":null}}`)
		if now := ready(t, c, backupTimeout); now.Status.HA.ClusterUID != before {
			t.Error("the data was replaced")
		}
		a.expect(t, "INSERT INTO t VALUES (4); "+listRows, "1,2,3,4")
	})
	t.Run("a restore that is deleted while the data is loaded completes", func(t *testing.T) {
		before := read(t, c).Status.HA.ClusterUID
		restore := beginRestore(t, c, nil)
		eventually(t, backupTimeout, func() error { return expectStep(read(t, c), mysqlv1.RestoreLoading) })
		must(t, env.Delete(t.Context(), restore))
		eventually(t, backupTimeout, func() error { return expectStep(read(t, c), mysqlv1.RestoreDone) })
		if now := ready(t, c, backupTimeout); now.Status.HA.ClusterUID == before {
			t.Error("the data was not replaced")
		}
		a.expect(t, listRows, "1,2,3,4")
	})
}

func expectStep(c *mysqlv1.MySQLCluster, want mysqlv1.RestoreStep) error {
	if c.Status.Restore == nil || c.Status.Restore.Step != want {
		return fmt.Errorf("status.restore is %+v; want step %s", c.Status.Restore, want)
	}
	return nil
}

func mergePatch(t *testing.T, object client.Object, patch string) {
	t.Helper()
	must(t, env.Patch(t.Context(), object, client.RawPatch(types.MergePatchType, []byte(patch))))
}

func beginRecovery(t *testing.T, ns, name string, from mysqlv1.RecoverySpec) *mysqlv1.MySQLCluster {
	t.Helper()
	c := manifest(t, ns, "one_instance")
	c.Name, c.Spec.Bootstrap = name, &mysqlv1.BootstrapSpec{Recovery: &from}
	must(t, env.Create(t.Context(), c))
	return c
}

// recovered restores into a new cluster and returns an application that has only that cluster's Secret.
func recovered(t *testing.T, ns, name string, from mysqlv1.RecoverySpec) app {
	t.Helper()
	return application(t, ready(t, beginRecovery(t, ns, name, from), backupTimeout))
}

const digestLedger = "SELECT CONCAT(COUNT(*), '/', BIT_XOR(CRC32(CONCAT_WS('-', id, part, parts, copy)))) FROM ledger"

// ledgerAtAMoment locks the ledger briefly, and returns its digest and a time at which it had that content.
func ledgerAtAMoment(t *testing.T, a app) (digest, moment string) {
	t.Helper()
	digest, moment, _ = strings.Cut(a.write(t, "LOCK TABLES ledger READ; "+digestLedger+
		"; SELECT DATE_FORMAT(UTC_TIMESTAMP(6), '%Y-%m-%dT%T.%fZ')"), "\n")
	return digest, moment
}

func TestBackupRecoversExactlyAcrossAFailover(t *testing.T) {
	const mark = "aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa:1"
	s3 := startS3(t)
	c := manifest(t, namespaceWithS3(t, s3), "three_instances")
	c.Spec.Backup = &mysqlv1.BackupSpec{StoragePath: storagePath}
	c.Spec.Bootstrap = &mysqlv1.BootstrapSpec{InitDB: &mysqlv1.InitDBSpec{Database: "shop", Owner: "clerk"}}
	now := backedUp(t, c)
	a := application(t, c)
	a.write(t, "CREATE TABLE t (id INT PRIMARY KEY)")

	// The lock stops the ledger's writers for a moment, so each digest is exactly the state at its target.
	var atGTID, atTime, moment string
	verifyLoad(t, a.load(t, "-pause", thinkTime), func(load *framework.Load) {
		must(t, env.Destroy(t.Context(), c.Namespace, now.Status.HA.Primary))
		now = another(t, now)
		must(t, load.Flows(t.Context()))
		atGTID = mustLocal(t, c.Namespace, now.Status.HA.Primary, "USE shop; LOCK TABLES ledger READ, t WRITE; SET gtid_next = '"+
			mark+"'; INSERT INTO t VALUES (0); SET gtid_next = AUTOMATIC; "+digestLedger)
		must(t, load.Flows(t.Context()))
		atTime, moment = ledgerAtAMoment(t, a)
	})
	final := a.write(t, digestLedger)
	required := loseNamespace(t, c, a)

	ns := namespaceWithS3(t, s3)
	from := mysqlv1.RecoverySpec{StoragePath: storagePath, SourceCluster: c.Name}
	targets := map[string]*mysqlv1.RecoveryTarget{"latest": nil, "gtid": {GTID: mark}, "time": {Time: moment}}
	clusters := map[string]*mysqlv1.MySQLCluster{}
	for name, target := range targets {
		from.Target = target
		clusters[name] = beginRecovery(t, ns, name, from)
	}
	for name, want := range map[string]string{"latest": final, "gtid": atGTID, "time": atTime} {
		restored := application(t, ready(t, clusters[name], 2*backupTimeout))
		restored.expect(t, digestLedger, want)
		restored.expect(t, "SELECT CONCAT(CURRENT_USER(), DATABASE())", "clerk@%shop")
		if name == "latest" {
			restored.expect(t, fmt.Sprintf("SELECT COUNT(*) FROM t WHERE id BETWEEN 1 AND %d", required), fmt.Sprint(required))
		}
	}
}

// loseNamespace writes rows, then kills the archiver's source and deletes the namespace with all PVCs. It returns the
// number of rows that were acknowledged at least five seconds before the last.
func loseNamespace(t *testing.T, c *mysqlv1.MySQLCluster, a app) (required int) {
	t.Helper()
	const recoveryPoint = 5 * time.Second
	var acknowledged []time.Time
	for required < 3 {
		a.write(t, fmt.Sprintf("INSERT INTO t VALUES (%d)", len(acknowledged)+1))
		acknowledged = append(acknowledged, time.Now())
		for time.Since(acknowledged[required]) >= recoveryPoint {
			required++
		}
	}
	must(t, env.KillInstances(t.Context(), c.Namespace, naming.Instance(c.Name, 0), naming.Instance(c.Name, 1), naming.Instance(c.Name, 2)))
	ns := &corev1.Namespace{Name: c.Namespace}
	must(t, env.Delete(t.Context(), ns))
	must(t, env.DeleteAllOf(t.Context(), &corev1.Pod{}, client.InNamespace(ns.Name), client.GracePeriodSeconds(0)))
	eventually(t, backupTimeout, func() error {
		err := env.Get(t.Context(), client.ObjectKeyFromObject(ns), ns)
		if err == nil {
			return fmt.Errorf("the namespace still exists: %v", ns.Status.Conditions)
		}
		return client.IgnoreNotFound(err)
	})
	return required
}

// applyManifests creates the objects of a file that must work unchanged.
func applyManifests(t *testing.T, ns, name string) {
	t.Helper()
	text, err := os.ReadFile("../../cmd/manager/testdata/manifests/" + name)
	must(t, err)
	createAll(t, ns, text)
}

func createAll(t *testing.T, ns string, text []byte) {
	t.Helper()
	for document := range bytes.SplitSeq(text, []byte("\n---\n")) {
		object := &unstructured.Unstructured{}
		must(t, yaml.Unmarshal(document, object))
		object.SetNamespace(ns)
		must(t, env.Create(t.Context(), object))
	}
}

func createSecret(t *testing.T, ns, name, key, value string) {
	t.Helper()
	must(t, env.Create(t.Context(), &corev1.Secret{
		Namespace: ns, Name: name, StringData: map[string]string{key: value},
	}))
}

func TestBackupKinds(t *testing.T) {
	ns := namespaceWithS3(t, startS3(t))
	identity, err := age.GenerateX25519Identity()
	must(t, err)
	createSecret(t, ns, "key", naming.KeyAgeIdentity, identity.String())
	c := manifest(t, ns, "one_instance")
	c.Name, c.Spec.Backup = "shop", &mysqlv1.BackupSpec{StoragePath: storagePath, Method: mysqlv1.BackupLogical}
	c.Spec.Backup.EncryptionSecretRef = &mysqlv1.ObjectReference{Name: "key"}
	backedUp(t, c)
	a := application(t, c)
	a.write(t, "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1)")
	backup := func(name string) *mysqlv1.MySQLBackup {
		b := &mysqlv1.MySQLBackup{Namespace: ns, Name: name}
		b.Spec.MySQLClusterRef.Name = c.Name
		return b
	}

	t.Run("full and incremental backups are restored by name", func(t *testing.T) {
		applyManifests(t, ns, "backup.yaml")
		finishes(t, backup("shop-full"), mysqlv1.OperationCompleted, "")
		finishes(t, backup("shop-incremental"), mysqlv1.OperationCompleted, "")
		from := mysqlv1.RecoverySpec{BackupRef: &mysqlv1.ObjectReference{Name: "shop-incremental"}}
		recovered(t, ns, "copy", from).expect(t, listRows, "1")
	})
	t.Run("a missing bucket or key is named", func(t *testing.T) {
		absent := backup("absent")
		absent.Spec.BackupPath = "s3://no-such-bucket/x"
		must(t, env.Create(t.Context(), absent))
		finishes(t, absent, mysqlv1.OperationFailed, "no-such-bucket")

		keyless := beginRecovery(t, ns, "keyless", mysqlv1.RecoverySpec{StoragePath: storagePath, SourceCluster: c.Name})
		keyless = becomes(t, keyless, backupTimeout, state{mysqlv1.ConditionReady, metav1.ConditionFalse, mysqlv1.ReasonRestoreFailed})
		if message := keyless.Status.Restore.Message; !strings.Contains(message, "encryptionSecretRef") {
			t.Errorf("message = %q", message)
		}
		must(t, env.Delete(t.Context(), keyless))
	})
	t.Run("an external server is dumped and a drill runs on schedule", func(t *testing.T) {
		mustLocal(t, ns, "shop-0", "CREATE DATABASE shop; CREATE USER root IDENTIFIED BY 'p$(x)'; GRANT ALL ON *.* TO root")
		createSecret(t, ns, "db-secret", "password", "p$(x)")
		applyManifests(t, ns, "schedule-external.yaml")
		schedule := &mysqlv1.MySQLBackupSchedule{Namespace: ns, Name: "legacy-nightly"}
		mergePatch(t, schedule, `{"spec":{"databaseHost":"shop-rw","schedule":"* * * * *"}}`)
		mergePatch(t, c, `{"spec":{"backup":{"verifySchedule":"* * * * *"}}}`)
		eventually(t, backupTimeout, func() error {
			if err := env.Get(t.Context(), client.ObjectKeyFromObject(schedule), schedule); err != nil || schedule.Status.LastBackupTime != nil {
				return err
			}
			return fmt.Errorf("no dump yet: %+v", schedule.Status)
		})
		must(t, env.Delete(t.Context(), schedule, client.PropagationPolicy(metav1.DeletePropagationBackground)))
		becomes(t, c, backupTimeout, state{mysqlv1.ConditionBackupVerified, metav1.ConditionTrue, ""})
		mergePatch(t, c, `{"spec":{"backup":{"verifySchedule":null}}}`)
	})
	t.Run("BackupThenDelete leaves a backup with the last write", func(t *testing.T) {
		mergePatch(t, c, `{"spec":{"deletionPolicy":"BackupThenDelete","backup":{"binlogArchive":"Disabled"}}}`)
		a.write(t, "INSERT INTO t VALUES (2)")
		must(t, env.Delete(t.Context(), c))
		eventually(t, backupTimeout, func() error {
			err := env.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: naming.PVC("shop-0")}, &corev1.PersistentVolumeClaim{})
			if err == nil {
				return errors.New("the PVC still exists")
			}
			return client.IgnoreNotFound(err)
		})
		from := mysqlv1.RecoverySpec{StoragePath: storagePath, SourceCluster: c.Name, StorageAccess: c.Spec.Backup.StorageAccess}
		recovered(t, ns, "final", from).expect(t, listRows, "1,2")
	})
}
