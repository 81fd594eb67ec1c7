// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// This file checks what a change of the operator's release must keep.

// restartsNothing fails the test if a pod, container or mysqld restarts while during runs, or if a write is lost.
func restartsNothing(t *testing.T, c *mysqlv1.MySQLCluster, a app, during func()) {
	t.Helper()
	before, err := restarts(t.Context(), c)
	must(t, err)
	a.underLoad(t, during)
	after, err := restarts(t.Context(), c)
	must(t, err)
	if before != after {
		t.Errorf("the instances were\n%s\nand are\n%s", before, after)
	}
}

// recoveryPoint is a moment at which the clients were writing, and the digest of their table then.
type recoveryPoint struct {
	digest, moment string
	// afterBackup is true if a new full backup precedes the moment.
	afterBackup bool
}

// record enables backups under load, and waits until the archive covers a new moment.
func (p *recoveryPoint) record(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	a.report(t, func(load *framework.Load) {
		mergePatch(t, c.DeepCopy(), `{"spec":{"backup":{"volumeSize":"2Gi"}}}`)
		becomes(t, c, backupTimeout, state{mysqlv1.ConditionBackedUp, metav1.ConditionTrue, ""})
		becomes(t, c, backupTimeout, state{mysqlv1.ConditionBinlogsArchived, metav1.ConditionTrue, ""})
		if p.afterBackup {
			loaded{c: c}.backUp(t, mysqlv1.BackupPhysical)
		}
		p.digest, p.moment = ledgerAtAMoment(t, a)
		must(t, load.Flows(t.Context()))
		moment, err := time.Parse(time.RFC3339Nano, p.moment)
		must(t, err)
		eventually(t, backupTimeout, func() error {
			if until := read(t, c).Status.Backup.RecoverableTo; until == nil || !until.After(moment) {
				return fmt.Errorf("the archive ends at %v, before %s", until, p.moment)
			}
			return nil
		})
	}, "-pause", thinkTime)
}

// restore restores the cluster in place to the moment.
func (p *recoveryPoint) restore(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	if a.write(t, digestLedger) == p.digest {
		t.Fatal("nothing was written after the target, so a restore would prove nothing")
	}
	finishes(t, beginRestore(t, c, &mysqlv1.RecoveryTarget{Time: p.moment}), mysqlv1.OperationCompleted, "")
	a.expect(t, digestLedger, p.digest)
	equalSets(t, ready(t, c, backupTimeout))
}
