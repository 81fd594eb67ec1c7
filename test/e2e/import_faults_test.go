// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// The source has no GTIDs, so the feed must give a transaction the same number after every kill. The account lacks
// RELOAD, so that an open transaction holds up the copy.
func TestImportSurvivesKillsAtEveryStep(t *testing.T) {
	needsImportSources(t)
	source := startShop(t, legacy.Options{Bin: mysqld.BinOf(t, import84), Privileges: legacy.MinimalPrivileges + ", SUPER"})
	m := newImport(t, source, "three_instances", import84)
	m.underLoad(t, func(load *framework.Load) {
		m.killDuringCheckAndCopy(t)
		m.follows(t, mysqlv1.ImportLogical)
		m.killWhileFollowing(t)
		m.killDuringAbortedCutover(t)
		must(t, load.Flows(t.Context()))
		m.killDuringCutover(t)
	})
	mustLocal(t, m.c.Namespace, read(t, m.c).Status.HA.Primary, "DROP EVENT shop.early; DROP EVENT shop.late")
	equalSets(t, m.c)
	m.keepsPasswordSecret(t)
}

func (m *liveImport) killDuringCheckAndCopy(t *testing.T) {
	t.Helper()
	release := holdOnSource(t, m.source, blockTableLocks)
	m.mayBeRefused = true // a killed check may be reported as a failed one
	m.begin(t)
	m.killTask(t, taskCheck)
	killOperator(t)

	m.awaitLocking(t)
	m.mayBeRefused = false
	m.killTask(t, taskCopy)
	killOperator(t)
	release()

	m.await(t, "a finished copy", func(c *mysqlv1.MySQLCluster) bool {
		return c.Status.Import.Job != nil && c.Status.Import.Job.Host != "" || c.Status.ImportStep() == mysqlv1.ImportFollowing
	})
	eventually(t, importTimeout, func() error { return env.KillPods(t.Context(), m.c.Namespace, naming.Instance(m.c.Name, 0)) })
	killOperator(t)
	t.Logf("killed the first instance and the operator in the step %s", read(t, m.c).Status.ImportStep())
}

func (m *liveImport) killWhileFollowing(t *testing.T) {
	t.Helper()
	m.source.Exec(t, "FLUSH BINARY LOGS")
	m.killTask(t, taskFeed)
	m.catchesUp(t)

	before := read(t, m.c)
	must(t, env.KillPods(t.Context(), m.c.Namespace, before.Status.HA.Primary))
	replaced(t, before)
	m.catchesUp(t)

	m.source.Exec(t, "FLUSH BINARY LOGS")
	mergePatch(t, m.c.DeepCopy(), fmt.Sprintf(`{"metadata":{"annotations":{%q:"again"}}}`, naming.AnnotationVerifyImport))
	m.await(t, "a new verification", func(c *mysqlv1.MySQLCluster) bool {
		return c.Status.Import.Verification != nil && c.Status.Import.Verification.Request == "again"
	})
	m.killAll(t, mysqlv1.ImportFollowing)
	m.catchesUp(t)
}

func cutoverFailed(c *mysqlv1.MySQLCluster) bool {
	return c.Status.Import.Cutover != nil && c.Status.Import.Cutover.Failure != ""
}

func (m *liveImport) beginCutover(t *testing.T) {
	t.Helper()
	m.setPhase(t, mysqlv1.ImportCutover)
	m.await(t, "the step Fencing", func(c *mysqlv1.MySQLCluster) bool {
		return c.Status.ImportStep() != mysqlv1.ImportFollowing || cutoverFailed(c)
	})
}

// recoversFromAbort checks that the source is writable, and prepares another cutover.
func (m *liveImport) recoversFromAbort(t *testing.T) {
	t.Helper()
	m.await(t, "the end of the abort", func(c *mysqlv1.MySQLCluster) bool {
		return importIs(c, mysqlv1.ReasonCutoverAborted) && c.Status.ImportStep() == mysqlv1.ImportFollowing
	})
	awaitValue(t, m.source.DB, "SELECT @@read_only", "0")
	expectNoWriteEndpoints(t, m.c)
	m.setPhase(t, mysqlv1.ImportFollow)
	m.await(t, "no failure of the cutover", func(c *mysqlv1.MySQLCluster) bool { return !cutoverFailed(c) })
	m.catchesUp(t)
}

// A table lock keeps the source from turning read-only. The statement of a killed feed must not take effect later.
func (m *liveImport) killDuringAbortedCutover(t *testing.T) {
	t.Helper()
	release := holdOnSource(t, m.source, blockReadOnly)
	m.beginCutover(t)
	m.killTask(t, taskFeed)
	m.await(t, "the step Aborting", cutoverFailed)
	m.killAll(t, mysqlv1.ImportAborting)
	release()
	m.recoversFromAbort(t)
}

// The kills in the step Fencing may or may not make the cutover time out.
func (m *liveImport) killDuringCutover(t *testing.T) {
	t.Helper()
	isDecided := func(c *mysqlv1.MySQLCluster) bool { return c.Status.ImportStep() != mysqlv1.ImportFencing }
	m.beginCutover(t)
	m.killAll(t, mysqlv1.ImportFencing)
	if cutoverFailed(m.await(t, "the end of the step Fencing", isDecided)) {
		m.recoversFromAbort(t)
		m.beginCutover(t)
		m.await(t, "the step Opening", isDecided)
	}
	m.killAll(t, mysqlv1.ImportOpening)
	m.reaches(t, mysqlv1.ReasonImportCompleted)
	ready(t, m.c, importTimeout)
	m.killAll(t, mysqlv1.ImportDone)
}

// killAll kills the operator, the feed and the primary's mysqld, and waits for a new leader. A test cannot prolong
// every step, so it logs the one that the kills have hit.
func (m *liveImport) killAll(t *testing.T, intended mysqlv1.ImportStep) {
	t.Helper()
	before, err := env.Leader(t.Context())
	must(t, err)
	killOperator(t)
	m.killTask(t, taskFeed)
	primary := framework.Container{Namespace: m.c.Namespace, Pod: read(t, m.c).Status.HA.Primary, Name: naming.ContainerMySQL}
	eventually(t, time.Minute, func() error { return env.SignalMysqld(t.Context(), primary, "KILL") })
	t.Logf("killed the operator and %s in the step %s (intended: %s)", primary.Pod, read(t, m.c).Status.ImportStep(), intended)
	eventually(t, 3*time.Minute, func() error { return led(t, before) })
}

// killTask waits for a pod of a task, and deletes it without a grace period.
func (m *liveImport) killTask(t *testing.T, task string) {
	t.Helper()
	in, labels := client.InNamespace(m.c.Namespace), client.MatchingLabels{naming.LabelBackupOf: m.c.Name, naming.LabelTask: task}
	now := m.await(t, "a pod of "+task, func(*mysqlv1.MySQLCluster) bool {
		list := &corev1.PodList{}
		return env.List(t.Context(), list, in, labels) == nil && len(list.Items) > 0
	})
	must(t, env.DeleteAllOf(t.Context(), &corev1.Pod{}, in, labels, client.GracePeriodSeconds(0)))
	t.Logf("killed the pod of %s in the step %s", task, now.Status.ImportStep())
}
