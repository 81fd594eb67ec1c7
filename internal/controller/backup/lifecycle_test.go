// SPDX-License-Identifier: Apache-2.0

package backup_test

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/crashloop"
	"github.com/keelson-dev/mysql-operator/internal/controller/indexadvisor"
	"github.com/keelson-dev/mysql-operator/internal/controller/liveimport"
	"github.com/keelson-dev/mysql-operator/internal/controller/restore"
	"github.com/keelson-dev/mysql-operator/internal/controller/tablerestore"
	"github.com/keelson-dev/mysql-operator/internal/controller/upgradecheck"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/diagnosis"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// crash is the operator's connection to the API server. Once it is armed, it breaks before one of the writes.
type crash struct {
	http.RoundTripper

	// before is the number of the first write that is lost, or 0.
	before, writes int
}

func (c *crash) happened() bool { return c.before > 0 && c.writes >= c.before }

func (c *crash) RoundTrip(request *http.Request) (*http.Response, error) {
	if c.before > 0 && request.Method != http.MethodGet {
		c.writes++
	}
	if c.happened() {
		return nil, errors.New("the operator has crashed")
	}
	return c.RoundTripper.RoundTrip(request)
}

// launch is a place that starts Jobs.
type launch struct {
	kinds []task.Kind
	// prepare makes the Job due, and returns the controller and the name of its object.
	prepare func(*env) (reconcile.Reconciler, string)
	result  task.Status
	// repeats is true if later runs or attempts are due during the test.
	repeats bool
	// mayBeLost is true if the Job need not run after a crash, because of a deadline or an attempt that is stored first.
	mayBeLost bool
	// done reports whether the result has been stored, and no other.
	done func(*env) bool
}

func launches() map[string]launch {
	stored := task.Status{Backup: &task.BackupResult{Copies: 1}}
	refused, kinds := task.Status{Error: "refused", Permanent: true}, func(list ...task.Kind) []task.Kind { return list }
	dumped := func(e *env) bool {
		status := get(e, "nightly", &mysqlv1.MySQLBackupSchedule{}).Status
		return status.LastBackupTime != nil && status.Attempts == 1 && status.RetryTime == nil
	}
	retried := func(e *env) bool { return e.cluster().Status.Import.Job.Failures > 0 }
	return map[string]launch{
		"backup": {kinds: kinds(task.KindBackup), prepare: dueBackup, result: stored, done: func(e *env) bool {
			return e.backup("b").Status.Phase == mysqlv1.OperationCompleted
		}},
		"dump":             {kinds: kinds(task.KindBackup), prepare: dueDump, result: stored, done: dumped},
		"overlapping dump": {kinds: kinds(task.KindBackup), prepare: dueDumps, result: stored, done: dumped, repeats: true},
		"deletion": {kinds: kinds(task.KindDelete), prepare: dueDeletion, result: stored, mayBeLost: true, done: func(e *env) bool {
			return !e.exists("b", &mysqlv1.MySQLBackup{})
		}},
		"drill and inspection": {
			kinds: kinds(task.KindDrill, task.KindInspect), prepare: dueDrill,
			done: func(e *env) bool { return e.cluster().Status.Backup.LastVerifiedTime != nil },
		},
		"report": {kinds: kinds(task.KindReport), prepare: dueReport, mayBeLost: true, done: func(e *env) bool {
			return !strings.Contains(get(e, crashloop.ConfigMapName("shop"), &corev1.ConfigMap{}).Data["state.json"], "pending")
		}},
		"restore": {kinds: kinds(task.KindRestore), prepare: dueRestore, result: refused, done: func(e *env) bool {
			return get(e, "undo", &mysqlv1.MySQLRestore{}).Status.Phase == mysqlv1.OperationFailed
		}},
		"tables": {kinds: kinds(task.KindTables, task.KindTablesCleanup), prepare: dueTables, done: func(e *env) bool {
			undo := get(e, "undo", &mysqlv1.MySQLTableRestore{})
			return undo.Status.Phase == mysqlv1.OperationCompleted && len(undo.Finalizers) == 0
		}},
		"indexes": {
			kinds: kinds(task.KindIndexCreate, task.KindIndexProof), prepare: dueIndex, repeats: true, mayBeLost: true,
			result: task.Status{Progress: task.Progress{Stage: task.StageBuilding}, Indexes: &task.IndexesResult{Outcome: task.IndexKept}},
			done:   func(e *env) bool { return e.cluster().Status.Autopilot.Indexes.Job == "" },
		},
		"rehearsal": {
			kinds: kinds(task.KindRehearsal), prepare: dueRehearsal, result: task.Status{Rehearsal: &task.RehearsalResult{UpgradeSeconds: 9}},
			done: func(e *env) bool { return e.cluster().Status.Rehearsal.Phase == mysqlv1.RehearsalCompleted },
		},
		"import check": {kinds: kinds(task.KindImportCheck), prepare: dueImport(mysqlv1.ImportChecking), result: refused, repeats: true, done: retried},
		"import copy":  {kinds: kinds(task.KindImportCopy), prepare: dueImport(mysqlv1.ImportCopying), result: refused, repeats: true, done: retried},
	}
}

const (
	// outage is longer than a Job stays after its result has been stored.
	outage = 70 * time.Minute
	// passes is how many reconciles are enough for each launch.
	passes = 6
)

func TestCrashAtEachWriteRunsNoJobTwiceAndLeaksNoVolume(t *testing.T) {
	t.Parallel()
	for name, l := range launches() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for write, crashed := 1, true; crashed && !t.Failed(); write++ {
				t.Logf("crashing before write %d", write)
				crashed = l.run(t, write)
			}
		})
	}
}

func TestEveryKindOfJobIsCrashed(t *testing.T) {
	t.Parallel()
	var tested []task.Kind
	for _, l := range launches() {
		tested = append(tested, l.kinds...)
	}
	for kind, traits := range task.Kinds {
		if traits.JobName != "" && !slices.Contains(tested, kind) {
			t.Errorf("launches() lacks the kind %s", kind)
		}
	}
}

// run reports whether the controller got as far as the write. Each Job ends at once, also during the outage.
func (l launch) run(t *testing.T, write int) (crashed bool) {
	t.Helper()
	e := newEnv(t)
	controller, name := l.prepare(e)
	ran := map[task.Kind]map[types.UID]string{}
	e.crash.before = write
	for remaining := passes; remaining > 0 || e.crash.happened(); remaining-- {
		l.endJobs(e, ran)
		if e.crash.happened() {
			crashed, e.crash.before, remaining = true, 0, passes
			e.expireJobs()
		}
		_, err := controller.Reconcile(t.Context(), ctrl.Request{Namespace: e.namespace, Name: name})
		if err != nil && !e.crash.happened() {
			t.Fatal(err)
		}
	}
	l.check(e, ran, crashed)
	return crashed
}

func (l launch) check(e *env, ran map[task.Kind]map[types.UID]string, crashed bool) { //nolint:revive // a fact, not a mode
	t := e.t
	if !l.done(e) {
		t.Error("the result is not stored")
	}
	for _, job := range e.expireJobs() {
		if taskpod.JobEnded(&job) && slices.ContainsFunc(job.Spec.Template.Spec.Volumes, func(v corev1.Volume) bool { return v.Ephemeral != nil }) {
			t.Errorf("Job %s keeps its volume", job.Name)
		}
	}
	for _, kind := range l.kinds {
		repeats := l.repeats || kind == task.KindInspect // which is hourly
		if n := len(ran[kind]); n > 1 && !repeats || n == 0 && (!crashed || !l.mayBeLost) {
			t.Errorf("the Jobs of kind %s were %v", kind, ran[kind])
		}
	}
}

// endJobs plays the Job controller, and records the Jobs that have run.
func (l launch) endJobs(e *env, ran map[task.Kind]map[types.UID]string) {
	for _, job := range list(e, &batchv1.JobList{}).Items {
		if taskpod.JobEnded(&job) {
			continue
		}
		kind := task.Kind(job.Labels[naming.LabelTask])
		for _, earlier := range ran[kind] {
			if earlier == job.Name {
				e.t.Fatalf("Job %s runs twice", job.Name)
			}
		}
		if ran[kind] == nil {
			ran[kind] = map[types.UID]string{}
		}
		ran[kind][job.UID] = job.Name
		e.endJob(&job, l.result)
	}
}

// expireJobs lets the outage pass, plays the TTL controller, and returns the remaining Jobs.
func (e *env) expireJobs() []batchv1.Job {
	e.clock.SetTime(e.clock.Now().Add(outage))
	return slices.DeleteFunc(list(e, &batchv1.JobList{}).Items, func(job batchv1.Job) bool {
		ttl := job.Spec.TTLSecondsAfterFinished
		expired := taskpod.JobEnded(&job) && ttl != nil && time.Duration(*ttl)*time.Second < outage
		if expired {
			e.must(taskpod.DeleteJob(e.t.Context(), e.api, &job))
		}
		return expired
	})
}

// withCredentials creates the cluster and the Secrets that its Jobs mount, and returns what the controllers share.
func (e *env) withCredentials(settings *mysqlv1.BackupSpec) *restore.Reconciler {
	e.newCluster(settings)
	e.secret("shop-app", map[string]string{naming.KeyAppPassword: "app"})
	e.reconcile(e.clusters, "shop")
	return e.restores.(*restore.Reconciler)
}

func dueBackup(e *env) (reconcile.Reconciler, string) {
	e.withCredentials(nil)
	e.newBackup("b", mysqlv1.MySQLBackupSpec{DeletionPolicy: mysqlv1.BackupDelete})
	return e.backups, "b"
}

func dueDeletion(e *env) (reconcile.Reconciler, string) {
	dueBackup(e)
	e.round()
	e.succeed()
	e.must(e.api.Delete(e.t.Context(), e.backup("b")))
	return e.backups, "b"
}

func dueDump(e *env) (reconcile.Reconciler, string) {
	e.newExternalSchedule(nil)
	e.reconcile(e.schedules, "nightly")
	e.clock.SetTime(e.clock.Now().Add(day))
	return e.schedules, "nightly"
}

// dueDumps starts a dump, and lets the next one become due before it ends.
func dueDumps(e *env) (reconcile.Reconciler, string) {
	e.newExternalSchedule(nil)
	e.startDump()
	e.clock.SetTime(e.clock.Now().Add(day))
	return e.schedules, "nightly"
}

func dueDrill(e *env) (reconcile.Reconciler, string) {
	e.newCluster(&mysqlv1.BackupSpec{
		VerifySchedule: e.clock.Now().UTC().Add(2*time.Hour).Format("4 15") + " * * *", BinlogArchive: mysqlv1.BinlogArchiveDisabled,
	})
	e.round()
	e.succeed()
	e.clock.SetTime(e.clock.Now().Add(3 * time.Hour))
	return e.clusters, "shop"
}

func dueRestore(e *env) (reconcile.Reconciler, string) {
	e.withCredentials(nil)
	e.runInstances(corev1.PodRunning, corev1.PodRunning, corev1.PodRunning)
	e.create(&mysqlv1.MySQLRestore{
		ObjectMeta: e.meta("undo"), Spec: mysqlv1.MySQLRestoreSpec{MySQLClusterRef: mysqlv1.ClusterReference{Name: "shop"}},
	})
	return e.restores, "shop"
}

func dueTables(e *env) (reconcile.Reconciler, string) {
	shared := e.withCredentials(nil)
	e.create(&mysqlv1.MySQLTableRestore{ObjectMeta: e.meta("undo"), Spec: mysqlv1.MySQLTableRestoreSpec{
		MySQLClusterRef: mysqlv1.ClusterReference{Name: "shop"}, Objects: []mysqlv1.RestoreObject{{Database: "app", Table: "t", AsTable: "u"}},
	}})
	return &tablerestore.Reconciler{Runner: shared.Tasks, Platform: shared.Platform, Events: shared.Events, Clock: e.clock}, "undo"
}

func dueReport(e *env) (reconcile.Reconciler, string) {
	shared, file := e.withCredentials(&mysqlv1.BackupSpec{}), diagnosis.FileName(e.clock.Now())
	state := &corev1.ConfigMap{ObjectMeta: e.meta(crashloop.ConfigMapName("shop")), Data: map[string]string{
		"state.json": `{"latest":"` + file + `","pending":{"since":"` + e.clock.Now().Format(time.RFC3339) + `"}}`, file: "report",
	}}
	e.must(ctrl.SetControllerReference(e.cluster(), state, e.api.Scheme()))
	e.create(state)
	return &crashloop.Reconciler{Runner: shared.Tasks, Platform: shared.Platform, Events: shared.Events, Clock: e.clock}, "shop"
}

func dueIndex(e *env) (reconcile.Reconciler, string) {
	shared := e.withCredentials(&mysqlv1.BackupSpec{})
	e.editCluster(func(c *mysqlv1.MySQLCluster) {
		c.Spec.Autopilot.Mode = mysqlv1.AutopilotAuto
		c.Spec.Autopilot.Indexes = &mysqlv1.AutopilotIndexes{Databases: []string{"app"}, MaxBuildTime: &metav1.Duration{Duration: time.Minute}}
	})
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		meta.SetStatusCondition(&s.Conditions, metav1.Condition{Type: "Ready", Status: metav1.ConditionTrue, Reason: "AllInstancesReady"})
		s.Backup = &mysqlv1.ClusterBackupStatus{LastSuccessfulTime: new(metav1.NewTime(e.clock.Now()))}
		s.Autopilot = &mysqlv1.AutopilotStatus{Indexes: &mysqlv1.IndexesStatus{
			Timeline: "t1", Proven: []mysqlv1.ProvenIndex{{Database: "app", Table: "t", Name: "keelson_1", Columns: []string{"c"}}},
		}}
	})
	exported, err := metrics.NewAutopilot(e.registry)
	e.must(err)
	return &indexadvisor.Reconciler{
		Tasks: shared.Tasks, Platform: shared.Platform, Events: shared.Events, Metrics: exported, Clock: e.clock,
		Observe: func(instances.Key) (instances.Observation, bool) {
			return instances.Observation{Snapshot: &wire.Snapshot{}}, true
		},
	}, "shop"
}

func dueRehearsal(e *env) (reconcile.Reconciler, string) {
	shared := e.withCredentials(&mysqlv1.BackupSpec{})
	e.editCluster(func(c *mysqlv1.MySQLCluster) {
		c.Annotations = map[string]string{naming.AnnotationRehearse: `{"id": "one", "object": "` + string(c.UID) + `"}`}
	})
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.Replicas, s.ReadyReplicas, s.MySQL = 3, 3, &mysqlv1.MySQLStatus{Version: "8.4.2"}
		s.Backup = &mysqlv1.ClusterBackupStatus{LastSuccessfulTime: new(metav1.NewTime(e.clock.Now()))}
	})
	return &upgradecheck.Reconciler{Tasks: shared.Tasks, Platform: shared.Platform, Clock: e.clock}, "shop"
}

func dueImport(step mysqlv1.ImportStep) func(*env) (reconcile.Reconciler, string) {
	return func(e *env) (reconcile.Reconciler, string) {
		shared := e.withCredentials(nil)
		c := &mysqlv1.MySQLCluster{ObjectMeta: e.meta("shop"), Spec: e.cluster().Spec}
		e.must(e.api.Delete(e.t.Context(), c))
		e.secret("source", map[string]string{naming.KeySourceUsername: "root", naming.KeySourcePassword: "secret"})
		c.Spec.Import = &mysqlv1.ImportSpec{Phase: mysqlv1.ImportFollow, Source: mysqlv1.ImportSource{Host: "legacy"}}
		c.Spec.Import.Source.SecretRef.Name = "source"
		c.Spec.Bootstrap = &mysqlv1.BootstrapSpec{Recovery: &mysqlv1.RecoverySpec{Import: true}}
		e.create(c)
		e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
			s.HA = &mysqlv1.HAStatus{ClusterUID: "t1", Following: true}
			s.Import = &mysqlv1.ImportStatus{Step: step, Job: &mysqlv1.ImportJobStatus{Number: 1, Generation: c.Generation}}
		})
		exported, err := metrics.NewImports(e.registry)
		e.must(err)
		return &liveimport.Reconciler{Tasks: shared.Tasks, Platform: shared.Platform, Events: shared.Events, Metrics: exported, Clock: e.clock}, "shop"
	}
}
