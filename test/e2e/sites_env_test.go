// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

const (
	siteTimeout  = 6 * time.Minute
	sitePassword = "the-same-at-both-sites"
)

// testSite is one cluster of a pair.
type testSite struct {
	*framework.Kubernetes
	name  string
	c     *mysqlv1.MySQLCluster
	other *testSite
}

// sitePair is two sites, and the term of their last Git commit.
type sitePair struct {
	east, west *testSite
	term       int64
	relays     []*framework.Relay
}

// newSites prepares two manifests that are linked by stream. It creates no cluster.
func newSites(t *testing.T, file string) *sitePair {
	t.Helper()
	return pairOf(t, &testSite{Kubernetes: env, c: manifest(t, namespace(t), file)}, &testSite{Kubernetes: env, c: manifest(t, namespace(t), file)})
}

func pairOf(t *testing.T, east, west *testSite) *sitePair {
	t.Helper()
	east.name, east.other, west.name, west.other = "east", west, "west", east
	west.c.Spec.Bootstrap = &mysqlv1.BootstrapSpec{Recovery: &mysqlv1.RecoverySpec{Standby: true}}
	p := &sitePair{east: east, west: west, term: 1}
	for _, s := range p.both() {
		stream := &mysqlv1.SiteStream{Host: s.other.sourceHost(), SecretRef: mysqlv1.ObjectReference{Name: "link"}}
		s.c.Spec.Sites = &mysqlv1.SitesSpec{
			Group: "orders", Self: s.name, Primary: mysqlv1.SiteTerm{Site: "east", Term: 1}, Peers: []mysqlv1.SitePeer{{Name: s.other.name, Stream: stream}},
		}
		must(t, s.Create(t.Context(), &corev1.Secret{
			Namespace: s.c.Namespace, Name: "link",
			StringData: map[string]string{naming.KeyLink: strings.Repeat("0123", 8), naming.KeyAppPassword: sitePassword},
		}))
		s.logChanges(t)
	}
	return p
}

func (p *sitePair) both() []*testSite { return []*testSite{p.east, p.west} }

func (s *testSite) sourceHost() string {
	return naming.ServiceHost(s.c.Namespace, naming.ServiceSource(s.c.Name))
}

func (p *sitePair) withArchive(t *testing.T) *sitePair {
	t.Helper()
	s3 := startS3(t)
	for _, s := range p.both() {
		must(t, s3.WriteSecret(t.Context(), s.c.Namespace))
		s.c.Spec.Backup = &mysqlv1.BackupSpec{StoragePath: storagePath}
		s.c.Spec.Sites.Peers[0].Archive = &mysqlv1.SiteArchive{StoragePath: storagePath, SourceCluster: s.other.c.Namespace + "/" + s.other.c.Name}
	}
	return p
}

func (p *sitePair) withoutStream() *sitePair {
	p.east.c.Spec.Sites.Peers[0].Stream, p.west.c.Spec.Sites.Peers[0].Stream = nil, nil
	return p
}

// startEast creates an ordinary cluster with a table, and gives west its application's password.
func (p *sitePair) startEast(t *testing.T) {
	t.Helper()
	c := p.east.c.DeepCopy()
	if c.Spec.Sites = nil; c.Spec.Backup != nil {
		backedUp(t, c)
	} else {
		must(t, env.Create(t.Context(), c))
	}
	ready(t, c, siteTimeout)
	p.east.sql(t, "CREATE TABLE app.notes (note VARCHAR(64) PRIMARY KEY)")
	secret := &corev1.Secret{}
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: naming.SecretApp(c.Name)}, secret))
	must(t, p.west.Create(t.Context(), &corev1.Secret{
		Namespace: p.west.c.Namespace, Name: secret.Name, Labels: map[string]string{naming.LabelCluster: c.Name},
		Data: map[string][]byte{naming.KeyAppPassword: secret.Data[naming.KeyAppPassword]},
	}))
}

func (p *sitePair) addWest(t *testing.T) {
	t.Helper()
	changeSpec(t, p.east.c, func(s *mysqlv1.MySQLClusterSpec) { s.Sites = p.east.c.Spec.Sites })
	must(t, p.west.Create(t.Context(), p.west.c.DeepCopy()))
}

func (p *sitePair) start(t *testing.T) *sitePair {
	t.Helper()
	p.startEast(t)
	p.addWest(t)
	p.east.leads(t)
	return p
}

func describeSite(c *mysqlv1.MySQLCluster) string {
	s, got := ptr.Deref(c.Status.Sites, mysqlv1.SitesStatus{}), site.Condition(c.Status)
	return fmt.Sprintf("%s in term %d, %s: %s", s.Role, s.Primary.Term, got.Reason, got.Message)
}

func (s *testSite) logChanges(t *testing.T) {
	t.Helper()
	last, c := "", s.c.DeepCopy()
	everySecond(t, func(ctx context.Context) {
		if now, err := s.Read(ctx, c); err == nil && now.Status.Sites != nil && describeSite(now) != last {
			last = describeSite(now)
			t.Logf("%s %s: %s", time.Now().Format(time.TimeOnly), s.name, last)
		}
	})
}

func (s *testSite) await(t *testing.T, what string, reached func(*mysqlv1.MySQLCluster) bool) (now *mysqlv1.MySQLCluster) {
	t.Helper()
	eventually(t, siteTimeout, func() (err error) {
		if now, err = s.Read(t.Context(), s.c); err != nil || now.Status.Sites != nil && reached(now) {
			return err
		}
		return fmt.Errorf("site %s: want %s, got %s", s.name, what, describeSite(now))
	})
	return now
}

// reports waits for a reason of SitesReady, and a text in its message.
func (s *testSite) reports(t *testing.T, reason mysqlv1.Reason, text string) {
	t.Helper()
	s.await(t, string(reason)+" "+text, func(c *mysqlv1.MySQLCluster) bool {
		got := site.Condition(c.Status)
		return got.ObservedGeneration == c.Generation && got.Reason == string(reason) && strings.Contains(got.Message, text)
	})
}

func (s *testSite) opens(t *testing.T) {
	t.Helper()
	s.await(t, "a healthy cluster that accepts writes", func(c *mysqlv1.MySQLCluster) bool { return framework.Healthy(c) == nil })
}

// leads waits until the site accepts writes, and the other follows with all its instances.
func (s *testSite) leads(t *testing.T) {
	t.Helper()
	s.other.reports(t, mysqlv1.ReasonStandbySite, "")
	s.reports(t, mysqlv1.ReasonPrimarySite, "")
	s.opens(t)
	s.other.await(t, "a Ready standby", func(c *mysqlv1.MySQLCluster) bool {
		return framework.Is(c, mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonFollowing) == nil && len(c.Status.HA.InSync) == int(*c.Spec.Replicas)
	})
}

// patchf changes spec.sites. It retries, because the webhook is unavailable after the operator was killed.
func (s *testSite) patchf(t *testing.T, format string, args ...any) {
	t.Helper()
	patch := client.RawPatch(client.Merge.Type(), fmt.Appendf(nil, `{"spec":{"sites":{`+format+`}}}`, args...))
	eventually(t, 2*time.Minute, func() error { return s.Patch(t.Context(), s.c.DeepCopy(), patch) })
}

// commit names a site with the next term. Every second time, the other manifest is applied first.
func (p *sitePair) commit(t *testing.T, to *testSite) {
	t.Helper()
	order := []*testSite{to, to.other}
	if p.term++; p.term/2%2 == 0 {
		slices.Reverse(order)
	}
	order[0].patchf(t, `"primary":{"site":%q,"term":%d},"force":null,"rebuild":null`, to.name, p.term)
	order[0].reports(t, mysqlv1.ReasonSiteSwitchoverWaiting, "")
	order[1].patchf(t, `"primary":{"site":%q,"term":%d},"force":null,"rebuild":null`, to.name, p.term)
}

func (p *sitePair) switchTo(t *testing.T, to *testSite, load *framework.Load) {
	t.Helper()
	must(t, load.Mark(t.Context()))
	p.commit(t, to)
	to.leads(t)
	must(t, load.Flows(t.Context()))
}

func (s *testSite) query(ctx context.Context, statements string) (string, error) {
	c, err := s.Read(ctx, s.c)
	if err != nil {
		return "", err
	}
	return s.SQL(ctx, c.Namespace, c.Status.Primary, statements)
}

func (s *testSite) sql(t *testing.T, statements string) string {
	t.Helper()
	out, err := s.query(t.Context(), statements)
	must(t, err)
	return out
}

func (s *testSite) answers(t *testing.T, query, want string) {
	t.Helper()
	eventually(t, siteTimeout, func() error {
		got, err := s.query(t.Context(), query)
		if err == nil && got != want {
			err = fmt.Errorf("site %s: %s returns %q, want %q", s.name, query, got, want)
		}
		return err
	})
}

const allNotes = "SELECT GROUP_CONCAT(note ORDER BY note) FROM app.notes"

// passesOn writes a note, and waits until the other site has the same notes.
func (s *testSite) passesOn(t *testing.T, note string) {
	t.Helper()
	s.other.answers(t, allNotes, s.sql(t, "INSERT INTO app.notes VALUES ('"+note+"'); "+allNotes))
}

// relay returns a proxy on this machine for a Service of the site.
func (s *testSite) relay(t *testing.T, name string, port int) *framework.Relay {
	t.Helper()
	service := &corev1.Service{}
	eventually(t, siteTimeout, func() error {
		return s.Get(t.Context(), client.ObjectKey{Namespace: s.c.Namespace, Name: name}, service)
	})
	relay, err := framework.StartRelay(t.Context(), net.JoinHostPort(service.Spec.ClusterIP, strconv.Itoa(port)))
	must(t, err)
	return relay
}

// startThroughRelays is start for a pair whose streams can be delayed.
func (p *sitePair) startThroughRelays(t *testing.T, latency time.Duration) *sitePair {
	t.Helper()
	sourceHost(t) // the pods must reach this machine
	p.startEast(t)
	p.addWest(t)
	for _, s := range p.both() {
		relay, peers := s.other.relay(t, naming.ServiceSource(s.c.Name), naming.PortLink), s.c.Spec.Sites.Peers
		peers[0].Stream.Host, peers[0].Stream.Port = relay.Address.Addr().String(), int32(relay.Address.Port())
		text, err := json.Marshal(peers)
		must(t, err)
		s.patchf(t, `"peers":%s`, text)
		p.relays = append(p.relays, relay)
	}
	p.setLatency(latency)
	p.east.leads(t)
	return p
}

// partitioned is a latency that no connection survives.
const partitioned = time.Hour

func (p *sitePair) setLatency(latency time.Duration) {
	for _, relay := range p.relays {
		relay.Delay(latency)
	}
}

// underLoad keeps half of the ledger's sessions at each site. Afterwards both must have the same rows.
func (p *sitePair) underLoad(t *testing.T, during func(*framework.Load)) ledger.Report {
	t.Helper()
	west := net.JoinHostPort(naming.ServiceHost(p.west.c.Namespace, naming.ServiceRW(p.west.c.Name)), "3306")
	if p.west.Kubernetes != env {
		west = p.west.relay(t, naming.ServiceRW(p.west.c.Name), naming.PortMySQL).Address.String()
	}
	got := verifyLoad(t, application(t, p.east.c).load(t, "-pinned", "-pause", "30ms", "-source", west), during)
	eventually(t, siteTimeout, func() error {
		const digest = "SELECT COUNT(*), BIT_XOR(copy) FROM app.ledger"
		if east, west := p.east.sql(t, digest), p.west.sql(t, digest); east != west {
			return fmt.Errorf("the ledger is %q at east and %q at west", east, west)
		}
		return nil
	})
	return got
}
