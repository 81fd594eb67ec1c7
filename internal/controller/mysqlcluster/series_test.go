// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/inspect"
	"github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// The API server applies this rule even while the webhook is down.
func TestSeriesChangeIsComparedWithTheData(t *testing.T) {
	c := server.Client(t)
	cluster := plain(server.Namespace(t))
	cluster.Spec.Version = "8.0.32"
	if err := c.Create(t.Context(), cluster); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		data, wayBack, to string
		refused           bool
	}{
		{"8.0.32", "", "9.7.4", true},
		{"8.0.32", "", "8.4.2", false},
		{"8.0.32", "", "9.7.4", true},
		{"8.0.32", "", "8.0.32", false},
		{"8.0.32", "", "8.4.2", false},
		{"8.4.2", "", "8.0.32", true},
		{"8.4.2", "", "9.7.4", false},
		{"9.7.4", "", "8.4.2", true},
		{"9.7.4", "8.4", "8.0.32", true},
		{"9.7.4", "8.4", "8.4.2", false},
	} {
		cluster.Status.MySQL = &mysqlv1.MySQLStatus{Version: step.data}
		cluster.Status.Rollout = &mysqlv1.RolloutStatus{WayBack: &mysqlv1.WayBackStatus{Series: step.wayBack}}
		if err := c.Status().Update(t.Context(), cluster); err != nil {
			t.Fatal(err)
		}
		changed := cluster.DeepCopy()
		changed.Spec.Version = step.to
		switch err := c.Update(t.Context(), changed); {
		case step.refused:
			mustRefuse(t, err, "one step at a time")
		case err != nil:
			t.Fatalf("from %s to %s with data of %s: %v", cluster.Spec.Version, step.to, step.data, err)
		default:
			cluster = changed
		}
	}
}

func TestFailedBackupBlocksTheUpgrade(t *testing.T) {
	backup := &mysqlv1.MySQLBackup{Name: "before"}
	if got := backupChecks(backup); got.Gate == "" || got.PreflightFailed != "" {
		t.Errorf("an unfinished backup: %+v", got)
	}
	backup.Status.Phase = mysqlv1.OperationFailed
	if got := backupChecks(backup); !strings.Contains(got.PreflightFailed, "delete MySQLBackup before") {
		t.Errorf("a failed backup: %+v", got)
	}
}

// dataOf returns the version of an incarnation, which is at first that of the mysqld that created it.
func (s *simInstances) dataOf(name, incarnation string) string {
	if s.data[incarnation] == "" {
		s.data[incarnation] = s.versions[name]
	}
	return s.data[incarnation]
}

func (s *simInstances) changeVersion(name string, order *wire.VersionOrder) {
	if order.GetDiscard() {
		s.world.Get(name).Wipe(0)
		return
	}
	s.data[order.GetIncarnation()] = order.GetVersion()
}

func (s *simInstances) Preflight(context.Context, client.Key) (*wire.PreflightReply, error) {
	return s.blockers, nil
}

func (s *simInstances) Inspector() inspect.Client { return s } //nolint:ireturn // implements inspectorSource

func (s *simInstances) CheckLogins(context.Context, client.Key, *wire.LoginsRequest) (*wire.LoginsReply, error) {
	return s.logins, nil
}

func (s *simInstances) FindCalls(context.Context, client.Key, *wire.CallsRequest) (*wire.CallsReply, error) {
	return &wire.CallsReply{Calls: s.calls, Complete: true}, nil
}

func (s *simInstances) OpenTables(_ context.Context, key client.Key, request *wire.OpenRequest) (*wire.OpenReply, error) {
	if s.versions[key.Instance] != "9.7.4" || s.repaired && len(request.GetTables()) > 0 {
		return &wire.OpenReply{}, nil
	}
	return &wire.OpenReply{Failures: s.unopened, Components: []string{mycnf.ClassicHashing}}, nil
}

func clusterOf84(t *testing.T, n int32) *env {
	t.Helper()
	e := newEnv(t, int(n))
	e.sim.data, e.sim.blockers = map[string]string{}, &wire.PreflightReply{}
	e.holds = map[string]string{"docker.io/library/mysql:8.4.2": "8.4.2", "docker.io/library/mysql:9.7.4": "9.7.4"}
	c := e.cluster(n)
	c.Spec.Version, c.Spec.UpdateStrategy.Soak = "8.4.2", &metav1.Duration{Duration: 2 * time.Second}
	c.Spec.UpdateStrategy.WayBack = &metav1.Duration{}
	e.create(c)
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
	return e
}

func setVersion(v string) func(*mysqlv1.MySQLCluster) {
	return func(c *mysqlv1.MySQLCluster) { c.Spec.Version = v }
}

func (e *env) mustRun(version string, epoch int64) {
	e.t.Helper()
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionTrue, mysqlv1.ReasonAllUpToDate)
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
	got := e.get().Status
	for _, m := range got.HA.InSync {
		if data := e.sim.data[m.Incarnation]; data != version && m.Name != got.WayBack().Instance || got.MySQL.Version != version || got.HA.Epoch != epoch {
			e.t.Errorf("%s has data of %s in epoch %d with %+v, want %s in epoch %d", m.Name, data, got.HA.Epoch, got.MySQL, version, epoch)
		}
	}
}

func TestUpgradeWaitsForPreflightAndSwitchesOverOnce(t *testing.T) {
	t.Parallel()
	e := clusterOf84(t, 3)
	epoch := e.get().Status.HA.Epoch
	e.sim.blockers = &wire.PreflightReply{NativeAccounts: []string{"'legacy'@'%'"}}
	e.edit(setVersion("9.7.4"))
	e.mustUpdate(mysqlv1.RolloutPreflightFailed)
	e.mustSettle()
	if c := e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonPreflightFailed); !strings.Contains(c.Message, "legacy") {
		t.Errorf("the message is %q", c.Message)
	}
	e.sim.blockers = &wire.PreflightReply{}
	e.mustUpdate(mysqlv1.RolloutComplete, "c-2", "c-1", "c-0")
	e.mustRun("9.7.4", epoch+1)
	if got := e.get().Status.MySQL; got.UpgradeTime == nil || got.PreviousVersion != "8.4.2" {
		t.Errorf("the upgrade is recorded as %+v", got)
	}
}

func TestRevertedUpgradeReclonesTheReplicas(t *testing.T) {
	t.Parallel()
	e := clusterOf84(t, 3)
	epoch := e.get().Status.HA.Epoch
	e.edit(func(c *mysqlv1.MySQLCluster) {
		c.Spec.Version, c.Spec.UpdateStrategy.Primary = "9.7.4", mysqlv1.PrimarySupervised
	})
	e.updateUntil(func(r *mysqlv1.RolloutStatus) bool { return r.WaitingFor == mysqlv1.WaitingForPromotion })
	e.edit(setVersion("8.4.2"))
	e.mustUpdate(mysqlv1.RolloutComplete, "c-2", "c-1")
	e.mustRun("8.4.2", epoch)
}

// The pod of an upgraded primary is recreated with the old version. The replica that takes over needs it to open.
func TestPrimaryThatCannotOpenGetsTheUpgradedInstanceRecloned(t *testing.T) {
	t.Parallel()
	e := clusterOf84(t, 2)
	ha := e.get().Status.HA
	for _, m := range ha.InSync {
		if m.Name == ha.Primary {
			e.sim.data[m.Incarnation] = "9.7.4"
		}
	}
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionFalse, "PrimaryClosed")
	e.updateUntil(func(*mysqlv1.RolloutStatus) bool { return e.get().Status.HA.Opened })
	e.mustRun("8.4.2", ha.Epoch+2)
}

func TestSingleInstanceIsNotUpgradedWithoutABackup(t *testing.T) {
	t.Parallel()
	e := clusterOf84(t, 1)
	e.sim.blockers = &wire.PreflightReply{}
	e.edit(setVersion("9.7.4"))
	e.mustUpdate(mysqlv1.RolloutPreflightFailed)
	if got := e.get().Status.Rollout.Message; !strings.Contains(got, "requires a backup") {
		t.Errorf("the message is %q", got)
	}
}

// mustHold checks that the preflight holds a change before any instance has got it.
func (e *env) mustHold(want string) {
	e.t.Helper()
	e.mustUpdate(mysqlv1.RolloutPreflightFailed)
	e.mustSettle()
	if c := e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonPreflightFailed); !strings.Contains(c.Message, want) {
		e.t.Errorf("the message is %q, want %q in it", c.Message, want)
	}
	if status := e.get().Status; len(status.Rollout.PendingInstances) != len(status.Instances) {
		e.t.Errorf("only %q lack the change", status.Rollout.PendingInstances)
	}
}

// acceptFindings runs the command in the message.
func (e *env) acceptFindings() {
	e.t.Helper()
	e.mustHold("kubectl annotate")
	_, id, _ := strings.Cut(e.get().Status.Rollout.Message, naming.AnnotationAccept+"=")
	e.edit(func(c *mysqlv1.MySQLCluster) {
		metav1.SetMetaDataAnnotation(&c.ObjectMeta, naming.AnnotationAccept, id)
	})
}

func TestFindingStopsTheUpgradeUntilExactlyItIsAccepted(t *testing.T) {
	t.Parallel()
	e := clusterOf84(t, 3)
	epoch := e.get().Status.HA.Epoch
	e.sim.calls = []*wire.Call{{Kind: "query", Name: "SELECT MD5(?)"}}
	e.edit(setVersion("9.7.4"))
	e.acceptFindings()
	e.sim.calls = append(e.sim.calls, &wire.Call{Kind: "column", Schema: "app", Name: "books.library", Word: "LIBRARY"})
	e.clock.SetTime(e.clock.Now().Add(10 * time.Second)) // the answers expire
	e.acceptFindings()
	if got := e.get().Status.Rollout.Warning; !strings.Contains(got, "SELECT MD5(?)\"\nMySQL 9.7 reserves LIBRARY") {
		t.Errorf("the findings are %q", got)
	}
	e.sim.calls = append(e.sim.calls, &wire.Call{Kind: "prepared statement", Name: "DO SHA1(?)"})
	e.clock.SetTime(e.clock.Now().Add(10 * time.Second)) // the answers expire
	e.updateUntil(func(r *mysqlv1.RolloutStatus) bool { return r.Phase == mysqlv1.RolloutComplete })
	e.mustRun("9.7.4", epoch+1)
}

func TestUpgradeWithRemovedFunctionNeedsTheComponentAndEveryTable(t *testing.T) {
	t.Parallel()
	e := clusterOf84(t, 3)
	epoch := e.get().Status.HA.Epoch
	e.sim.calls = []*wire.Call{{Kind: "view", Schema: "app", Name: "digests"}, {Kind: "trigger", Schema: "app", Name: "stamp"}}
	e.edit(setVersion("9.7.4"))
	e.mustHold("view app.digests")
	if got := e.get().Status.Rollout.Warning; !strings.Contains(got, "trigger app.stamp") {
		t.Errorf("the warning is %q", got)
	}
	e.sim.unopened = []*wire.OpenFailure{{Table: &wire.TableName{Schema: "app", Name: "page"}, Error: "Error 3763"}}
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.MySQL.Components = []string{mycnf.ClassicHashing} })
	e.acceptFindings()
	e.mustUpdate(mysqlv1.RolloutRolledBack, "c-2", "c-2")
	if got := e.get().Status; !strings.Contains(got.Rollout.Failure, "c-2 cannot open app.page") || got.HA.Epoch != epoch {
		t.Errorf("epoch %d after %d, with the failure %q", got.HA.Epoch, epoch, got.Rollout.Failure)
	}
	e.sim.repaired = true
	e.edit(staticSetting)
	e.mustUpdate(mysqlv1.RolloutComplete, "c-2", "c-1", "c-0")
	e.mustRun("9.7.4", epoch+1)
	if got := e.pod("c-0").Annotations[naming.AnnotationSettings]; !strings.Contains(got, mycnf.ClassicHashing) {
		t.Errorf("the settings of c-0 are %s", got)
	}
}

func TestSettingsThatLockOutAccountsAreHeld(t *testing.T) {
	t.Parallel()
	e := clusterOf84(t, 1)
	set := func(config map[string]string) {
		e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.MySQL.Config = config })
	}
	set(map[string]string{"mysql_native_password": "ON"})
	e.mustUpdate(mysqlv1.RolloutComplete, "c-0")
	e.sim.logins = &wire.LoginsReply{Accounts: []*wire.LoginAccount{{Name: "'app'@'%'", PasswordAgeSeconds: 100 * 24 * 3600}}}
	set(map[string]string{"mysql_native_password": "ON", "default_password_lifetime": "90"}) // a dynamic variable
	e.mustHold("passwords of 'app'@'%'")
	e.sim.blockers = &wire.PreflightReply{NativeAccounts: []string{"'legacy'@'%'"}}
	set(nil)
	e.mustHold("'legacy'@'%' could not log in: change each with ALTER USER")
	e.sim.blockers = &wire.PreflightReply{}
	e.mustUpdate(mysqlv1.RolloutComplete, "c-0")
}
