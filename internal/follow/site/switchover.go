// SPDX-License-Identifier: Apache-2.0

package site

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	// closingTimeout bounds the time without writes. It leaves room for a failover inside either site.
	closingTimeout = time.Minute
	// maxLag is the lag in seconds above which no switchover begins.
	maxLag = 5

	messageXA = "an XA transaction is prepared, and could be committed at the old site; list it with XA RECOVER, and commit it or roll it back"
)

// Operations returns what a switchover must consider. Only a site that is asked to give up its term lists the table
// restores: a standby can drop their staging databases only after the switchover, so each would wait for the other.
func Operations(c *mysqlv1.MySQLCluster, now time.Time, list func() ([]mysqlv1.MySQLTableRestore, error)) (operation.Set, error) {
	running := operation.Of(c, now)
	if self := StateOf(c); !self.Leads() || self.Wanted.Term <= self.Primary.Term {
		return running, nil
	}
	restores, err := list()
	for _, r := range restores {
		if r.Spec.MySQLClusterRef.Name == c.Name && r.Status.Attempts > 0 && slices.Contains(r.Finalizers, naming.TableRestoreFinalizer) {
			running = append(running, operation.Running{
				Kind: operation.TableRestore, Fact: "MySQLTableRestore " + r.Name + " is running or dropping its staging databases",
				Remedy: "let it finish, or delete it",
			})
		}
	}
	return running, err
}

func (t *transition) switchoverRequested() bool {
	wanted := t.spec.Primary
	return wanted.Term > t.status.Primary.Term && wanted.Site != t.status.Primary.Site
}

// whyNoSwitchover returns what a requested switchover waits for, or "". Either site may ask.
func (t *transition) whyNoSwitchover() string {
	if !t.inContact() {
		return "the other site does not report"
	}
	primary, standby := t.pair()
	switch {
	case !t.agreed():
		return fmt.Sprintf("set spec.sites.primary to site %s and term %d at site %s too", t.spec.Primary.Site, t.spec.Primary.Term, t.peer.Name)
	case standby.Obstacle != "":
		return "at site " + standby.Name + ": " + standby.Obstacle
	case standby.Role != mysqlv1.SiteStandby || standby.Primary != primary.Primary || !Follows(standby, primary):
		return "site " + standby.Name + " does not follow"
	case ptr.Deref(standby.LagSeconds, maxLag+1) > maxLag:
		return "site " + standby.Name + " has not caught up; if this persists, run kubectl mysql why there"
	case primary.Obstacle != "":
		return "at site " + primary.Name + ": " + primary.Obstacle
	case t.Report.PreparedXA:
		return messageXA
	}
	return standby.Problem
}

// pair returns the two sites. There must be a peer.
func (t *transition) pair() (primary, standby State) {
	if self := t.self(); self.Leads() {
		return self, *t.peer
	}
	return *t.peer, t.self()
}

func (t *transition) beginSwitchover() {
	if t.switchoverRequested() && t.status.AbortedTerm != t.spec.Primary.Term && t.whyNoSwitchover() == "" {
		t.enter(mysqlv1.SiteClosing)
	}
}

// handOver stores the new term, which is the point of no return, or reopens the site.
func (t *transition) handOver() {
	switch waiting := t.whyNoHandover(); {
	case !t.switchoverRequested(), t.Staging: // a table restore that began in the same moment needs writes to end
		t.enter(mysqlv1.SitePrimary)
	case t.status.ClosedGTIDSet != nil && t.Report.PreparedXA:
		t.abort(messageXA)
	case waiting == "":
		t.status.Primary = t.spec.Primary
		t.enter(mysqlv1.SiteStandby)
	case t.Now.Sub(t.status.RoleTime.Time) > closingTimeout:
		t.abort("after a minute, " + waiting)
	}
}

func (t *transition) whyNoHandover() string {
	closed := t.self().Closed
	if closed == nil {
		return "the primary has not become read-only"
	}
	if why := t.whyNoSwitchover(); why != "" {
		return why
	}
	if t.peer.Executed == nil || !t.peer.Executed.Contains(closed.Union(t.self().Data())) {
		return "site " + t.peer.Name + " lacks the last transactions"
	}
	// The agent's Diverged may be from before the peer's state.
	if !value(t.Report.Executed).Contains(t.peer.Data()) {
		return "site " + t.peer.Name + " has transactions that this site lacks"
	}
	return ""
}

func (t *transition) abort(cause string) {
	t.status.AbortedTerm, t.status.AbortCause = t.spec.Primary.Term, shorten(cause)
	t.enter(mysqlv1.SitePrimary)
}
