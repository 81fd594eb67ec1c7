// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

const importTimeout = 8 * time.Minute

// The values of naming.LabelTask on the pods of an import.
const (
	taskCheck = "import-check"
	taskCopy  = "import-copy"
	taskFeed  = "feed"
)

// liveImport is a source and the cluster that imports it.
type liveImport struct {
	c      *mysqlv1.MySQLCluster
	source *legacy.Server
	// mayBeRefused keeps await from failing at the reason SourceRefused.
	mayBeRefused bool
	// logs has the log of each pod of the import by name, because the operator deletes finished Jobs.
	logs sync.Map
}

// newImport prepares a namespace and a manifest. It does not create the cluster.
func newImport(t *testing.T, source *legacy.Server, name, version string) *liveImport {
	t.Helper()
	c := manifest(t, namespace(t), name)
	c.Spec.Version = version
	c.Spec.Bootstrap = &mysqlv1.BootstrapSpec{Recovery: &mysqlv1.RecoverySpec{Import: true}}
	c.Spec.Import = &mysqlv1.ImportSpec{Source: mysqlv1.ImportSource{
		Host: source.Host, Port: int32(source.Port), SecretRef: mysqlv1.ObjectReference{Name: "legacy"},
	}}
	if strings.HasPrefix(source.Value(t, "SELECT @@version"), "5.") { // not every build of 5.7 generates a certificate
		c.Spec.Import.Source.TLS = &mysqlv1.ExternalTLS{Mode: mysqlv1.TLSPreferred}
	}
	for secret, data := range map[string]map[string]string{
		"legacy": {naming.KeySourceUsername: legacy.User, naming.KeySourcePassword: legacy.Password},
		shopUser: {"username": shopUser, "password": shopPassword, "database": "shop", "port": "3306"},
	} {
		must(t, env.Create(t.Context(), &corev1.Secret{Namespace: c.Namespace, Name: secret, StringData: data}))
	}
	if isStrict() {
		policy := &networkingv1.NetworkPolicy{Namespace: c.Namespace, Name: "mysql-to-outside"}
		mergePatch(t, policy, fmt.Sprintf(`{"spec":{"egress":[{"ports":[{"port":%d}]}]}}`, source.Port))
	}
	return &liveImport{c: c, source: source}
}

// begin creates the cluster, logs the changes of Imported, and collects the logs of the import's pods.
func (m *liveImport) begin(t *testing.T) {
	t.Helper()
	must(t, env.Create(t.Context(), m.c))
	t.Cleanup(func() {
		if t.Failed() {
			for name, log := range m.logs.Range {
				t.Logf("log of %s:\n%s", name, log)
			}
		}
	})
	last, start := "", time.Now()
	everySecond(t, func(ctx context.Context) {
		if now, err := env.Read(ctx, m.c); err == nil && describeImport(now) != last {
			last = describeImport(now)
			t.Logf("%4.0f s: %s", time.Since(start).Seconds(), last)
			expectNoSourcePassword(t, "the status", last)
		}
		list := &corev1.PodList{}
		_ = env.List(ctx, list, client.InNamespace(m.c.Namespace), client.HasLabels{naming.LabelTask}) // repeated
		for _, pod := range list.Items {
			m.collectLog(ctx, &pod)
		}
	})
}

// collectLog follows the log of a pod's container, once for each start.
func (m *liveImport) collectLog(ctx context.Context, pod *corev1.Pod) {
	for _, c := range pod.Status.ContainerStatuses {
		key := fmt.Sprintf("%s/%s/%d", pod.Name, c.Name, c.RestartCount)
		if _, known := m.logs.Load(key); known || c.State.Waiting != nil {
			continue
		}
		stream, err := env.Core.CoreV1().Pods(pod.Namespace).GetLogs(pod.Name, &corev1.PodLogOptions{Container: c.Name, Follow: true}).Stream(ctx)
		if err != nil {
			continue // the next call tries again
		}
		m.logs.Store(key, "")
		go func() {
			defer func() { _ = stream.Close() }()
			var log strings.Builder
			for chunk := make([]byte, 4096); err == nil; {
				var n int
				n, err = stream.Read(chunk)
				log.Write(chunk[:n])
				m.logs.Store(key, log.String())
			}
		}()
	}
}

func importedCondition(c *mysqlv1.MySQLCluster) metav1.Condition {
	if found := meta.FindStatusCondition(c.Status.Conditions, string(mysqlv1.ConditionImported)); found != nil {
		return *found
	}
	return metav1.Condition{}
}

func importIs(c *mysqlv1.MySQLCluster, reason mysqlv1.Reason) bool {
	return importedCondition(c).Reason == string(reason)
}

func describeImport(c *mysqlv1.MySQLCluster) string {
	if c.Status.Import == nil {
		return "no status.import"
	}
	got := importedCondition(c)
	return fmt.Sprintf("step %s, Imported %s, %s: %s %q", c.Status.Import.Step, got.Status, got.Reason, got.Message, c.Status.Import.Blockers)
}

// await waits until the cluster has status.import and has reached a state.
func (m *liveImport) await(t *testing.T, what string, reached func(*mysqlv1.MySQLCluster) bool) (now *mysqlv1.MySQLCluster) {
	t.Helper()
	eventually(t, importTimeout, func() (err error) {
		if now, err = env.Read(t.Context(), m.c); err != nil || now.Status.Import != nil && reached(now) {
			return err
		}
		err = fmt.Errorf("want %s, got %s", what, describeImport(now))
		if importIs(now, mysqlv1.ReasonSourceRefused) && !m.mayBeRefused {
			t.Fatal(err)
		}
		return err
	})
	return now
}

// reaches waits for a reason of Imported.
func (m *liveImport) reaches(t *testing.T, reason mysqlv1.Reason) *mysqlv1.MySQLCluster {
	t.Helper()
	return m.await(t, string(reason), func(c *mysqlv1.MySQLCluster) bool {
		if reason == mysqlv1.ReasonImportCompleted && (importIs(c, mysqlv1.ReasonCutoverAborted) || importIs(c, mysqlv1.ReasonSourceWritten)) {
			t.Fatal(describeImport(c))
		}
		return importIs(c, reason)
	})
}

func (m *liveImport) awaitLocking(t *testing.T) {
	t.Helper()
	m.await(t, "the stage Locking", func(c *mysqlv1.MySQLCluster) bool {
		return c.Status.Import.Progress != nil && c.Status.Import.Progress.Stage == "Locking"
	})
}

// setPhase retries, because the webhook is unavailable after the operator was killed.
func (m *liveImport) setPhase(t *testing.T, phase mysqlv1.ImportPhase) {
	t.Helper()
	patch := client.RawPatch(client.Merge.Type(), fmt.Appendf(nil, `{"spec":{"import":{"phase":%q}}}`, phase))
	eventually(t, 2*time.Minute, func() error { return env.Patch(t.Context(), m.c.DeepCopy(), patch) })
}

// load starts clients that write to the source or to -rw, whichever accepts writes. They run no DDL, which would
// restart the copy.
func (m *liveImport) load(t *testing.T) *framework.Load {
	t.Helper()
	pod, err := env.Run(t.Context(), env.Application(m.c.Namespace, "shop", shopUser))
	must(t, err)
	return app{Container: pod, cluster: m.c.Name}.load(t, "-rows-only", "-writers", "2", "-pause", "50ms",
		"-source", net.JoinHostPort(m.source.Host, strconv.Itoa(m.source.Port)))
}

// underLoad runs an import up to its cutover in during. It then checks the ledger and the shop on the cluster.
func (m *liveImport) underLoad(t *testing.T, during func(*framework.Load)) {
	t.Helper()
	got := verifyLoad(t, m.load(t), func(load *framework.Load) {
		during(load)
		m.reaches(t, mysqlv1.ReasonImportCompleted)
		awaitValue(t, m.source.DB, "SELECT @@read_only", "1")
	})
	if len(got.Tenures) < 2 || got.Tenures[0].Server != m.source.Value(t, "SELECT CRC32(@@server_uuid)") {
		t.Fatalf("the writes did not move from the source to the cluster: %+v", got.Tenures)
	}
	t.Logf("write gap of the cutover: %s; longest of the import: %d ms", got.Tenures[1].First.Sub(got.Tenures[0].Last), got.GapMilliseconds)
	ready(t, m.c, importTimeout)
	expectShopWorks(t, m.source, net.JoinHostPort(m.writeHost(t), "3306"))
}

// follows checks a cluster that is ready for its cutover, and then runs shopChanges.
func (m *liveImport) follows(t *testing.T, method mysqlv1.ImportMethod) {
	t.Helper()
	if got := m.reaches(t, mysqlv1.ReasonReadyForCutover).Status.Import; got.Method != method || got.Verification.CompletionTime == nil {
		t.Errorf("the method is %s and the verification %+v, want %s and a complete one", got.Method, got.Verification, method)
	}
	m.source.Exec(t, shopChanges)
	m.catchesUp(t)
	expectNoWriteEndpoints(t, m.c)
}

// catchesUp waits until every instance has a new write of the source, and the status has recovered.
func (m *liveImport) catchesUp(t *testing.T) {
	t.Helper()
	const marker = "SELECT n FROM shop.counters WHERE name = 'marker'"
	m.source.Exec(t, "UPDATE shop.counters SET n = n + 1 WHERE name = 'marker'")
	want := m.source.Value(t, marker)
	for i := range int(*m.c.Spec.Replicas) {
		m.await(t, fmt.Sprintf("a Ready cluster with the marker %s on instance %d", want, i), func(c *mysqlv1.MySQLCluster) bool {
			if framework.Is(c, mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonFollowing) != nil ||
				len(c.Status.HA.InSync) != int(*c.Spec.Replicas) {
				return false
			}
			got, err := env.SQL(t.Context(), c.Namespace, naming.Instance(c.Name, i), marker)
			return err == nil && got == want
		})
	}
	m.reaches(t, mysqlv1.ReasonReadyForCutover)
}

func expectNoWriteEndpoints(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	list := &discoveryv1.EndpointSliceList{}
	must(t, env.List(t.Context(), list, client.InNamespace(c.Namespace), client.MatchingLabels{discoveryv1.LabelServiceName: naming.ServiceRW(c.Name)}))
	for _, slice := range list.Items {
		if len(slice.Endpoints) > 0 {
			t.Errorf("%s has endpoints before the cutover: %v", slice.Name, slice.Endpoints)
		}
	}
}

// writeHost returns the IP address of -rw.
func (m *liveImport) writeHost(t *testing.T) string {
	t.Helper()
	return serviceIP(t, m.c.Namespace, naming.ServiceRW(m.c.Name))
}

// passwordPrefix is the part of the source's password that no quoting changes.
var passwordPrefix, _, _ = strings.Cut(legacy.Password, "'")

func expectNoSourcePassword(t *testing.T, where, text string) {
	t.Helper()
	if strings.Contains(text, passwordPrefix) {
		t.Errorf("the source's password is in %s", where)
	}
}

// keepsPasswordSecret searches the objects, the logs and the volumes.
func (m *liveImport) keepsPasswordSecret(t *testing.T) {
	t.Helper()
	for _, list := range []client.ObjectList{&mysqlv1.MySQLClusterList{}, &corev1.EventList{}, &corev1.ConfigMapList{}, &corev1.PodList{}} {
		must(t, env.List(t.Context(), list, client.InNamespace(m.c.Namespace)))
		text, err := json.Marshal(list)
		must(t, err)
		expectNoSourcePassword(t, fmt.Sprintf("%T", list), string(text))
	}
	for name, log := range m.logs.Range {
		expectNoSourcePassword(t, fmt.Sprint("the log of ", name), fmt.Sprint(log))
	}
	operators, instances := &corev1.PodList{}, &corev1.PodList{}
	must(t, env.List(t.Context(), operators, client.InNamespace(naming.OperatorNamespace)))
	must(t, env.List(t.Context(), instances, client.InNamespace(m.c.Namespace), client.MatchingLabels{naming.LabelCluster: m.c.Name}))
	for _, pod := range slices.Concat(operators.Items, instances.Items) {
		for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
			log, err := env.Core.CoreV1().Pods(pod.Namespace).GetLogs(pod.Name, &corev1.PodLogOptions{Container: c.Name}).DoRaw(t.Context())
			must(t, err)
			expectNoSourcePassword(t, "the log of "+pod.Name, string(log))
		}
	}
	for _, pod := range instances.Items {
		var files string
		eventually(t, time.Minute, func() (err error) { // grep fails if mysqld removes a file meanwhile
			files, err = execute(t.Context(), pod.Namespace, pod.Name, naming.ContainerMySQL,
				"sh", "-c", `grep -rlF "$0" "$1"; [ $? -le 1 ]`, passwordPrefix, naming.PathData)
			return err
		})
		if files != "" {
			t.Errorf("the source's password is on the volume of %s: %s", pod.Name, files)
		}
	}
}

// expectNoPasswordInBackups searches the decompressed objects. Finding a known row shows that the search can succeed.
func expectNoPasswordInBackups(t *testing.T, s3 *framework.S3) {
	t.Helper()
	decoder, err := zstd.NewReader(nil)
	must(t, err)
	defer decoder.Close()
	var objects string
	eventually(t, time.Minute, func() (err error) { // the archiver may remove an object meanwhile
		objects, err = env.Execute(t.Context(), s3.Shell, nil, "find", s3.Path(bucket, "clusters"), "-type", "f",
			"-printf", `\n%p `, "-exec", "base64", "-w0", "{}", ";")
		return err
	})
	hasRow := false
	for line := range strings.Lines(objects) {
		name, encoded, _ := strings.Cut(line, " ")
		content, err := base64.StdEncoding.DecodeString(encoded)
		must(t, err)
		if strings.HasSuffix(name, ".zst") {
			content, err = decoder.DecodeAll(content, nil)
			must(t, err)
		}
		expectNoSourcePassword(t, name, string(content))
		hasRow = hasRow || bytes.Contains(content, []byte("the first order"))
	}
	if !hasRow {
		t.Error("no object of the backups has the imported rows")
	}
}
