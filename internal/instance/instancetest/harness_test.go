// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"context"
	crand "crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/instance"
	"github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

const (
	namespace = "test"
	cluster   = "db"
	database  = "app"
	owner     = "app"
)

// world is a cluster of managers on loopback, with the files that the operator would provide.
type world struct {
	t         *testing.T
	dir       string
	bin       string
	ca        pki.CA
	instances map[string]*node
	pool      *client.Pool
	ha        ha
	secrets   map[string]string
	// feed is the address of the feed while the cluster follows.
	feed string
	// siteGroup is set if the cluster is a site.
	siteGroup string
	// failover is sent to the instances by the streams that are opened after it is set.
	failover client.Failover
}

// node is one instance. Its directories outlive its process, as a PVC outlives its pod.
type node struct {
	w      *world
	name   string
	setup  setup
	uid    uint32 // 0 means the test's user
	cmd    *exec.Cmd
	exited chan struct{}
	log    string
	seen   int // bytes of the log that earlier scenarios wrote
}

// newWorld creates the directories of n instances. Tests mostly wait, so they run in parallel.
func newWorld(t *testing.T, n int) *world {
	t.Helper()
	t.Parallel()
	return newSerialWorld(t, n)
}

// newSerialWorld is newWorld for a test that needs several clusters, or must not run beside its siblings.
func newSerialWorld(t *testing.T, n int) *world {
	t.Helper()
	// Not t.TempDir: the path of a socket may have at most 107 characters.
	dir, err := os.MkdirTemp("", "kin") //nolint:usetesting // see above
	if err != nil {
		t.Fatal(err)
	}
	w := &world{t: t, dir: dir, bin: mysqld.Bin(t), instances: map[string]*node{}, secrets: map[string]string{
		naming.KeyManagerPassword: "manager-1", naming.KeyClonePassword: "clone-1", naming.KeyCatchupPassword: "catchup-1",
		naming.KeyAppUsername: owner, naming.KeyAppPassword: "owner's-1",
	}}
	if w.ca, err = pki.NewCA(time.Now()); err != nil {
		t.Fatal(err)
	}
	w.pool = client.NewPool(t.Context())
	t.Cleanup(func() {
		w.pool.Close()
		for _, n := range w.instances {
			n.end()
		}
		if t.Failed() {
			w.showLogs()
		}
		_ = os.RemoveAll(dir)
	})
	managers := map[string]int{}
	for i := range n {
		name := naming.Instance(cluster, i)
		p := freePorts(t)
		managers[name] = p.Manager
		w.instances[name] = w.newNode(name, p, managers)
	}
	return w
}

func freePorts(t *testing.T) ports {
	t.Helper()
	free := func() int { return mysqld.FreePort(t) }
	return ports{Manager: free(), Probes: free(), Metrics: free(), MySQL: free(), Admin: free(), Binlog: free()}
}

func (w *world) newNode(name string, p ports, managers map[string]int) *node {
	root := filepath.Join(w.dir, name)
	n := &node{w: w, name: name, log: filepath.Join(w.dir, name+".log"), setup: setup{
		Namespace: namespace, Cluster: cluster, Instance: name, Ports: p, Managers: managers, BootID: "boot-1",
		Timeouts: instance.Timeouts{Isolation: waitTimeout, Hang: waitTimeout, Login: waitTimeout},
		Paths: layout.Paths{
			Data: root + "/data", Run: root + "/run", Tmp: root + "/tmp", Config: root + "/config", Internal: root + "/internal",
			App: root + "/app", TLS: root + "/tls", Mysqld: filepath.Join(w.bin, "mysqld"),
		},
	}}
	if os.Geteuid() == 0 {
		n.setup.Options = []string{"--user=root"}
	}
	paths := n.setup.Paths
	for _, dir := range []string{paths.Data, paths.Run, paths.Tmp, paths.Config, paths.Internal, paths.App, paths.TLS} {
		w.must(os.MkdirAll(dir, 0o750))
	}
	settings, err := json.Marshal(mycnf.Settings{})
	w.must(err)
	w.must(os.WriteFile(paths.Settings(), settings, 0o600))
	n.writeSecrets()
	n.writeCertificate()
	return n
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (n *node) writeSecrets() {
	for key, value := range n.w.secrets {
		dir := n.setup.Paths.Internal
		if key == naming.KeyAppUsername || key == naming.KeyAppPassword {
			dir = n.setup.Paths.App
		}
		n.w.must(os.WriteFile(filepath.Join(dir, key), []byte(value), 0o600))
	}
}

func (n *node) writeCertificate() {
	pair, err := n.w.ca.Issue(pki.InstanceRequest(namespace, cluster, n.name), time.Now())
	n.w.must(err)
	pair.CertPEM = n.w.withAddress(pair)
	dir := n.setup.Paths.TLS
	n.w.must(os.WriteFile(filepath.Join(dir, naming.KeyCACert), n.w.ca.CertPEM(), 0o600))
	n.w.must(os.WriteFile(filepath.Join(dir, naming.CertKey(n.name)), pair.CertPEM, 0o600))
	n.w.must(os.WriteFile(filepath.Join(dir, naming.PrivateKey(n.name)), pair.KeyPEM, 0o600))
}

// withAddress re-signs the certificate with the loopback address, at which test instances reach each other.
func (w *world) withAddress(pair pki.Pair) []byte {
	cert, err := pki.ParseCertificate(pair.CertPEM)
	w.must(err)
	keyText, err := w.ca.KeyPEM()
	w.must(err)
	block, _ := pem.Decode(keyText)
	key, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	w.must(err)
	cert.IPAddresses = []net.IP{net.IPv4(127, 0, 0, 1)}
	der, err := x509.CreateCertificate(crand.Reader, cert, w.ca.Certificate(), cert.PublicKey, key)
	w.must(err)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

// start starts the manager's process and adds it to the pool.
func (n *node) start() {
	n.w.t.Helper()
	raw, err := json.Marshal(n.setup)
	n.w.must(err)
	file := filepath.Join(n.w.dir, n.name+".json")
	n.w.must(os.WriteFile(file, raw, 0o644))
	out, err := os.OpenFile(n.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	n.w.must(err)
	defer func() { _ = out.Close() }() // the child has its own
	self := n.binary()
	n.cmd = exec.CommandContext(context.WithoutCancel(n.w.t.Context()), self)
	// A pod has the default garbage collector. A GOGC that is meant for the compiler would take memory from mysqld.
	n.cmd.Env = append(os.Environ(), envSetup+"="+file, "GOGC=", "GOMEMLIMIT=")
	n.cmd.Stdout, n.cmd.Stderr = out, out
	// Kill the managers, and with them their servers, if the test process dies.
	n.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if n.uid != 0 {
		n.cmd.SysProcAttr.Credential = &syscall.Credential{Uid: n.uid, Gid: n.uid}
		n.cmd.SysProcAttr.Unshareflags, n.cmd.SysProcAttr.AmbientCaps = unix.CLONE_NEWNS, capabilities
	}
	exited := make(chan struct{})
	n.exited = exited
	n.w.must(n.cmd.Start())
	cmd := n.cmd
	go func() {
		_ = cmd.Wait()
		close(exited)
	}()
	n.w.pool.Forget(n.key()) // drop the previous process's snapshot
	n.watch()
}

// watch connects the operator to the instance.
func (n *node) watch() {
	n.w.pool.Ensure(n.key(), client.Endpoint{
		Address: local(n.setup.Ports.Manager), TLS: n.w.operatorTLS(n.name), Version: strconv.Itoa(n.cmd.Process.Pid),
		Failover: n.w.failover,
	})
}

// runAs makes the instance run sealed, as a UID without a passwd entry that owns its directories.
func (n *node) runAs(t *testing.T, uid int) {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Fatal("this test must run as root: it runs processes as other users")
	}
	n.uid, n.setup.Options, n.setup.Sealed = uint32(uid), nil, true
	w := n.w
	w.must(os.Chmod(w.dir, 0o755))
	root := filepath.Dir(n.setup.Paths.Data)
	w.must(filepath.WalkDir(root, func(path string, _ os.DirEntry, err error) error {
		return errors.Join(err, os.Lchown(path, uid, uid))
	}))
}

// binary returns a path of this test binary that the instance's user can execute.
func (n *node) binary() string {
	self, err := os.Executable()
	n.w.must(err)
	if n.uid == 0 {
		return self
	}
	content, err := os.ReadFile(self)
	n.w.must(err)
	path := filepath.Join(n.w.dir, n.name+".test")
	n.w.must(os.WriteFile(path, content, 0o755))
	return path
}

func (n *node) key() client.Key {
	return client.Key{Namespace: namespace, Cluster: cluster, Instance: n.name}
}

// kill sends SIGKILL to the manager. mysqld dies with it, as in a container.
func (n *node) kill() {
	n.w.t.Helper()
	n.w.must(n.cmd.Process.Kill())
	<-n.exited
}

// terminate sends SIGTERM to the manager.
func (n *node) terminate() {
	n.w.t.Helper()
	n.w.must(n.cmd.Process.Signal(syscall.SIGTERM))
}

// end kills the manager at the end of the test.
func (n *node) end() {
	if n.cmd == nil || n.cmd.Process == nil {
		return
	}
	if err := n.cmd.Process.Kill(); err != nil && !errors.Is(err, os.ErrProcessDone) {
		n.w.t.Errorf("kill manager: %v", err)
	}
	<-n.exited
}

// mysqldPID returns the process id of the running server.
func (n *node) mysqldPID() int {
	n.w.t.Helper()
	raw, err := os.ReadFile(n.setup.Paths.PIDFile())
	n.w.must(err)
	pid, err := strconv.Atoi(strings.TrimSpace(string(raw)))
	n.w.must(err)
	return pid
}

// killMysqld sends SIGKILL to mysqld only.
func (n *node) killMysqld() {
	n.w.t.Helper()
	n.w.must(syscall.Kill(n.mysqldPID(), syscall.SIGKILL))
}

// killChildren sends SIGKILL to the manager's child processes, if any. Unlike killMysqld, it also finds a mysqld that
// has not written its PID file yet.
func (n *node) killChildren() {
	n.w.t.Helper()
	lists, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", n.cmd.Process.Pid))
	n.w.must(err)
	if len(lists) == 0 {
		n.w.t.Fatal("the manager has exited, or the kernel lacks CONFIG_PROC_CHILDREN")
	}
	for _, list := range lists {
		raw, _ := os.ReadFile(list) // the thread may have exited
		for field := range strings.FieldsSeq(string(raw)) {
			pid, err := strconv.Atoi(field)
			n.w.must(err)
			_ = syscall.Kill(pid, syscall.SIGKILL) // it may have exited
		}
	}
}

func (w *world) operatorTLS(name string) *tls.Config {
	pair, err := w.ca.Issue(pki.ClientRequest(namespace, cluster, naming.IdentityOperator), time.Now())
	w.must(err)
	var store pki.Store
	w.must(store.Set(pair, w.ca.CertPEM()))
	return pki.ClientTLS(&store, pki.AcceptOnly(pki.Identity{
		Namespace: namespace, Cluster: cluster, Role: naming.IdentityInstance, Instance: name,
	}), time.Now)
}

// showLogs prints the end of each manager's log, and the report of a crash of mysqld.
func (w *world) showLogs() {
	const lines, crashBytes = 15, 8 << 10
	for name, n := range w.instances {
		raw, err := os.ReadFile(n.log)
		if err != nil {
			continue
		}
		if _, report, crashed := strings.Cut(string(raw), "mysqld got signal"); crashed {
			fmt.Fprintf(os.Stderr, "==== %s: mysqld got signal%.*s\n", name, crashBytes, report)
		}
		all := slices.DeleteFunc(strings.Split(strings.TrimSpace(string(raw)), "\n"), func(line string) bool {
			return strings.Contains(line, "Failed to ping mysqld") || strings.Contains(line, `"logger":"mysqld"`)
		})
		fmt.Fprintf(os.Stderr, "==== %s\n%s\n", name, strings.Join(all[max(0, len(all)-lines):], "\n"))
	}
}
