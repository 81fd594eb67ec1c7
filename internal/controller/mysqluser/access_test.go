// SPDX-License-Identifier: Apache-2.0

package mysqluser_test

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/onsi/gomega"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// replicated is a world with a replica.
type replicated struct {
	*world
	replica *mysqld.Server
}

func TestAccessEnds(t *testing.T) {
	w := replicated{world: newWorld(t)}
	w.replica = w.addReplica(t)
	for _, test := range []struct {
		name string
		run  func(*testing.T, *gomega.WithT)
	}{
		{"on a lagging replica", w.testSessionsOfDroppedAccount},
		{"after hibernation", w.testDeletionWithoutPrimary},
		{"after an outage", w.testDeletionDuringOutage},
		{"in a recreated cluster", w.testDeletionWithoutCluster},
		{"after a restore", w.testDeletionAfterRestore},
		{"at the expiry time", w.testExpiry},
	} {
		if !t.Run(test.name, func(t *testing.T) { test.run(t, gomega.NewWithT(t)) }) {
			return // the later ones share its state
		}
	}
}

// applied creates a user, and returns it with its password.
func (w *world) applied(t *testing.T, name, spec string) (*mysqlv1.MySQLUser, string) {
	t.Helper()
	user := w.user(t, name, spec)
	w.reports(t, user, mysqlv1.ReasonApplied)
	return user, w.secret(t, name, "password")
}

func (w *world) cluster() *mysqlv1.MySQLCluster {
	return &mysqlv1.MySQLCluster{Namespace: w.namespace, Name: "db"}
}

// closePrimary returns when the controller of a user has seen that there is no primary. failOver opens one.
func (w *world) closePrimary(t *testing.T, user *mysqlv1.MySQLUser) {
	t.Helper()
	must(t, w.Status().Patch(t.Context(), w.cluster(), client.RawPatch(types.MergePatchType, []byte(`{"status":{"ha":{"opened":false}}}`))))
	w.reports(t, user, mysqlv1.ReasonWaitingForCluster)
}

func (w *world) recordedDeletions(t *testing.T) string {
	t.Helper()
	secret := &corev1.Secret{}
	must(t, w.Get(t.Context(), w.key("db-internal"), secret))
	return secret.Annotations[naming.AnnotationDeletedUsers]
}

// awaitDeletions returns when every recorded deletion has been carried out in the current data.
func (w *world) awaitDeletions(t *testing.T) {
	t.Helper()
	eventually(t, func() int {
		record := w.recordedDeletions(t)
		return strings.Count(record, `"name"`) - strings.Count(record, w.timeline())
	}).Should(gomega.BeZero())
}

func (w *world) awaitDropped(t *testing.T, name string) {
	t.Helper()
	eventually(t, func() string { return w.mysqld.Query(t, "SELECT User FROM mysql.user WHERE User = '"+name+"'") }).Should(gomega.BeEmpty())
}

// awaitWatcher returns when the replica's manager has read the current accounts.
func (w replicated) awaitWatcher(t *testing.T) {
	t.Helper()
	checks := func() int {
		w.mysqld.Query(t, "FLUSH OPTIMIZER_COSTS") // the manager checks only after a transaction
		n, err := strconv.Atoi(w.replica.Query(t, `SELECT COALESCE(SUM(COUNT_STAR), 0)
			FROM performance_schema.events_statements_summary_by_digest WHERE DIGEST_TEXT LIKE 'SELECT %account_locked%'`))
		must(t, err)
		return n
	}
	w.awaitReplica(t, w.replica)
	eventually(t, checks).Should(gomega.BeNumerically(">=", checks()+2))
}

func (w replicated) testSessionsOfDroppedAccount(t *testing.T, g *gomega.WithT) {
	t.Helper()
	user, password := w.applied(t, "leaver", "")
	_, otherPassword := w.applied(t, "stayer", "")
	w.awaitWatcher(t)
	w.replica.Query(t, "STOP REPLICA SQL_THREAD")
	onPrimary, other := session(t, w.mysqld, "leaver", password), session(t, w.replica, "stayer", otherPassword)
	w.remove(t, user)
	eventually(t, onPrimary).ShouldNot(gomega.Succeed())
	onReplica := session(t, w.replica, "leaver", password)
	// The replica applies the DROP and the CREATE together.
	w.applied(t, "leaver", "")
	w.replica.Query(t, "START REPLICA SQL_THREAD")
	eventually(t, onReplica).ShouldNot(gomega.Succeed())
	g.Expect(other()).To(gomega.Succeed())
}

func (w replicated) testDeletionWithoutPrimary(t *testing.T, g *gomega.WithT) {
	t.Helper()
	user, password := w.applied(t, "sleeper", "")
	again, leaked := w.applied(t, "again", "")
	retained, retainedPassword := w.applied(t, "retained", "deletionPolicy: Retain")
	vanished, vanishedPassword := w.applied(t, "vanished", "")
	w.closePrimary(t, user)
	must(t, w.patch(t, vanished, `{"metadata":{"finalizers":null}}`))
	for _, object := range []client.Object{vanished, user, again, retained} {
		w.remove(t, object)
	}
	g.Expect(w.events()).To(gomega.ContainSubstring("DropPostponed: The account sleeper will be dropped"))
	again = w.user(t, "again", "")
	open := session(t, w.mysqld, "sleeper", password)
	must(t, w.as(t, "sleeper", password, "ALTER USER USER() IDENTIFIED BY 'its own'"))

	// The primary opens before the cluster has woken.
	waking := func(fields string) {
		must(t, w.Status().Patch(t.Context(), w.cluster(), client.RawPatch(types.MergePatchType, []byte(`{"status":`+fields+`}`))))
	}
	waking(`{"ha":{"opened":true},"scaling":{"step":"Waking"}}`)
	w.awaitDropped(t, "sleeper")
	eventually(t, open).ShouldNot(gomega.Succeed())
	waking(`{"scaling":null}`)
	w.failOver(t)
	w.reports(t, again, mysqlv1.ReasonApplied)
	w.check(t, "again")
	g.Expect(w.as(t, "again", leaked, "DO 1")).To(isDenied())
	g.Expect(w.as(t, "again", w.secret(t, "again", "password"), "DO 1")).To(gomega.Succeed())
	g.Expect(w.as(t, "retained", retainedPassword, "DO 1")).To(gomega.Succeed())
	g.Expect(w.as(t, "vanished", vanishedPassword, "DO 1")).To(gomega.Succeed(), "the absence of an object is no deletion")
	g.Expect(w.recordedDeletions(t)).NotTo(gomega.ContainSubstring("again"))
	w.staysAtRest(t, g, "again")
}

func (w replicated) testDeletionDuringOutage(t *testing.T, _ *gomega.WithT) {
	t.Helper()
	user, _ := w.applied(t, "unlucky", "")
	w.refusal.Store(new(status.Error(codes.Unavailable, "no route")))
	must(t, w.Delete(t.Context(), user))
	w.reports(t, user, mysqlv1.ReasonDeleting)
	w.clock.SetTime(w.clock.Now().Add(time.Hour))
	w.remove(t, user)
	w.refusal.Store(nil)
	w.awaitDropped(t, "unlucky")
}

func (w replicated) testDeletionWithoutCluster(t *testing.T, g *gomega.WithT) {
	t.Helper()
	user, _ := w.applied(t, "pruned", "")
	legacy, _ := w.applied(t, "legacy", "")
	reused, _ := w.applied(t, "reused", "")
	w.remove(t, w.cluster())
	for _, object := range []client.Object{user, legacy, reused} {
		w.remove(t, object)
	}
	w.mysqld.Query(t, `SET timestamp = UNIX_TIMESTAMP() - 3600; DROP USER legacy, reused; CREATE USER legacy IDENTIFIED BY 'of release 0.5.0';
		SET timestamp = UNIX_TIMESTAMP() + 7200; CREATE USER reused IDENTIFIED BY 'manual'`)
	w.create(t, &mysqlv1.MySQLCluster{}, "db", `{version: 9.7.4, replicas: 1, storage: {size: 1Gi}}`)
	w.failOver(t)
	w.awaitDropped(t, "pruned")
	w.awaitDropped(t, "legacy")
	w.awaitDeletions(t)
	g.Expect(w.as(t, "reused", "manual", "DO 1")).To(gomega.Succeed(), "it was created with SQL after the deletion")
}

func (w replicated) testDeletionAfterRestore(t *testing.T, g *gomega.WithT) {
	t.Helper()
	fired, password := w.applied(t, "fired", "")
	rehired, _ := w.applied(t, "rehired", "deletionPolicy: Delete")
	w.mysqld.Query(t, "CREATE DATABASE backup; CREATE TABLE backup.user AS TABLE mysql.user")
	w.remove(t, fired)
	w.remove(t, rehired)
	rehired, rehiredPassword := w.applied(t, "rehired", "deletionPolicy: Retain")
	w.remove(t, rehired)

	for range 2 {
		w.mysqld.Query(t, "INSERT INTO mysql.user SELECT * FROM backup.user WHERE User = 'fired'; FLUSH PRIVILEGES")
		must(t, w.as(t, "fired", password, "DO 1"))
		w.restores.Add(1)
		w.failOver(t)
		w.awaitDeletions(t)
		g.Expect(w.as(t, "fired", password, "DO 1")).To(isDenied())
	}
	g.Expect(w.as(t, "rehired", rehiredPassword, "DO 1")).To(gomega.Succeed())
	g.Expect(w.as(t, "reused", "manual", "DO 1")).To(gomega.Succeed())
}

func (w replicated) testExpiry(t *testing.T, g *gomega.WithT) {
	t.Helper()
	now := clock.RealClock{}.Now // the instances do not use the operator's clock
	w.release050.Store(true)
	user := w.user(t, "guest", `expiryTime: "2999-01-01t00:00:00z"`)
	w.reports(t, user, mysqlv1.ReasonRestartRequired)
	g.Expect(w.secret(t, "guest", "password")).To(gomega.BeEmpty(), "that manager would create an account that never expires")
	w.release050.Store(false)
	w.reports(t, user, mysqlv1.ReasonApplied)
	w.awaitReplica(t, w.replica)
	password := w.secret(t, "guest", "password")
	onPrimary, onReplica := session(t, w.mysqld, "guest", password), session(t, w.replica, "guest", password)
	login := func() error { return w.as(t, "guest", password, "DO 1") }
	expireAt := func(at time.Time) {
		must(t, w.patch(t, user, `{"spec":{"expiryTime":"`+at.In(time.FixedZone("", -5*60*60)).Format(time.RFC3339)+`"}}`))
	}
	expireAt(now().Add(time.Hour))
	w.reports(t, user, mysqlv1.ReasonApplied)
	w.staysAtRest(t, g, "guest")
	g.Expect(errors.Join(onPrimary(), onReplica())).To(gomega.Succeed())

	// The instances need neither the operator nor each other.
	w.refusal.Store(new(status.Error(codes.Unavailable, "no route")))
	soon := fmt.Sprintf(`ALTER USER guest ATTRIBUTE '{"keelsonExpires": %d}'`, now().Unix()+2)
	w.awaitReplica(t, w.replica)
	w.replica.Query(t, "STOP REPLICA SQL_THREAD; SET sql_log_bin = 0; "+soon)
	w.replica.Query(t, "SET gtid_next = '0a0a0a0a-0a0a-0a0a-0a0a-0a0a00000000:1'; BEGIN; COMMIT")
	w.mysqld.Query(t, soon)
	eventually(t, onPrimary).ShouldNot(gomega.Succeed())
	eventually(t, onReplica).ShouldNot(gomega.Succeed())
	eventually(t, login).Should(gomega.MatchError(gomega.ContainSubstring("locked")))
	w.replica.Query(t, "START REPLICA SQL_THREAD")

	expireAt(now().Add(-time.Minute))
	w.reports(t, user, mysqlv1.ReasonWaitingForCluster)
	w.refusal.Store(nil)
	w.reports(t, user, mysqlv1.ReasonExpired)
	w.staysAtRest(t, g, "guest")
	g.Expect(login()).To(gomega.MatchError(gomega.ContainSubstring("locked")))
	g.Expect(w.events()).To(gomega.ContainSubstring("Expired: Locked guest"))

	must(t, w.patch(t, user, `{"spec":{"expiryTime":null}}`))
	w.reports(t, user, mysqlv1.ReasonApplied)
	w.staysAtRest(t, g, "guest")
	g.Expect(login()).To(gomega.Succeed())
	g.Expect(user.Status.LastDrift).To(gomega.BeEmpty())

	expireAt(now().Add(2 * time.Second))
	w.reports(t, user, mysqlv1.ReasonExpired)
	w.awaitReplica(t, w.replica)
	g.Expect(w.replica.Query(t, "SELECT account_locked FROM mysql.user WHERE User = 'guest'")).To(gomega.Equal("Y"))
	g.Expect(user.Status.LastDrift).To(gomega.BeEmpty())
}
