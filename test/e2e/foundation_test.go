// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// One manifest creates a replicated cluster in which both replicas acknowledge every commit and clients must use TLS.
func TestCoreThreeInstances(t *testing.T) {
	c := create(t, namespace(t), "three_instances")
	now := ready(t, c, 4*time.Minute)
	a := application(t, c)

	t.Run("instances are on separate nodes while there are enough", func(t *testing.T) { separateNodes(t, now) })
	t.Run("a row written through -rw is read through -ro", func(t *testing.T) {
		a.write(t, "CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(20)); INSERT INTO t VALUES (1, 'hello')")
		a.seesHello(t, "SELECT v FROM t WHERE id = 1")
	})
	t.Run("the application may create functions and triggers", func(t *testing.T) {
		a.write(t, "CREATE FUNCTION twice(n INT) RETURNS INT RETURN 2 * n; CREATE TRIGGER shout BEFORE UPDATE ON t FOR EACH ROW SET NEW.v = UPPER(NEW.v)")
	})
	t.Run("every commit is acknowledged by both replicas", func(t *testing.T) { acknowledgedByBoth(t, now, a) })
	t.Run("all GTID sets are equal after the writes", func(t *testing.T) { equalSets(t, now) })
	t.Run("no network account may connect without TLS", func(t *testing.T) { tlsIsRequired(t, now, a) })
	t.Run("other pods reach MySQL but not the managers", func(t *testing.T) { networkPolicyHolds(t, now, a) })
	t.Run("replicas accept no writes", func(t *testing.T) {
		_, err := a.sql(t.Context(), naming.ServiceRO(c.Name), "INSERT INTO t VALUES (99, 'no')")
		if err == nil || !strings.Contains(err.Error(), "ERROR 1290") {
			t.Errorf("a write to a replica = %v, want that it is read-only", err)
		}
	})
	install(t, c).shows(t, []string{"Every replica has the primary's"}, "verify") // no pass is left to change the status
	becomes(t, c, time.Minute, replicasEqual)
	expectNoWarnings(t, c)
	t.Run("a reconcile of a steady cluster writes nothing, and an operator restart restarts nothing", func(t *testing.T) {
		operatorRestartChangesNothing(t, now)
	})
	t.Run("commits are delayed while the replicas are slow", func(t *testing.T) { slowReplicasDelayCommits(t, now, a) })
	t.Run("a replica with another row is found and repaired", func(t *testing.T) { differenceIsRepaired(t, read(t, c)) })
	t.Run("a killed mysqld of a replica restarts automatically", func(t *testing.T) { replicaKilled(t, now, a) })
	t.Run("a killed primary is replaced, and no acknowledged write is lost", func(t *testing.T) { primaryKilled(t, now, a) })
	t.Run("a replica that lost pod and volume is cloned again", func(t *testing.T) { replicaWiped(t, now, a) })
	t.Run("a cluster recreated over retained PVCs has the data", func(t *testing.T) { recreatedOverRetainedVolumes(t, now, a) })
	t.Run("a router keeps its sessions in a switchover", func(t *testing.T) { addedRouterMovesSessions(t, read(t, c), a) })
}

func separateNodes(t *testing.T, c *mysqlv1.MySQLCluster) {
	nodes := &corev1.NodeList{}
	must(t, env.List(t.Context(), nodes))
	list, err := pods(t.Context(), c)
	must(t, err)
	used := map[string]string{}
	for name, p := range list {
		if other, taken := used[p.Spec.NodeName]; taken && len(nodes.Items) >= len(list) {
			t.Errorf("%s and %s both run on %s", name, other, p.Spec.NodeName)
		}
		used[p.Spec.NodeName] = name
	}
}

func acknowledgedByBoth(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	status := func() string {
		return mustLocal(t, c.Namespace, c.Status.Primary, `SELECT CONCAT_WS(' ', @@rpl_semi_sync_source_enabled,
			@@rpl_semi_sync_source_wait_for_replica_count, @@rpl_semi_sync_source_wait_point, @@rpl_semi_sync_source_timeout)`)
	}
	if got, want := status(), "1 2 AFTER_SYNC 18446744073709551615"; got != want {
		t.Errorf("semi-sync settings = %q, want %q", got, want)
	}
	count := func() string {
		return mustLocal(t, c.Namespace, c.Status.Primary, `SELECT GROUP_CONCAT(VARIABLE_VALUE ORDER BY VARIABLE_NAME) FROM performance_schema.global_status
			WHERE VARIABLE_NAME IN ('Rpl_semi_sync_source_no_tx', 'Rpl_semi_sync_source_status', 'Rpl_semi_sync_source_clients')`)
	}
	a.write(t, "INSERT INTO t SELECT 100 + n, 'x' FROM (WITH RECURSIVE s(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < 50) SELECT n FROM s) q")
	if got, want := count(), "2,0,ON"; got != want {
		t.Errorf("clients,not acknowledged,status = %q, want %q", got, want)
	}
}

// contentQuery prints an instance's GTID set and a checksum of each table, because equal GTID sets do not prove equal
// rows.
const contentQuery = `SELECT @@global.gtid_executed; SET SESSION group_concat_max_len = 1000000;
	SELECT COALESCE(CONCAT('CHECKSUM TABLE ', GROUP_CONCAT(CONCAT(CHAR(96), TABLE_SCHEMA, CHAR(96), '.', CHAR(96), TABLE_NAME, CHAR(96)) ORDER BY 1)), 'DO 0') INTO @checksums
		FROM information_schema.TABLES WHERE TABLE_TYPE = 'BASE TABLE' AND TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema');
	PREPARE checksums FROM @checksums; EXECUTE checksums`

// equalSets waits until all instances have the same GTID set and the same table checksums.
func equalSets(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	eventually(t, 4*time.Minute, func() error {
		var first gtid.Set
		var firstSums string
		for i := range int(*c.Spec.Replicas) {
			text, err := env.SQL(t.Context(), c.Namespace, naming.Instance(c.Name, i), contentQuery)
			if err != nil {
				return err
			}
			executed, sums, _ := strings.Cut(text, "\n")
			set, err := gtid.Parse(strings.ReplaceAll(executed, `\n`, ""))
			if err != nil {
				return err
			}
			if i == 0 {
				first, firstSums = set, sums
			}
			if !set.Equal(first) || set.IsEmpty() || sums != firstSums {
				return fmt.Errorf("instance %d has executed %q and holds %q, instance 0 %q and %q", i, set, sums, first, firstSums)
			}
		}
		return nil
	})
}

func tlsIsRequired(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	_, err := a.mysql(t.Context(), naming.ServiceRW(c.Name), "--ssl-mode=DISABLED", "SELECT 1")
	// Rejected by the account or by the server.
	if err == nil || !strings.Contains(err.Error(), "ERROR 1045") && !strings.Contains(err.Error(), "ERROR 3159") {
		t.Errorf("a connection without TLS = %v, want that the server refuses it", err)
	}
	if out := mustLocal(t, c.Namespace, c.Status.Primary, "SELECT @@require_secure_transport"); out != "1" {
		t.Errorf("require_secure_transport = %s", out)
	}
	out := mustLocal(t, c.Namespace, c.Status.Primary, `SELECT COUNT(*) FROM mysql.user WHERE host NOT IN ('localhost') AND ssl_type = ''`)
	if out != "0" {
		t.Errorf("%s network accounts do not require TLS", out)
	}
}

// networkPolicyHolds connects to the primary's ports from a pod outside the cluster and from one inside it. The
// Kubernetes cluster under test must enforce NetworkPolicies.
func networkPolicyHolds(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	list, err := pods(t.Context(), c)
	must(t, err)
	primary, replica := list[c.Status.Primary], aReplica(c)
	connect := func(pod, container string, port int) error {
		_, err := execute(t.Context(), c.Namespace, pod, container, "timeout", "3", "bash", "-c", "exec 3<>\"/dev/tcp/$0/$1\"",
			primary.Status.PodIP, fmt.Sprint(port))
		return err
	}
	if err := connect(a.Pod, "client", naming.PortMySQL); err != nil {
		t.Errorf("an application does not reach MySQL: %v", err)
	}
	if err := connect(replica, naming.ContainerMySQL, naming.PortManager); err != nil {
		t.Errorf("an instance does not reach another's manager: %v", err)
	}
	if err := connect(a.Pod, "client", naming.PortManager); err == nil {
		t.Error("an application reaches a manager")
	}
}

// restarts returns a string that changes when any pod, container or mysqld of the cluster restarts.
func restarts(ctx context.Context, c *mysqlv1.MySQLCluster) (string, error) {
	list, err := pods(ctx, c)
	if err != nil {
		return "", err
	}
	var out []string
	for _, p := range list {
		one, err := processIdentity(ctx, p)
		if err != nil {
			return "", err
		}
		out = append(out, one)
	}
	slices.Sort(out)
	return strings.Join(out, "\n"), nil
}

// processIdentity returns a string that changes when an instance's pod, container or mysqld restarts.
func processIdentity(ctx context.Context, p corev1.Pod) (string, error) {
	server, err := env.SQL(ctx, p.Namespace, p.Name, "SELECT @@server_uuid")
	if err != nil {
		return "", err
	}
	pid, err := processOf(ctx, p.Namespace, p.Name)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%s %s %v %s %s", p.Name, p.UID, p.Status.ContainerStatuses[0].RestartCount, pid, server), nil
}

// processOf returns the PID of an instance's mysqld in its container, or "" if it is not running.
func processOf(ctx context.Context, ns, instance string) (string, error) {
	return execute(ctx, ns, instance, naming.ContainerMySQL, "sh", "-c",
		"for p in /proc/[0-9]*; do [ \"$(cat $p/comm 2>/dev/null)\" = mysqld ] && echo ${p#/proc/}; done; true")
}

func operatorRestartChangesNothing(t *testing.T, c *mysqlv1.MySQLCluster) {
	before, err := restarts(t.Context(), c)
	must(t, err)
	version := func() string {
		now, err := env.Read(t.Context(), c)
		must(t, err)
		return now.ResourceVersion
	}
	steady := version()
	old := leader(t)
	restartOperator(t)
	eventually(t, time.Minute, func() error {
		if now := leader(t); now == "" || now == old {
			return fmt.Errorf("the leader is %q, before the restart it was %q", now, old)
		}
		return nil
	})
	// After the new leader has recreated the object once, its first reconcile is at least under way. After the second
	// time, it has finished.
	for range 2 {
		pdbComesBack(t, c)
	}
	after, err := restarts(t.Context(), c)
	must(t, err)
	if before != after {
		t.Errorf("the operator's restart changed\n%s\nto\n%s", before, after)
	}
	if now := version(); now != steady {
		t.Errorf("the operator's restart wrote to the MySQLCluster: resourceVersion %s became %s", steady, now)
	}
}

// leader returns the holder of the operator's Lease, or "" if there is none.
func leader(t *testing.T) string {
	t.Helper()
	holder, err := env.Leader(t.Context())
	must(t, err)
	return holder
}

// pdbComesBack deletes a cluster's PodDisruptionBudget, which nothing else depends on, and waits until it is recreated.
func pdbComesBack(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	key := client.ObjectKey{Namespace: c.Namespace, Name: naming.PDB(c.Name)}
	pdb := &policyv1.PodDisruptionBudget{}
	must(t, env.Get(t.Context(), key, pdb))
	old := pdb.UID
	must(t, env.Delete(t.Context(), pdb))
	eventually(t, time.Minute, func() error {
		now := &policyv1.PodDisruptionBudget{}
		err := env.Get(t.Context(), key, now)
		if err == nil && now.UID == old {
			err = errors.New("the old PodDisruptionBudget is still there")
		}
		return err
	})
}

// restartOperator deletes the operator's pods and waits until new ones are Ready.
func restartOperator(t *testing.T) {
	t.Helper()
	d, err := operator(t.Context())
	must(t, err)
	old := &corev1.PodList{}
	selector := client.MatchingLabels(d.Spec.Selector.MatchLabels)
	must(t, env.List(t.Context(), old, client.InNamespace(d.Namespace), selector))
	for _, p := range old.Items {
		must(t, client.IgnoreNotFound(env.Delete(t.Context(), &p)))
	}
	eventually(t, 2*time.Minute, func() error {
		list := &corev1.PodList{}
		if err := env.List(t.Context(), list, client.InNamespace(d.Namespace), selector); err != nil {
			return err
		}
		n := 0
		for _, p := range list.Items {
			again := slices.ContainsFunc(old.Items, func(o corev1.Pod) bool { return o.UID == p.UID })
			if !again && isReady(&p) {
				n++
			}
		}
		if n < int(*d.Spec.Replicas) {
			return fmt.Errorf("%d of %d operator pods are Ready", n, *d.Spec.Replicas)
		}
		return nil
	})
}

func isReady(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// killMysqld kills the mysqld of an instance, not its manager.
func killMysqld(t *testing.T, ns, pod string) {
	t.Helper()
	must(t, env.SignalMysqld(t.Context(), framework.Container{Namespace: ns, Pod: pod, Name: naming.ContainerMySQL}, "KILL"))
}

// aReplica returns the highest-numbered instance that is not the primary.
func aReplica(c *mysqlv1.MySQLCluster) string {
	all := replicas(c)
	return all[len(all)-1]
}

// replicas returns all instances but the primary.
func replicas(c *mysqlv1.MySQLCluster) []string {
	var names []string
	for i := range int(*c.Spec.Replicas) {
		if name := naming.Instance(c.Name, i); name != c.Status.HA.Primary {
			names = append(names, name)
		}
	}
	return names
}

func replicaKilled(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	longest := a.writesGoOn(t, 1_000_000, func() {
		killMysqld(t, c.Namespace, aReplica(c))
		lossNoticed(t, c)
		ready(t, c, 2*time.Minute)
	})
	t.Logf("the longest commit took %s", longest)
	if longest > 8*time.Second {
		t.Error("losing a replica delayed a commit for longer than a failover may take")
	}
	equalSets(t, c)
}

// lossNoticed waits until status.ha has a new revision. The in-sync set may already be complete again.
func lossNoticed(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		now, err := env.Read(t.Context(), c)
		if err == nil && now.Status.HA.Revision == c.Status.HA.Revision {
			err = errors.New("the loss was not noticed")
		}
		return err
	})
}

func replicaWiped(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	before, err := env.Read(t.Context(), c)
	must(t, err)
	name := aReplica(c)
	must(t, env.Wipe(t.Context(), c.Namespace, name))
	var now *mysqlv1.MySQLCluster
	eventually(t, 3*time.Minute, func() (err error) {
		now = ready(t, c, 3*time.Minute)
		if framework.Incarnation(now, name) == framework.Incarnation(before, name) {
			return errors.New("the old incarnation is still in the set")
		}
		return nil
	})
	equalSets(t, now)
	a.seesHello(t, "SELECT v FROM t WHERE id = 1")
}

// recreatedOverRetainedVolumes deletes the MySQLCluster (deletionPolicy Retain) and the PVC of instance 0, and creates
// a cluster with the same name.
func recreatedOverRetainedVolumes(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	rows := a.write(t, "SELECT COUNT(*) FROM t")
	must(t, env.Delete(t.Context(), &corev1.Pod{Namespace: a.Namespace, Name: a.Pod}))
	deleteCluster(t, c)
	kept := &corev1.PersistentVolumeClaimList{}
	must(t, env.List(t.Context(), kept, client.InNamespace(c.Namespace)))
	if len(kept.Items) != int(*c.Spec.Replicas) {
		t.Fatalf("%d PVCs were retained, want %d", len(kept.Items), *c.Spec.Replicas)
	}
	pvc := &corev1.PersistentVolumeClaim{Namespace: c.Namespace, Name: naming.PVC(naming.Instance(c.Name, 0))}
	must(t, env.Delete(t.Context(), pvc))
	eventually(t, time.Minute, func() error {
		if err := env.Get(t.Context(), client.ObjectKeyFromObject(pvc), pvc); apierrors.IsNotFound(err) {
			return nil
		}
		return errors.New("the PVC is still there")
	})
	again := create(t, c.Namespace, "three_instances")
	now := ready(t, again, 4*time.Minute)
	if now.Status.HA.Epoch < 2 || now.Status.HA.ClusterUID != c.Status.HA.ClusterUID {
		t.Errorf("ha = %+v; want the cluster %s at a higher epoch", now.Status.HA, c.Status.HA.ClusterUID)
	}
	// The new MySQLCluster has a new CA, so the application needs the current Secret.
	a = application(t, again)
	if got := a.write(t, "SELECT COUNT(*) FROM t"); got != rows {
		t.Errorf("%s rows, want %s", got, rows)
	}
	equalSets(t, now)
}

// deleteCluster deletes the MySQLCluster and waits until it and its pods are gone.
func deleteCluster(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	must(t, env.Delete(t.Context(), c))
	eventually(t, 2*time.Minute, func() error {
		if _, err := env.Read(t.Context(), c); !apierrors.IsNotFound(err) {
			return errors.New("the MySQLCluster is still there")
		}
		left, err := pods(t.Context(), c)
		if err == nil && len(left) > 0 {
			err = fmt.Errorf("%d pods are still there", len(left))
		}
		return err
	})
}
