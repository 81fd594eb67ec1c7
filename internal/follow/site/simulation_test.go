// SPDX-License-Identifier: Apache-2.0

package site

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

var seeds = flag.Uint64("seeds", 40, "the number of scenarios")

// check is invariant I11. It also holds for a forced promotion, if the old site is fenced and its archive is complete.
func (w *world) check() error {
	for _, n := range []*node{w.east, w.west} {
		switch {
		case n.writable && n.other.writable:
			return errors.New("I11: both sites accept writes")
		case n.writable && !n.executed.Contains(w.acked):
			return fmt.Errorf("I11: site %s accepts writes and lacks %s", n.c.Spec.Sites.Self, w.acked.Subtract(n.executed))
		}
	}
	return nil
}

// play interleaves the two sites' steps with Git commits, old messages, partitions, timeouts and recreated objects that
// have old manifests. After the last fault, one more commit must take effect.
func play(seed uint64, bug func(*node, *Facts)) error {
	rng, w := rand.New(rand.NewPCG(seed, 0)), newWorld().settle()
	w.bug = bug
	history := []mysqlv1.SiteTerm{term("east", 1)}
	commit := func(n *node) { history = append(history, term(n.c.Spec.Sites.Self, int64(len(history)+1))) }
	steps := []func(*node){w.write, (*node).obey, w.publish, w.replicate, w.reconcile, w.round, func(n *node) { w.receive(n, rng.IntN(2)) }}
	faults := []func(*node){
		commit,
		func(n *node) { commit(n); w.commit(history[len(history)-1]) },
		func(n *node) { n.c.Spec.Sites.Primary = history[len(history)-1] },
		func(n *node) {
			if n.writable && !MustFollow(n.c) {
				n.hibernate()
				w.round(n)
				n.wake()
			}
		},
		func(*node) { w.cut = rng.IntN(4) == 0 },
		func(*node) { w.now = w.now.Add(closingTimeout) },
		func(n *node) {
			if w.receive(n, rng.IntN(200)); rng.IntN(2) == 0 {
				n.c.Spec.Sites.Primary = history[rng.IntN(len(history))]
				w.create(n, n.c.Spec.Sites)
			}
			for range rng.IntN(6) {
				w.reconcile(n)
			}
		},
	}
	for step := range 1000 {
		choice := steps
		if rng.IntN(20) == 0 {
			choice = faults
		}
		choice[rng.IntN(len(choice))]([]*node{w.east, w.west}[rng.IntN(2)])
		if err := w.check(); err != nil {
			return fmt.Errorf("%w at step %d", err, step)
		}
	}
	w.cut = false
	commit(w.settle().west)
	if w.commit(history[len(history)-1]); !w.settle().west.writable || Condition(w.east.c.Status).Status != metav1.ConditionTrue {
		return fmt.Errorf("stuck: east: %s; west: %s", Condition(w.east.c.Status).Message, Condition(w.west.c.Status).Message)
	}
	return w.check()
}

func TestSimulation(t *testing.T) {
	for seed := range *seeds {
		if err := play(seed, nil); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
}

func TestPlantedBugsAreFound(t *testing.T) {
	for name, bug := range map[string]func(*node, *Facts){
		"take the stored role for a closed primary": func(_ *node, f *Facts) { f.Closed = true },
		"ignore the ticket":                         func(n *node, f *Facts) { f.Report.Peer.PeerTicket = n.c.Status.Sites.Ticket },
		"open before the point of no return": func(_ *node, f *Facts) {
			if peer := f.Report.Peer; peer.Role == mysqlv1.SiteClosing {
				peer.Role, peer.Primary = mysqlv1.SiteStandby, peer.Wanted
			}
		},
		"count received transactions as applied": func(_ *node, f *Facts) {
			all := value(f.Report.Executed).Union(value(f.Report.Peer.Executed))
			f.Report.Executed, f.Report.Peer.Executed = &all, &all
		},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(1000) {
				if err := play(seed, bug); err != nil && strings.HasPrefix(err.Error(), "I11") {
					t.Logf("found with seed %d: %v", seed, err)
					return
				}
			}
			t.Error("not found")
		})
	}
}
