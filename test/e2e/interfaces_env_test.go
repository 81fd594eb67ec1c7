// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

const (
	// fixtureName is the name of the measured cluster.
	fixtureName = "shop"
	// cleanupTime is kept free before go test's -timeout, which would skip the cleanup and the table.
	cleanupTime = time.Minute
	// setupTime is the deadline of each step of the setup.
	setupTime = 30 * time.Minute
	// stepsDone is the annotation in which the namespace counts the finished steps of the setup.
	stepsDone         = "e2e.mysql.keelson.dev/setup-steps"
	tablesPerDatabase = 200
	loadSessions      = 4
)

type inputSize struct{ tables, users, backups int }

func (s inputSize) String() string {
	return fmt.Sprintf("%d tables, %d users and %d backups", s.tables, s.users, s.backups)
}

// fixture is a cluster of one size, in a namespace that is named after that size.
type fixture struct {
	inputSize
	t       *testing.T
	ctx     context.Context //nolint:containedctx // it ends before that of t
	label   string
	ns      string
	plugin  string
	results *timings
	// before is the cluster before the current row.
	before *mysqlv1.MySQLCluster
}

func newFixture(t *testing.T, label string, size inputSize, plugin string, results *timings) *fixture {
	t.Helper()
	f := &fixture{inputSize: size, t: t, ctx: t.Context(), label: label, plugin: plugin, results: results}
	f.ns = fmt.Sprintf("interfaces-%d-%d-%d", size.tables, size.users, size.backups)
	if end, limited := t.Deadline(); limited {
		var cancel context.CancelFunc
		f.ctx, cancel = context.WithDeadline(f.ctx, end.Add(-cleanupTime))
		t.Cleanup(cancel)
	}
	t.Cleanup(func() {
		ctx := context.WithoutCancel(t.Context())
		if *interfaceKeep {
			must(t, client.IgnoreNotFound(f.patch(`{"hibernate":true}`)(ctx)))
		} else {
			must(t, env.DeleteNamespace(ctx, &corev1.Namespace{Name: f.ns}))
		}
	})
	return f
}

// setUp continues where an earlier run has stopped. The steps with a name in the table are rows themselves.
func (f *fixture) setUp() {
	ns := &corev1.Namespace{Name: f.ns}
	must(f.t, client.IgnoreAlreadyExists(env.Create(f.ctx, ns)))
	must(f.t, env.Get(f.ctx, client.ObjectKeyFromObject(ns), ns))
	timed := func(name string, run action) func() {
		return func() {
			if !f.measure(timedRow{name: name, run: run}, setupTime) {
				f.t.FailNow()
			}
		}
	}
	steps := []func(){
		func() { f.prepare("start the store", f.startStore) },
		timed("Create a cluster with one instance", inOrder(f.createCluster, f.isHealthy)),
		timed("Enable backups, before there are tables", inOrder(
			f.patch(`{"backup":{"storagePath":"`+storagePath+`"}}`), f.has(mysqlv1.ConditionBackedUp), f.has(mysqlv1.ConditionBinlogsArchived))),
		timed("Load all tables with `shell`", func(ctx context.Context) error {
			return f.loadTables(ctx, func(ctx context.Context, script string) error {
				_, err := f.output(ctx, script, "shell", fixtureName)
				return err
			})
		}),
		timed("Apply all MySQLUsers", f.applyUsers),
		timed("Scale from 1 to 3 instances", inOrder(f.patch(`{"replicas":3}`), f.isHealthy)),
		func() { f.prepare("copy the first backup", f.copyBackups) },
		timed("First `backup` of the tables", f.command("backup", fixtureName)),
	}
	var done int
	_, _ = fmt.Sscan(ns.Annotations[stepsDone], &done) // a new namespace has none
	if done > 1 {
		f.prepare("wake the kept cluster", inOrder(f.patch(`{"hibernate":false}`), f.isHealthy, f.has(mysqlv1.ConditionBinlogsArchived)))
	}
	for i := done; i < len(steps); i++ {
		steps[i]()
		mergePatch(f.t, ns, fmt.Sprintf(`{"metadata":{"annotations":{%q:"%d"}}}`, stepsDone, i+1))
	}
}

// prepare does something that the following rows depend on.
func (f *fixture) prepare(what string, do action) {
	ctx, cancel := context.WithTimeout(f.ctx, setupTime)
	defer cancel()
	began := time.Now()
	if err := do(ctx); err != nil {
		f.t.Fatalf("%s: %v", what, err)
	}
	if took := time.Since(began); took > time.Second {
		f.t.Logf("%s: %.0f s", what, took.Seconds())
	}
}

func (f *fixture) startStore(ctx context.Context) error {
	s3, err := env.StartS3(ctx, f.ns, bucket)
	if err != nil {
		return err
	}
	return s3.WriteSecret(ctx, f.ns)
}

func (f *fixture) createCluster(ctx context.Context) error {
	c := manifest(f.t, f.ns, "one_instance")
	c.Name, c.Spec.Storage.Size = fixtureName, resource.MustParse("20Gi")
	c.Spec.UpdateStrategy.Soak = &metav1.Duration{Duration: time.Second}
	c.Spec.Resources.Limits[corev1.ResourceMemory] = resource.MustParse("3Gi")
	if *interfaceClass != "" {
		c.Spec.Storage.StorageClassName = interfaceClass
	}
	return client.IgnoreAlreadyExists(env.Create(ctx, c))
}

// tablesScript creates the tables of one database, each with three rows.
func tablesScript(database string, tables int) string {
	var b strings.Builder
	fmt.Fprintf(&b, "DROP DATABASE IF EXISTS %[1]s; CREATE DATABASE %[1]s; USE %[1]s;\n", database)
	for n := range tables {
		fmt.Fprintf(&b, "CREATE TABLE t%d (id INT AUTO_INCREMENT PRIMARY KEY, customer INT NOT NULL, state VARCHAR(20), "+
			"total DECIMAL(10, 2), placed DATETIME, note TEXT, KEY (customer));\n", n)
	}
	b.WriteString("BEGIN;\n")
	for n := range tables {
		fmt.Fprintf(&b, "INSERT INTO t%d (customer, state, total) VALUES (1, 'new', 1.5), (2, 'paid', 20), (3, 'sent', %[1]d);\n", n)
	}
	return b.String() + "COMMIT;\n"
}

func (f *fixture) loadTables(ctx context.Context, load func(ctx context.Context, script string) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(loadSessions)
	for first := 0; first < f.tables; first += tablesPerDatabase {
		group.Go(func() error {
			return load(ctx, tablesScript(fmt.Sprint("d", first/tablesPerDatabase), min(tablesPerDatabase, f.tables-first)))
		})
	}
	return group.Wait()
}

func (f *fixture) user(name string) *mysqlv1.MySQLUser {
	return &mysqlv1.MySQLUser{Namespace: f.ns, Name: name, Spec: mysqlv1.MySQLUserSpec{
		MySQLClusterRef: mysqlv1.ClusterReference{Name: fixtureName},
		Grants:          []mysqlv1.Grant{{Privileges: []mysqlv1.Privilege{"SELECT", "INSERT"}, Database: "d0"}},
	}}
}

func (f *fixture) applyUsers(ctx context.Context) error {
	var waits []action
	for n := range f.users {
		user := f.user(fmt.Sprint("user-", n))
		if err := client.IgnoreAlreadyExists(env.Create(ctx, user)); err != nil {
			return err
		}
		waits = append(waits, objectHas(user, mysqlv1.ConditionReady))
	}
	return inOrder(waits...)(ctx)
}

// copyBackups links the parts of the first backup under further IDs, and gives each a manifest and a MySQLBackup. The
// operator adopts the recorded result of these, as it does after a restore of the namespace.
func (f *fixture) copyBackups(ctx context.Context) error {
	var list mysqlv1.MySQLBackupList
	if err := env.List(ctx, &list, client.InNamespace(f.ns), client.HasLabels{naming.LabelTrigger}); err != nil {
		return err
	}
	first := slices.MinFunc(list.Items, func(a, b mysqlv1.MySQLBackup) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	store, id := framework.Container{Namespace: f.ns, Pod: "s3", Name: "shell"}, first.Status.SnapshotID
	timeline := new(framework.S3).Path(bucket, strings.Join([]string{"clusters", f.ns, fixtureName, first.Status.Timeline}, "/"))
	text, err := env.Execute(ctx, store, nil, "cat", timeline+"/backups/"+id+".json")
	if err != nil {
		return err
	}
	script := bytes.NewBufferString("set -e; cd " + timeline + "\n")
	var creations []action
	for n := range f.backups - 2 { // the setup takes two
		copied := fmt.Sprintf("%s-%d", id, n)
		fmt.Fprintf(script, "[ -d data/%[2]s ] || cp -al data/%[1]s data/%[2]s\ncat > new <<'END'\n%[3]s\nEND\nmv new backups/%[2]s.json\n",
			id, copied, strings.ReplaceAll(text, id, copied))
		creations = append(creations, recreateBackup(&first, fmt.Sprint("copy-", n), copied))
	}
	if _, err := env.Execute(ctx, store, script, "sh", "-s"); err != nil {
		return err
	}
	return inOrder(creations...)(ctx)
}

func recreateBackup(of *mysqlv1.MySQLBackup, name, id string) action {
	return func(ctx context.Context) error {
		status := of.Status
		status.SnapshotID, status.CompletionTime = id, new(metav1.Now())
		record, err := json.Marshal(map[string]any{"uid": of.UID, "name": name, "status": status})
		backup := &mysqlv1.MySQLBackup{
			Namespace: of.Namespace, Name: name, Annotations: map[string]string{naming.AnnotationRun: string(record)}, Spec: of.Spec,
		}
		return errors.Join(err, client.IgnoreAlreadyExists(env.Create(ctx, backup)))
	}
}

func (f *fixture) cluster(name string) *mysqlv1.MySQLCluster {
	return &mysqlv1.MySQLCluster{Namespace: f.ns, Name: name}
}

// output runs the plugin, and returns its standard output.
func (f *fixture) output(ctx context.Context, input string, arguments ...string) ([]byte, error) {
	command := exec.CommandContext(ctx, f.plugin, slices.Concat(arguments, []string{"--kubeconfig", os.Getenv("E2E_KUBECONFIG"), "-n", f.ns})...)
	var progress bytes.Buffer
	command.Stdin, command.Stderr = strings.NewReader(input), &progress
	out, err := command.Output()
	if err != nil {
		err = fmt.Errorf("%w: %s%s", err, &progress, out)
	}
	return out, err
}

// command runs the plugin. REPLICA stands for the name of a replica.
func (f *fixture) command(arguments ...string) action {
	return func(ctx context.Context) error {
		arguments := slices.Clone(arguments)
		if at := slices.Index(arguments, "REPLICA"); at >= 0 {
			arguments[at] = aReplica(f.before)
		}
		_, err := f.output(ctx, "", arguments...)
		return err
	}
}

// patch changes the spec of the cluster.
func (f *fixture) patch(spec string) action {
	return patchObject(f.cluster(fixtureName), `{"spec":`+spec+`}`)
}

func patchObject(object client.Object, patch string) action {
	return func(ctx context.Context) error {
		return env.Patch(ctx, object, client.RawPatch(types.MergePatchType, []byte(patch)))
	}
}

func createObject(object client.Object) action {
	return func(ctx context.Context) error { return env.Create(ctx, object) }
}

// removeObject waits until an object is gone.
func removeObject(object client.Object) action {
	remove := func(ctx context.Context) error { return client.IgnoreNotFound(env.Delete(ctx, object)) }
	return inOrder(remove, until(func(ctx context.Context) error {
		if err := env.Get(ctx, client.ObjectKeyFromObject(object), object); !apierrors.IsNotFound(err) {
			return errors.Join(err, fmt.Errorf("%s still exists", object.GetName()))
		}
		return nil
	}))
}

// reaches waits until the operator has observed the spec of the cluster, and a check passes.
func (f *fixture) reaches(check func(*mysqlv1.MySQLCluster) error) action {
	return until(func(ctx context.Context) error {
		now, err := env.Read(ctx, f.cluster(fixtureName))
		if err != nil || now.Status.ObservedGeneration != now.Generation {
			return errors.Join(err, errors.New("the spec has not been observed yet"))
		}
		return check(now)
	})
}

func (f *fixture) isHealthy(ctx context.Context) error {
	return f.reaches(func(c *mysqlv1.MySQLCluster) error {
		if f.before = c; len(c.Status.Instances) != int(*c.Spec.Replicas) || len(c.Status.ReadReplicas) != int(c.Spec.ReadReplicas) {
			return fmt.Errorf("the cluster is scaling: %+v", c.Status.Instances)
		}
		return framework.Healthy(c)
	})(ctx)
}

func (f *fixture) has(condition mysqlv1.ConditionType) action {
	return objectHas(f.cluster(fixtureName), condition)
}

// objectHas waits until a condition is True for the current generation.
func objectHas(object client.Object, condition mysqlv1.ConditionType) action {
	return until(func(ctx context.Context) error {
		var read struct {
			Status struct{ Conditions []metav1.Condition }
		}
		err := env.Get(ctx, client.ObjectKeyFromObject(object), object)
		text, errEncode := json.Marshal(object)
		if err := errors.Join(err, errEncode, json.Unmarshal(text, &read)); err != nil {
			return err
		}
		if !slices.ContainsFunc(read.Status.Conditions, func(c metav1.Condition) bool {
			return c.Type == string(condition) && c.Status == metav1.ConditionTrue && c.ObservedGeneration == object.GetGeneration()
		}) {
			return fmt.Errorf("%s of %s is not True: %+v", condition, object.GetName(), read.Status.Conditions)
		}
		return nil
	})
}
