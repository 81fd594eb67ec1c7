// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// pulse has a procedure that commits every 20 ms on the primary, and one that returns the longest time in milliseconds
// for which a replica applied nothing. Both run until the column stop is set.
const pulse = `CREATE DATABASE pulse; USE pulse;
CREATE TABLE t (id INT PRIMARY KEY, beats INT, stop BOOL); INSERT INTO t VALUES (1, 0, FALSE);
DELIMITER //
CREATE PROCEDURE beat() WHILE NOT (SELECT stop FROM t) DO UPDATE t SET beats = beats + 1; DO SLEEP(0.02); END WHILE//
CREATE PROCEDURE watch() BEGIN
	DECLARE seen, longest INT DEFAULT 0;
	DECLARE changed DATETIME(6) DEFAULT SYSDATE(6);
	WHILE NOT (SELECT stop FROM t) DO
		IF seen > 0 THEN SET longest = GREATEST(longest, TIMESTAMPDIFF(MICROSECOND, changed, SYSDATE(6)) DIV 1000); END IF;
		IF seen <> (SELECT beats FROM t) THEN SET seen = (SELECT beats FROM t), changed = SYSDATE(6); END IF;
		DO SLEEP(0.01);
	END WHILE;
	SELECT longest;
END//`

// TestSnapshotBackup prints how long a backup takes with each method, and for how long its donor applies nothing.
func TestSnapshotBackup(t *testing.T) {
	table := []string{"| data | | fastest | median | slowest |", "|---|---|---|---|---|"}
	for size := range strings.FieldsSeq(cmp.Or(os.Getenv("BACKUP_MIB"), "205 2048")) {
		t.Run(size+" MiB", func(t *testing.T) {
			megabytes, err := strconv.Atoi(size)
			must(t, err)
			const batch = 16 // fill writes whole batches, and would wait for the remaining rows forever
			megabytes = (megabytes + batch - 1) / batch * batch
			c := cluster(t, namespace(t), "ours", 2, func(s *mysqlv1.MySQLClusterSpec) {
				s.Storage.Size = resource.MustParse(fmt.Sprint(2048+4*megabytes, "Mi"))
				if class := os.Getenv("E2E_STORAGE_CLASS"); class != "" {
					s.Storage.StorageClassName = &class
				}
			})
			fill(t, c, megabytes)
			now, err := env.Read(t.Context(), c)
			must(t, err)
			_, err = env.SQL(t.Context(), c.Namespace, now.Status.HA.Primary, pulse)
			must(t, err)
			for _, method := range []mysqlv1.BackupMethod{mysqlv1.BackupVolumeSnapshot, mysqlv1.BackupPhysical} {
				var took, paused []time.Duration
				for range runs {
					duration, pause := measureBackup(t, now, method)
					took, paused = append(took, duration), append(paused, pause)
				}
				table = append(table, row(fmt.Sprintf("%d MiB | %s: until the backup is complete", megabytes, method), took),
					row(fmt.Sprintf("%d MiB | %s: longest pause of the donor", megabytes, method), paused))
			}
		})
	}
	fmt.Println(title(t, "A snapshot backup and a physical one (target: a snapshot pauses its donor for less than 2 s)") +
		"\n" + strings.Join(table, "\n"))
}

func measureBackup(t *testing.T, c *mysqlv1.MySQLCluster, method mysqlv1.BackupMethod) (took, pause time.Duration) {
	t.Helper()
	primary := c.Status.HA.Primary
	donor := another(framework.Container{Pod: primary}).Pod
	_, err := env.SQL(t.Context(), c.Namespace, primary, "UPDATE pulse.t SET beats = 0, stop = FALSE")
	must(t, err)
	eventually(t, func() error { return expectOutput(t, c, donor, "SELECT stop FROM pulse.t", "0") })
	var procedures errgroup.Group
	var longest string
	procedures.Go(func() error { return expectOutput(t, c, primary, "CALL pulse.beat()", "") })
	procedures.Go(func() (err error) {
		longest, err = env.SQL(t.Context(), c.Namespace, donor, "CALL pulse.watch()")
		return err
	})
	eventually(t, func() error { return expectOutput(t, c, donor, "SELECT beats > 50 FROM pulse.t", "1") })

	took = timeBackup(t, c, method)
	_, err = env.SQL(t.Context(), c.Namespace, primary, "UPDATE pulse.t SET stop = TRUE")
	must(t, cmp.Or(err, procedures.Wait()))
	pause, err = time.ParseDuration(longest + "ms")
	must(t, err)
	return took, pause
}

func expectOutput(t *testing.T, c *mysqlv1.MySQLCluster, instance, query, want string) error {
	got, err := env.SQL(t.Context(), c.Namespace, instance, query)
	if err == nil && got != want {
		err = fmt.Errorf("%s on %s returned %q instead of %q", query, instance, got, want)
	}
	return err
}

func timeBackup(t *testing.T, c *mysqlv1.MySQLCluster, method mysqlv1.BackupMethod) time.Duration {
	t.Helper()
	b := &mysqlv1.MySQLBackup{Namespace: c.Namespace, GenerateName: "bench-"}
	b.Spec.MySQLClusterRef.Name, b.Spec.Method, b.Spec.DeletionPolicy = c.Name, method, mysqlv1.BackupDelete
	if method == mysqlv1.BackupVolumeSnapshot {
		b.Spec.VolumeSnapshotClassName = os.Getenv("E2E_SNAPSHOT_CLASS")
	}
	begin := time.Now()
	must(t, env.Create(t.Context(), b))
	eventually(t, func() error {
		if err := env.Get(t.Context(), client.ObjectKeyFromObject(b), b); err != nil || b.Status.Phase.Finished() {
			return err
		}
		return fmt.Errorf("the backup is %q: %s", b.Status.Phase, spec.Complete(b).Message)
	})
	took := time.Since(begin)
	if b.Status.Phase != mysqlv1.OperationCompleted {
		t.Fatal(spec.Complete(b).Message)
	}
	// Several physical backups would not fit on the default backup PVC.
	must(t, env.Delete(t.Context(), b))
	eventually(t, func() error {
		if err := env.Get(t.Context(), client.ObjectKeyFromObject(b), b); err != nil {
			return client.IgnoreNotFound(err)
		}
		return fmt.Errorf("MySQLBackup %s still exists", b.Name)
	})
	return took
}
