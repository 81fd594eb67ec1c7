// SPDX-License-Identifier: Apache-2.0

package mysqluser_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	mysqldriver "github.com/go-sql-driver/mysql"
	"github.com/onsi/gomega"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	clocktesting "k8s.io/utils/clock/testing"
	"k8s.io/utils/keymutex"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/initialsql"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqldatabase"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqluser"
	"github.com/keelson-dev/mysql-operator/internal/controller/sqlobject"
	"github.com/keelson-dev/mysql-operator/internal/controller/tenant"
	"github.com/keelson-dev/mysql-operator/internal/instance/accounts"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// world runs both controllers with a real API server, and the Accounts service with a real mysqld. The test plays the
// cluster controller.
type world struct {
	client.Client
	server    *kubeapi.Server
	namespace string
	mysqld    *mysqld.Server
	clock     *clocktesting.FakePassiveClock
	accounts  wire.AccountsClient
	initial   wire.InitialSQLClient

	epoch, restores, writes atomic.Int64
	// refusal is returned in place of running a request, and lostReply after running it.
	refusal, lostReply atomic.Pointer[error]
	// clusterDeleting makes uncached reads show the cluster as being deleted.
	clusterDeleting atomic.Bool
	// release050 makes the service lack the methods that were added later.
	release050 atomic.Bool
	// beforeListing is called once, when the next check of the tenants has read the cluster.
	beforeListing atomic.Pointer[func()]
	// served counts the successful ApplyUser requests by user name and epoch.
	served sync.Map
	notes  sync.Map
}

func newWorld(t *testing.T) *world {
	t.Helper()
	server := kubeapi.Own(t)
	w := &world{
		Client: server.Client(t), server: server, namespace: server.Namespace(t),
		clock: clocktesting.NewFakePassiveClock(time.Unix(1800000000, 0)),
	}
	w.mysqld = mysqld.StartBare(t, "--log-bin=binlog", "--sync-binlog=0", "--gtid-mode=ON", "--enforce-gtid-consistency=ON",
		"--skip-networking=OFF", "--bind-address=127.0.0.1", fmt.Sprint("--port=", mysqld.FreePort(t)))
	w.mysqld.Query(t, "CREATE USER keelson@localhost; GRANT ALL ON *.* TO keelson@localhost WITH GRANT OPTION")
	w.serve(t)
	w.create(t, &mysqlv1.MySQLCluster{}, "db", `{version: 9.7.4, replicas: 1, storage: {size: 1Gi}}`)
	w.setSecret(t, "db-app", naming.KeyCACert, "the CA")
	w.setSecret(t, "db-internal", naming.KeyManagerPassword, "app")
	w.failOver(t)
	w.runControllers(t)
	return w
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// runService runs the Accounts component beside a mysqld.
func (w *world) runService(t *testing.T, m *mysqld.Server, role wire.Role) (component.Registration, *sql.DB) {
	t.Helper()
	dir := t.TempDir()
	for _, key := range []string{naming.KeyManagerPassword, naming.KeyClonePassword, naming.KeyCatchupPassword, naming.KeyAppUsername} {
		must(t, os.WriteFile(filepath.Join(dir, key), []byte("app"), 0o600))
	}
	open := func() *sql.DB {
		db, err := mysql.OpenPool(m.Socket, naming.AccountManager, func() (string, error) { return "", nil }, 1)
		must(t, err)
		t.Cleanup(func() { must(t, db.Close()) })
		return db
	}
	db, observer := open(), open()
	registration := accounts.NewService(layout.Paths{Internal: dir, App: dir}, func() *sql.DB { return db })
	env := component.Env{Latest: func() (*wire.Snapshot, <-chan struct{}) {
		sets := &wire.GTIDs{}
		_ = observer.QueryRowContext(t.Context(), "SELECT @@gtid_executed").Scan(&sets.Executed) // fails when the test ends
		return &wire.Snapshot{
			Marker: &wire.Marker{Role: role, Open: true, Epoch: w.epoch.Load(), ClusterUid: w.timeline()},
			Server: &wire.Server{Open: true, StartId: "1"}, Gtid: sets,
		}, nil
	}}
	done := make(chan error)
	go func() { done <- registration.Component.Run(t.Context(), env) }()
	t.Cleanup(func() { must(t, <-done) })
	return registration, db
}

// addReplica starts a replica that the operator does not reach.
func (w *world) addReplica(t *testing.T) *mysqld.Server {
	t.Helper()
	replica := mysqld.StartBare(t, "--server-id=2", "--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--innodb-flush-log-at-trx-commit=0")
	replica.Query(t, `CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = `+w.mysqld.Query(t, "SELECT @@port")+
		`, SOURCE_USER = 'root', SOURCE_AUTO_POSITION = 1, GET_SOURCE_PUBLIC_KEY = 1; START REPLICA`)
	w.awaitReplica(t, replica)
	w.runService(t, replica, wire.Role_ROLE_REPLICA)
	return replica
}

func (w *world) awaitReplica(t *testing.T, replica *mysqld.Server) {
	t.Helper()
	if replica.Query(t, "SELECT WAIT_FOR_EXECUTED_GTID_SET('"+w.mysqld.Query(t, "SELECT @@gtid_executed")+"', 30)") != "0" {
		t.Fatalf("the replica lags:\n%s", replica.Log())
	}
}

func (w *world) serve(t *testing.T) {
	t.Helper()
	registration, db := w.runService(t, w.mysqld, wire.Role_ROLE_PRIMARY)
	rpc := grpc.NewServer(grpc.UnaryInterceptor(w.intercept))
	rpc.RegisterService(registration.Services[0].Desc, registration.Services[0].Impl)
	w.serveInitialSQL(t, rpc, db)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	go func() { _ = rpc.Serve(listener) }()
	conn, err := grpc.NewClient(listener.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	must(t, err)
	t.Cleanup(func() {
		rpc.Stop()
		must(t, conn.Close())
	})
	w.accounts = wire.NewAccountsClient(conn)
	w.initial = wire.NewInitialSQLClient(conn)
}

func (w *world) intercept(ctx context.Context, request any, info *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
	if info.FullMethod == wire.Accounts_ListTenants_FullMethodName {
		if hook := w.beforeListing.Swap(nil); hook != nil {
			(*hook)()
		}
	}
	if err := w.refusal.Load(); err != nil {
		return nil, *err
	}
	if info.FullMethod == wire.Accounts_CheckExpiry_FullMethodName && w.release050.Load() {
		return nil, status.Error(codes.Unimplemented, "unknown method")
	}
	reply, err := next(ctx, request)
	if lost := w.lostReply.Load(); lost != nil {
		return nil, *lost
	}
	if user, ok := request.(*wire.UserRequest); ok && err == nil {
		w.served.Store(fmt.Sprint(user.GetName(), user.GetTerm().GetEpoch()), true)
	}
	return reply, err
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func (w *world) runControllers(t *testing.T) {
	t.Helper()
	api := rest.CopyConfig(w.server.Config(t))
	api.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			if r.Method != http.MethodGet {
				w.writes.Add(1)
			}
			return next.RoundTrip(r)
		})
	})
	mgr, err := ctrl.NewManager(api, ctrl.Options{
		Scheme: kubeapi.Scheme(t), Metrics: metricsserver.Options{BindAddress: "0"}, Controller: config.Controller{SkipNameValidation: new(true)},
		Client: client.Options{Cache: &client.CacheOptions{EnableReadYourWritesConsistency: new(true)}},
	})
	must(t, err)
	shared := sqlobject.Dependencies{
		Client: kube.NewClient(mgr.GetClient(), mgr.GetAPIReader()), Uncached: aheadOfCache{mgr.GetAPIReader(), &w.clusterDeleting}, Instances: w,
		Events: events.NewRecorder(w, w.clock), Clock: w.clock, Permissions: keymutex.NewHashed(1),
	}
	must(t, errors.Join(mysqldatabase.Setup(t.Context(), mgr, shared), mysqluser.Setup(t.Context(), mgr, shared, instances.NewPool(t.Context()))))
	must(t, tenant.Setup(mgr, shared))
	must(t, initialsql.Setup(mgr, shared))
	done := make(chan error)
	go func() { done <- mgr.Start(t.Context()) }()
	t.Cleanup(func() { must(t, <-done) })
}

func (w *world) Accounts(instances.Key) (wire.AccountsClient, error) { return w.accounts, nil }

//nolint:revive // the interface has that many arguments
func (w *world) Eventf(_, _ runtime.Object, _, reason, _, note string, args ...any) {
	w.notes.Store(reason+": "+fmt.Sprintf(note, args...), true)
}

func (w *world) events() string {
	var all strings.Builder
	for note := range w.notes.Range {
		fmt.Fprintln(&all, note)
	}
	return all.String()
}

func (w *world) key(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: w.namespace, Name: name}
}

func (w *world) tryCreate(t *testing.T, object client.Object, name, spec string) error {
	t.Helper()
	must(t, yaml.UnmarshalStrict([]byte("spec: "+spec), object))
	object.SetNamespace(w.namespace)
	object.SetName(name)
	return w.Create(t.Context(), object)
}

func (w *world) create(t *testing.T, object client.Object, name, spec string) {
	t.Helper()
	must(t, w.tryCreate(t, object, name, spec))
}

func (w *world) user(t *testing.T, name, spec string) *mysqlv1.MySQLUser {
	t.Helper()
	user := &mysqlv1.MySQLUser{}
	w.create(t, user, name, "{mysqlClusterRef: {name: db}, "+spec+"}")
	return user
}

func (w *world) database(t *testing.T, name, spec string) *mysqlv1.MySQLDatabase {
	t.Helper()
	database := &mysqlv1.MySQLDatabase{}
	w.create(t, database, name, "{mysqlClusterRef: {name: db}, "+spec+"}")
	return database
}

func (w *world) patch(t *testing.T, object client.Object, patch string) error {
	t.Helper()
	return w.Patch(t.Context(), object, client.RawPatch(types.MergePatchType, []byte(patch)))
}

func (w *world) timeline() string { return fmt.Sprint("timeline-", w.restores.Load()) }

// failOver starts a new epoch, which makes the controllers check every object.
func (w *world) failOver(t *testing.T) {
	t.Helper()
	cluster := &mysqlv1.MySQLCluster{}
	must(t, w.Get(t.Context(), w.key("db"), cluster))
	cluster.Status.HA = &mysqlv1.HAStatus{Bootstrapped: true, Opened: true, Primary: "db-0", Epoch: w.epoch.Add(1), ClusterUID: w.timeline()}
	cluster.Status.Instances = []mysqlv1.InstanceStatus{{Name: "db-0"}}
	meta.SetStatusCondition(&cluster.Status.Conditions, metav1.Condition{Type: "Available", Status: metav1.ConditionTrue, Reason: "PrimaryOpen"})
	must(t, w.Status().Update(t.Context(), cluster))
}

// check returns when a user has been compared with MySQL again. Reconciles of one object do not overlap, so the second
// request shows that the first reconcile has ended.
func (w *world) check(t *testing.T, name string) {
	t.Helper()
	for range 2 {
		w.failOver(t)
		eventually(t, func() bool {
			_, ok := w.served.Load(fmt.Sprint(name, w.epoch.Load()))
			return ok
		}).Should(gomega.BeTrue())
	}
}

func (w *world) setSecret(t *testing.T, name, key, value string) {
	t.Helper()
	secret := &corev1.Secret{Namespace: w.namespace, Name: name}
	_, err := ctrl.CreateOrUpdate(t.Context(), w, secret, func() error {
		secret.Data = map[string][]byte{key: []byte(value)}
		return nil
	})
	must(t, err)
}

// secret returns "" if the Secret does not exist.
func (w *world) secret(t *testing.T, name, key string) string {
	t.Helper()
	secret := &corev1.Secret{}
	must(t, client.IgnoreNotFound(w.Get(t.Context(), w.key(name), secret)))
	return string(secret.Data[key])
}

// as runs a statement as a user.
func (w *world) as(t *testing.T, user, password, statement string) error {
	t.Helper()
	login := mysqldriver.NewConfig()
	login.Net, login.Addr, login.User, login.Passwd = "unix", w.mysqld.Socket, user, password
	connector, err := mysqldriver.NewConnector(login)
	must(t, err)
	db := sql.OpenDB(connector)
	_, err = db.ExecContext(t.Context(), statement)
	return errors.Join(err, db.Close())
}

// session opens a session, and returns a function that fails once it has ended.
func session(t *testing.T, m *mysqld.Server, user, password string) func() error {
	t.Helper()
	db, err := sql.Open("mysql", user+":"+password+"@unix("+m.Socket+")/")
	must(t, err)
	conn, err := db.Conn(t.Context())
	must(t, err)
	t.Cleanup(func() { _, _ = conn.Close(), db.Close() }) // the session may have been killed
	return func() error { return conn.PingContext(t.Context()) }
}

func eventually(t *testing.T, actual any) gomega.AsyncAssertion {
	t.Helper()
	return gomega.NewWithT(t).Eventually(actual, time.Minute, 20*time.Millisecond)
}

// reports waits for a reason of the Ready condition, and refreshes object.
func (w *world) reports(t *testing.T, object client.Object, reason mysqlv1.Reason) {
	t.Helper()
	eventually(t, func() string {
		must(t, w.Get(t.Context(), client.ObjectKeyFromObject(object), object))
		var conditions []metav1.Condition
		switch typed := object.(type) {
		case *mysqlv1.MySQLUser:
			conditions = typed.Status.Conditions
		case *mysqlv1.MySQLDatabase:
			conditions = typed.Status.Conditions
		}
		if c := meta.FindStatusCondition(conditions, "Ready"); c != nil && c.ObservedGeneration == object.GetGeneration() {
			return c.Reason + ": " + c.Message
		}
		return ""
	}).Should(gomega.HavePrefix(string(reason) + ": "))
}

func (w *world) remove(t *testing.T, object client.Object) {
	t.Helper()
	must(t, client.IgnoreNotFound(w.Delete(t.Context(), object)))
	eventually(t, func() error { return w.Get(t.Context(), client.ObjectKeyFromObject(object), object) }).
		Should(gomega.MatchError(gomega.ContainSubstring("not found")))
}
