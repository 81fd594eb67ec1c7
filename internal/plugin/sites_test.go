// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func standbySite() *mysqlv1.MySQLCluster {
	c, term := healthy(), mysqlv1.SiteTerm{Site: "east", Term: 3}
	c.Spec.Sites = &mysqlv1.SitesSpec{
		Group: "orders", Self: "west", Primary: term, Peers: []mysqlv1.SitePeer{{Name: "east"}}, Delay: &metav1.Duration{Duration: time.Minute},
	}
	c.Status.HA.Following = true
	c.Status.Sites = &mysqlv1.SitesStatus{
		Role: mysqlv1.SiteStandby, PeerRole: mysqlv1.SitePrimary, Primary: term, Transport: "Archive",
		ContactTime: new(ago(4 * time.Second)), LagSeconds: new(int64(62)), MissingTransactions: new(int64(1200)),
	}
	set(c, mysqlv1.ConditionSitesReady, metav1.ConditionTrue, "StandbySite", "site west follows site east by archive")
	return c
}

func TestSitesShowsStateAndLoss(t *testing.T) {
	type status = mysqlv1.SitesStatus
	for want, change := range map[string]func(*status){
		"4s ago, a forced promotion of west would lose up to 1,200 transactions": func(*status) {},
		"62s (the configured delay is 60s)":                                      func(*status) {},
		"StandbySite: site west follows":                                         func(*status) {},
		"of west may still lose what east has":                                   func(s *status) { *s.MissingTransactions = 0 },
		"unknown until both sites have data":                                     func(s *status) { s.MissingTransactions = nil },
		"unknown while a site is being rebuilt":                                  func(s *status) { s.Role = mysqlv1.SiteRebuilding },
		"promotion of east would lose":                                           func(s *status) { s.Role, s.PeerRole = s.PeerRole, s.Role },
		"east has not reported as a standby":                                     func(s *status) { s.Role = mysqlv1.SitePrimary },
		"only the standby has (3)":                                               func(s *status) { s.DivergedGTIDSet = source + ":5-7" },
		"app, report":                                                            func(s *status) { s.DifferentPasswords = []string{"app", "report"} },
		"not agreed yet; the spec has 3":                                         func(s *status) { *s = status{} },
	} {
		c := standbySite()
		change(c.Status.Sites)
		mustContain(t, run(t, interceptor.Funcs{}, pods(c), "", "sites", "orders").out, want)
	}
	mustContain(t, run(t, interceptor.Funcs{}, pods(healthy()), "", "sites", "orders").reported, "has no spec.sites")
}

func TestStandbyIsNamedByOtherCommands(t *testing.T) {
	c := standbySite()
	mustContain(t, renderStatus(c, liveCounts{}), "west, Standby, paired with east, lag 62s")
	mustContain(t, renderStatus(c, liveCounts{}), "is read-only because this site is a standby")
	mustContain(t, renderWhy(c, liveCounts{}, nil, now), "read-only standby")
	set(c, mysqlv1.ConditionSitesReady, metav1.ConditionFalse, "SiteLinkLost", "site east does not report")
	mustContain(t, renderWhy(c, liveCounts{}, nil, now), "$ kubectl mysql sites -n shop orders")
	for _, replica := range []bool{false, true} {
		target, err := shellOptions{replica: replica}.target(c, nil)
		wantSame(t, err, nil)
		mustContain(t, remedyFor("1290", target), "at the primary site")
	}
}

func TestRestoredClusterOmitsSitesAndNodePorts(t *testing.T) {
	c := standbySite()
	c.Spec.Services.RW.NodePort = 30001
	got := restoredCluster(c, restoreOptions{to: "copy"}).Spec
	wantSame(t, got.Sites, nil)
	wantSame(t, got.Services.RW.NodePort, 0)
}

// runLink also returns the cluster and the link Secret as they are stored afterwards.
func runLink(t *testing.T, reacts interceptor.Funcs, flags string, objects ...client.Object) (ran, *mysqlv1.MySQLCluster, *corev1.Secret) {
	t.Helper()
	app := secretWith("shop", "orders-app", naming.KeyAppPassword, []byte("chosen"))
	app.Data[naming.KeyAppUsername] = []byte("app")
	r := run(t, reacts, append(objects, app), "",
		strings.Fields("sites link orders --self east --peer west --host east.test --peer-host west.test "+flags)...)
	c, secret := &mysqlv1.MySQLCluster{}, &corev1.Secret{}
	wantSame(t, r.api.Get(t.Context(), client.ObjectKey{Namespace: "shop", Name: "orders"}, c), nil)
	wantSame(t, client.IgnoreNotFound(r.api.Get(t.Context(), client.ObjectKey{Namespace: "shop", Name: "orders-link"}, secret)), nil)
	return r, c, secret
}

func TestSitesLinkPrintsTheStandbyAndCanBeRepeated(t *testing.T) {
	const flags = "--standby-namespace dr --service-type nodeport --host east.test:30001 --peer-host [2001:db8::1]:30002"
	c := backedUp()
	c.Spec.InitialSQL, c.Spec.TLS.SecretRef = &mysqlv1.InitialSQL{}, &mysqlv1.ObjectReference{Name: "cert"}
	r, c, secret := runLink(t, interceptor.Funcs{}, flags, c)
	if r.err != nil {
		t.Fatal(r.err)
	}
	link, app, standby := &corev1.Secret{}, &corev1.Secret{}, &mysqlv1.MySQLCluster{}
	for i, object := range []any{link, app, standby} {
		wantSame(t, yaml.UnmarshalStrict([]byte(strings.Split(r.out, "---\n")[i+1]), object), nil)
	}
	site := func(self, peer, host string, port, nodePort int32) *mysqlv1.SitesSpec {
		stream := &mysqlv1.SiteStream{Host: host, Port: port, SecretRef: mysqlv1.ObjectReference{Name: "orders-link"}}
		return &mysqlv1.SitesSpec{
			Group: "orders", Self: self, Primary: mysqlv1.SiteTerm{Site: "east", Term: 1},
			Service: mysqlv1.ServiceSpec{Type: corev1.ServiceTypeNodePort, NodePort: nodePort},
			Peers:   []mysqlv1.SitePeer{{Name: peer, Stream: stream}},
		}
	}
	wantSame(t, link, secretWith("dr", "orders-link", naming.KeyLink, secret.Data[naming.KeyLink]))
	wantSame(t, app, secretWith("dr", "orders-app", naming.KeyAppPassword, []byte("chosen")))
	wantSame(t, c.Spec.Sites, site("east", "west", "2001:db8::1", 30002, 30001))
	wantSame(t, standby.Spec.Sites, site("west", "east", "east.test", 30001, 30002))
	wantSame(t, standby.Spec.Bootstrap.Recovery, &mysqlv1.RecoverySpec{Standby: true})
	wantSame(t, standby.Spec.Backup, nil)
	wantSame(t, standby.Spec.InitialSQL, nil)
	for _, want := range []string{"spec.backup", "spec.initialSQL", "Secret cert"} {
		mustContain(t, r.reported, want)
	}

	c.Spec.Sites.Primary.Term, c.Spec.Sites.Force = 5, &mysqlv1.SiteForce{Term: 5}
	again, after, _ := runLink(t, interceptor.Funcs{}, flags, c, secret)
	wantSame(t, again.out, strings.Replace(r.out, "term: 1", "term: 5", 1))
	wantSame(t, after.Spec.Sites, c.Spec.Sites)
	renamed, _, _ := runLink(t, interceptor.Funcs{}, "--peer north", c, secret)
	mustContain(t, renamed.reported, "use --self east --peer west")
}

func TestSitesLinkChangesNothingOnBadInput(t *testing.T) {
	refused := func(want string, reacts interceptor.Funcs, flags string, c *mysqlv1.MySQLCluster, more ...client.Object) {
		t.Helper()
		r, after, secret := runLink(t, reacts, flags, append(more, c)...)
		mustContain(t, fmt.Sprint(r.err), want)
		wantSame(t, r.out, "")
		wantSame(t, after.Spec.Sites, c.Spec.Sites)
		wantSame(t, len(secret.Data), len(more))
	}
	var plain interceptor.Funcs
	for flags, want := range map[string]string{
		"--peer east": "different names", "--self=": "different names", "--group A_b": "not a DNS label",
		"--host https://east.test": "use a DNS name", "--host east.test:70000": "1 to 65535", "--host=": "use a DNS name",
		"--host west.test:7306": "same address", "--service-type Ingress": "use ClusterIP", "--service-type NodePort": "HOST:PORT",
	} {
		refused(want, plain, flags, healthy())
	}
	refused("finish the import", plain, "", importing())
	refused("at the primary site", plain, "", standbySite())
	refused("32 or more", plain, "", healthy(), secretWith("shop", "orders-link", naming.KeyLink, []byte("short")))
	refused("denied", interceptor.Funcs{Patch: func(context.Context, client.WithWatch, client.Object, client.Patch, ...client.PatchOption) error {
		return errors.New("denied")
	}}, "", healthy())
}
