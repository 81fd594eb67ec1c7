// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"os"
	"testing"
)

// TestThreeInstances runs many scenarios in sequence on one cluster of three.
func TestThreeInstances(t *testing.T) {
	w := newWorld(t, 3)
	w.build(3)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	w.runScenarios([]scenario{
		{"writes are on all members and sets are equal", writesAreOnAll},
		{"network accounts need TLS", networkAccountsNeedTLS},
		{"callers are checked", callersAreChecked},
		{"probes and metrics", probesAndMetrics},
		{"secrets are not in files", secretsAreNotInFiles},
		{"a FLUSH on a replica needs no re-clone", flushedReplicas},
		{"a crashed replica restarts automatically", replicaCrashes},
		{"a replica that cannot apply acknowledges after a crash too", brokenReplicaCrashes},
		{"a primary that crashes opens only when members hold its set", primaryCrashes},
		{"a forgotten GTID is never generated again", forgottenGTID},
		{"a replica that missed a transaction reports it", holeInAReplica},
		{"blocked logins are freed", blockedLogins},
		{"blocked logins are reported", blockedLoginsAreReported},
		{"slow logins do not kill", slowLoginsDoNotKill},
		{"a hang starts at the first unanswered query", hangStartsAtFirstUnansweredQuery},
		{"a stalled disk is reported", stalledDiskIsReported},
		{"a stalled storage engine is reported", stalledEngineIsReported},
		{"too many connections are no hang", tooManyConnectionsAreNoHang},
		{"blocked logins of an absent member", blockedLoginsOfAnAbsentMember},
		{"a shrink behind an account-management statement", shrinkBehindAnAccountStatement},
		{"a shrink while logins are blocked", shrinkWhileLoginsBlocked},
		{"accounts change while a member joins", accountsChangeWhileAMemberJoins},
		{"members change during a backup", membersChangeDuringABackup},
		{"a lock waits for a blocked commit", lockWaitsForBlockedCommit},
		{"grant tables are written", grantTablesAreWritten},
		{"grant tables are locked", grantTablesAreLocked},
		{"an applier waits for grant tables", anApplierWaitsForGrantTables},
		{"a replica that stops leaves first", replicaLeavesFirst},
		{"a replica stops in the middle of a transaction", replicaStopsInATransaction},
		{"a primary stops cleanly", primaryStopsCleanly},
		{"a primary stops while it admits a member", primaryStopsWhileAdmittingMember},
		{"a primary is killed while a commit waits", primaryIsKilledWhileACommitWaits},
		{"a primary that hangs is killed", hungPrimaryIsKilled},
		{"an open primary is closed by order", openPrimaryIsClosedByOrder},
		{"a primary is closed before it stops waiting", primaryIsClosedBeforeItStopsWaiting},
		{"complete binlogs are not read again", logsAreMarked},
		{"a primary resumes when all peers confirm", primaryResumes},
		{"a member with an outdated account is not admitted", memberIsNotPartlyAdmitted},
	})
}

// scenario is one test case on a shared cluster.
type scenario struct {
	name string
	run  func(*world)
}

// runScenarios runs scenarios in sequence.
func (w *world) runScenarios(scenarios []scenario) {
	t := w.t
	t.Helper()
	for _, scenario := range scenarios {
		ok := t.Run(scenario.name, func(t *testing.T) {
			w.t = t
			w.skipLogs()
			scenario.run(w)
		})
		w.t = t
		if !ok {
			t.Fatal("the remaining scenarios would start from an unknown state")
		}
	}
}

// skipLogs hides the existing log lines from the next scenario.
func (w *world) skipLogs() {
	for _, n := range w.instances {
		if info, err := os.Stat(n.log); err == nil { // there is none before the first start
			n.seen = int(info.Size())
		}
	}
}

// runWithOperator runs scenarios on three instances that wait for the operator's orders.
func runWithOperator(t *testing.T, all []scenario) {
	t.Helper()
	w := newWorld(t, 3)
	for _, n := range w.instances {
		n.setup.Timeouts.Operator, n.setup.Timeouts.Switchover = waitTimeout, waitTimeout
	}
	w.build(3)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	w.runScenarios(all)
}
