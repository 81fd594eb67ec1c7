// SPDX-License-Identifier: Apache-2.0

package servercert

import (
	"bytes"
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/testing/userca"
)

// cluster holds the stored state and the state that each instance has loaded.
type cluster struct {
	t      *testing.T
	state  State
	loaded [3]State
	now    time.Time
}

func (c *cluster) view(want *Certificate) View {
	v := View{Want: want, Now: c.now}
	if want != nil {
		v.Secret = "server"
	}
	for i, s := range c.loaded {
		v.Instances = append(v.Instances, Instance{
			Name: string(rune('a' + i)), Reachable: true, Revision: Revision(s.Anchors, s.Served), Fingerprint: Presented(s.Served, c.now),
		})
	}
	return v
}

func (c *cluster) next(v View) Step {
	c.t.Helper()
	step, err := Next(c.state, v)
	if err != nil {
		c.t.Fatal(err)
	}
	c.state = step.State
	return step
}

// converge lets one instance load at a time, and checks after each that all trust what any presents.
func (c *cluster) converge(want *Certificate) {
	c.t.Helper()
	for round := range 15 {
		c.next(c.view(want))
		c.loaded[round%len(c.loaded)], c.now = c.state, c.now.Add(time.Minute)
		for _, source := range c.loaded {
			for _, peer := range append(c.loaded[:], c.state) {
				trusts := slices.ContainsFunc(peer.Trusted, func(a Authority) bool { return reflect.DeepEqual(&a, source.Serving) })
				if source.Serving != nil && !trusts {
					c.t.Fatalf("round %d: an instance presents a certificate that is not trusted", round)
				}
			}
		}
	}
	if before := c.state; !c.next(c.view(want)).Done || !reflect.DeepEqual(before, c.state) {
		c.t.Fatal("the state has not settled")
	}
}

func newCertificate(t *testing.T, ca *userca.Pair) *Certificate {
	t.Helper()
	return valid(t, input(ca.Issue(t, host), ca))
}

func TestNextKeepsEveryPresentedCertificateTrusted(t *testing.T) {
	c := &cluster{t: t, now: start()}
	for _, name := range []string{"one", "other", "other"} {
		ca := userca.Root(t, name, start())
		want := newCertificate(t, ca)
		c.converge(want)
		if !bytes.Equal(c.state.Served, want.PEM) || !bytes.Equal(c.state.ClientCAs(), ca.CertPEM) {
			t.Fatalf("the certificate of %s is not served, or not its CA alone is trusted", name)
		}
	}
	c.converge(nil)
	if Revision(c.state.Anchors, c.state.Served) != "" {
		t.Error("the removal left files behind")
	}
}

func TestNextWaitsForClients(t *testing.T) {
	c, want := &cluster{t: t, now: start()}, newCertificate(t, userca.Root(t, "one", start()))
	c.next(c.view(want))
	c.loaded = [3]State{c.state, c.state, c.state}
	if c.next(c.view(want)); c.state.Served != nil {
		t.Error("the certificate is served before clients can have its CA")
	}
}

func TestNextWithAServedCertificate(t *testing.T) {
	ca := userca.Root(t, "one", start())
	first, renewed := newCertificate(t, ca), newCertificate(t, ca)
	moved := newCertificate(t, userca.Root(t, "other", start()))
	for name, test := range map[string]struct {
		want     *Certificate
		instance Instance
		served   []byte
	}{
		"an unusable Secret keeps it":             {nil, Instance{}, first.PEM},
		"a renewal skips an unreachable instance": {renewed, Instance{}, renewed.PEM},
		"a new CA waits for an unreachable one":   {moved, Instance{}, first.PEM},
	} {
		c := &cluster{t: t, now: start()}
		c.converge(first)
		for range 3 {
			v := c.view(test.want)
			v.Secret, v.Instances[0] = "server", test.instance
			c.next(v)
			c.loaded, c.now = [3]State{c.state, c.state, c.state}, c.now.Add(time.Hour)
		}
		if !bytes.Equal(c.state.Served, test.served) {
			t.Errorf("%s: another certificate is served", name)
		}
	}
}

func TestNextRefusesACAThatOpenSSLWouldConfuse(t *testing.T) {
	c := &cluster{t: t, now: start()}
	c.converge(newCertificate(t, userca.Root(t, "one", start())))
	twin := newCertificate(t, userca.Root(t, "one", start()))
	twin.Authority.ByKeyID = false
	if _, err := Next(c.state, c.view(twin)); !errors.Is(err, ErrConfusableCA) {
		t.Errorf("Next() = %v, want %v", err, ErrConfusableCA)
	}
}

func TestPresentedFallsBackBeforeExpiry(t *testing.T) {
	served := newCertificate(t, userca.Root(t, "one", start())).PEM
	fingerprint, expiry := Describe(served)
	if Presented(served, start()) != fingerprint || Presented(served, expiry.Add(-time.Minute)) != "" {
		t.Error("the certificate is not presented exactly until shortly before it expires")
	}
}

func TestNextOnlyRenewsWhilePaused(t *testing.T) {
	ca := userca.Root(t, "one", start())
	c, renewed := &cluster{t: t, now: start()}, newCertificate(t, ca)
	c.converge(newCertificate(t, ca))
	for _, want := range []*Certificate{renewed, newCertificate(t, userca.Root(t, "other", start()))} {
		v := c.view(want)
		v.Paused = true
		if step := c.next(v); step.Postponed == (want == renewed) {
			t.Errorf("Postponed = %t", step.Postponed)
		}
		if !bytes.Equal(c.state.Served, renewed.PEM) || len(c.state.Trusted) != 1 {
			t.Error("the renewal is not served, or a new CA is trusted")
		}
	}
}
