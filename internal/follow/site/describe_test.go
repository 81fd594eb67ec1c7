// SPDX-License-Identifier: Apache-2.0

package site

import (
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

func TestRebuildAdviceWorksDuringASwitchover(t *testing.T) {
	const problem = "a transaction cannot be applied"
	for reason, fault := range map[mysqlv1.Reason]func(*world){
		mysqlv1.ReasonSiteDiverged: func(w *world) { w.west.executed = w.west.executed.Union(w.west.next()) },
		mysqlv1.ReasonStandbyStalled: func(w *world) {
			w.bug = func(n *node, f *Facts) {
				if n == w.west {
					f.Report.Problem = problem
				} else {
					f.Report.Peer.Problem = problem
				}
			}
		},
	} {
		w := newWorld().settle()
		fault(w)
		w.commit(term("west", 2))
		w.west.c.Spec.Sites.Rebuild = &mysqlv1.SiteRebuild{Term: 2}
		w.settle().west.expect(t, mysqlv1.SiteStandby, reason, "site east and term 3 at both sites")
		w.east.expect(t, mysqlv1.SitePrimary, reason, "site east and term 3 at both sites")
		w.commit(term("east", 3))
		w.west.c.Spec.Sites.Rebuild.Term = 3
		w.settle().west.expect(t, mysqlv1.SiteRebuilding, mysqlv1.ReasonRebuildingSite, "")
	}
}

func TestHandoverWaitsIfTheStandbyHasJustCommitted(t *testing.T) {
	w := closing()
	w.west.executed = w.west.executed.Union(w.west.next())
	w.publish(w.west)
	w.bug = func(_ *node, f *Facts) { f.Report.Diverged = gtid.Set{} }
	w.settle().east.expect(t, mysqlv1.SiteClosing, mysqlv1.ReasonSwitchingSites, "")
	w.bug, w.now = nil, w.now.Add(closingTimeout)
	w.settle().east.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonSiteDiverged, "")
}

func TestPromotedSiteNamesLeftoversUntilTheyAreGone(t *testing.T) {
	w := newWorld().settle()
	record := func(name string, result mysqlv1.AutopilotResult) mysqlv1.AutopilotRecord {
		return mysqlv1.AutopilotRecord{Job: mysqlv1.JobIndexes, To: name, Result: result}
	}
	w.east.c.Status.Autopilot = &mysqlv1.AutopilotStatus{Indexes: &mysqlv1.IndexesStatus{Creating: "building"}, History: []mysqlv1.AutopilotRecord{
		record("retried", mysqlv1.AutopilotFailed), record("retried", "Kept"), record("stopped", mysqlv1.AutopilotFailed),
	}}
	w.settle().cut, w.west.received = true, nil
	w.west.force(2, "")
	w.round(w.west)
	report := func(r Report) {
		r.Measured, r.Silence = w.state(w.west).Measured, "no route"
		w.west.c.Status = Advance(w.west.c, Facts{Report: r})
		w.west.obey()
	}
	forcing, unread := w.west.c.Status.Sites, Report{Unread: "no response"}
	report(Report{Drained: true, Staged: []string{"_staged"}})
	if open := w.west.c.Status.Sites; UnreadArchive(forcing, open, unread) == "" ||
		UnreadArchive(forcing, open, Report{})+UnreadArchive(forcing, forcing, unread)+UnreadArchive(open, open, unread) != "" {
		t.Error("want a warning only when the site opens with an unread archive")
	}
	w.settle()
	report(Report{Leftovers: map[string][]string{"_staged": {"a"}, "building": {"b"}, "retried": {"c"}, "stopped": {"d"}}})
	w.west.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonSiteLinkLost, ": a, b, d")
	report(Report{Leftovers: map[string][]string{"_staged": nil, "building": nil, "stopped": nil}})
	if names := w.west.c.Status.Sites.Unfinished; len(names) > 0 {
		t.Errorf("%q are still listed", names)
	}
}
