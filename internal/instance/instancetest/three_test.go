// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"os"
	"testing"
)

// TestThreeInstances makes one cluster of three and lets it live through everything, one thing after the other.
func TestThreeInstances(t *testing.T) {
	w := newWorld(t, 3)
	w.build(3)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	w.live([]scenario{
		{"writes are on all members and sets are equal", writesAreOnAll},
		{"network accounts need TLS", networkAccountsNeedTLS},
		{"callers are checked", callersAreChecked},
		{"probes and metrics", probesAndMetrics},
		{"secrets are not left lying", secretsAreNotLeftLying},
		{"a FLUSH on a replica costs it nothing", flushedReplicas},
		{"a replica that crashes comes back by itself", replicaCrashes},
		{"a replica that cannot apply acknowledges after a crash too", brokenReplicaCrashes},
		{"a primary that crashes opens only when members hold its set", primaryCrashes},
		{"a forgotten GTID is never given out again", forgottenGTID},
		{"a replica that was passed over says so", holeInAReplica},
		{"blocked logins are freed", blockedLogins},
		{"blocked logins are told", blockedLoginsAreTold},
		{"a frozen server is silent since the first question", frozenServerIsSilentSinceTheFirstQuestion},
		{"a stalled disk is told", stalledDiskIsTold},
		{"a storage engine that stands still is told", standingEngineIsTold},
		{"too many connections are no hang", tooManyConnectionsAreNoHang},
		{"blocked logins of an absent member", blockedLoginsOfAnAbsentMember},
		{"a shrink behind a statement about accounts", shrinkBehindAnAccountStatement},
		{"a shrink while nobody can log in", shrinkWhileNobodyCanLogIn},
		{"accounts change while a member joins", accountsChangeWhileAMemberJoins},
		{"members change during a backup", membersChangeDuringABackup},
		{"a backup begins too late", aBackupBeginsTooLate},
		{"grant tables are written", grantTablesAreWritten},
		{"grant tables are locked", grantTablesAreLocked},
		{"an applier waits for grant tables", anApplierWaitsForGrantTables},
		{"a replica that stops leaves first", replicaLeavesFirst},
		{"a replica stops in the middle of a transaction", replicaStopsInATransaction},
		{"a primary stops cleanly", primaryStopsCleanly},
		{"a primary stops while it lets a member in", primaryStopsWhileItLetsAMemberIn},
		{"a primary is killed while a commit waits", primaryIsKilledWhileACommitWaits},
		{"a primary that hangs is killed", primaryThatHangsIsKilled},
		{"an open primary is closed by order", openPrimaryIsClosedByOrder},
		{"a primary is closed before it stops waiting", primaryIsClosedBeforeItStopsWaiting},
		{"complete binlogs are not read again", logsAreMarked},
		{"a primary resumes when all peers confirm", primaryResumes},
		{"it lets nobody in whose account was not set", memberIsNotAdmittedByHalf},
	})
}

// scenario is one thing that happens to a cluster.
type scenario struct {
	name string
	run  func(*world)
}

// live lets one thing happen after the other.
func (w *world) live(scenarios []scenario) {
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
			t.Fatal("what follows would build on a cluster in an unknown state")
		}
	}
}

// skipLogs keeps what was logged until now from being taken for the work of the next scenario.
func (w *world) skipLogs() {
	for _, n := range w.instances {
		if info, err := os.Stat(n.log); err == nil { // there is none before the first start
			n.seen = int(info.Size())
		}
	}
}

// underAnOperator plays scenarios on three instances, to which an operator listens, and decides.
func underAnOperator(t *testing.T, all []scenario) {
	t.Helper()
	w := newWorld(t, 3)
	for _, n := range w.instances {
		n.setup.Patience.Operator, n.setup.Patience.Switchover = patience, patience
	}
	w.build(3)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	w.live(all)
}
