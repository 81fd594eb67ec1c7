// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// The tests in this file cover boundary conditions that the scenarios do not reach. `make mutate` depends on them.

// sample returns a healthy cluster of three in epoch 2, with c-0 as the primary, after applying edits.
func sample(edits ...func(v *View)) View {
	v := View{Now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), Spec: Spec{Replicas: 3, MinInSync: 2}}
	v.HA = HA{ClusterUID: "u", Bootstrapped: true, Epoch: 2, Revision: 5, Primary: "c-0", MinInSync: 2, Opened: true}
	for n := range 3 {
		name := fmt.Sprintf("c-%d", n)
		v.HA.InSync = append(v.HA.InSync, Member{name, "i" + name})
		m := Marker{ClusterUID: "u", Incarnation: "i" + name, Epoch: 2, Revision: 5, Primary: "c-0", Initialized: true, Role: RoleReplica, Source: "c-0", Acking: true}
		s := Server{ReceiverConnected: true, ReplicaStatus: true, ApplierRunning: true, Lag: Of(time.Duration(0))}
		if n == 0 {
			m.Role, m.Source, m.Acking, m.WaitFor, m.Open = RolePrimary, "", false, 2, true
			s = Server{Open: true, WaitFor: 2, SourceEnabled: true, ConnectedReplicas: []string{"c-1", "c-2"}}
		}
		v.Instances = append(v.Instances, Instance{Name: name, Ordinal: n, PVC: true, Pod: true, Report: Of(Report{
			State: StateRunning, Marker: Of(m), GTID: Of(GTIDs{Executed: numbers(1, 9)}), Server: Of(s), Intact: true,
			AppliedEpoch: 2, AppliedRevision: 5,
		})})
	}
	m := v.marker(0)
	m.Members = v.HA.InSync
	v.Instances[0].Report.value.Marker = Of(m)
	for _, edit := range edits {
		edit(&v)
	}
	return v
}

func (v View) marker(n int) Marker { return v.Instances[n].Report.value.Marker.value }

// numbers returns a range of GTIDs of one server.
func numbers(first, last int) gtid.Set {
	return gtid.MustParse(fmt.Sprintf("00000000-0000-0000-0000-000000000001:%d-%d", first, last))
}

func report(n int, edit func(r *Report)) func(*View) {
	return func(v *View) { edit(&v.Instances[n].Report.value) }
}

func stored(n int, edit func(m *Marker)) func(*View) {
	return report(n, func(r *Report) { edit(&r.Marker.value) })
}

func serving(n int, edit func(s *Server)) func(*View) {
	return report(n, func(r *Report) { edit(&r.Server.value) })
}

func state(n int, s State) func(*View) { return report(n, func(r *Report) { r.State = s }) }

func unreachableFor(n int, d time.Duration) func(*View) {
	return func(v *View) { v.Instances[n].Silence = d }
}

func neverReported(n int) func(*View) {
	return func(v *View) { v.Instances[n].Report = Known[Report]{} }
}

func errantOn(n int) func(*View) {
	return report(n, func(r *Report) { r.Errant = Of(numbers(20, 20)) })
}

func ha(edit func(h *HA)) func(*View) { return func(v *View) { edit(&v.HA) } }

func promoting(h *HA) { h.Opened, h.Step = false, stepPromote }

// cases maps the name of each case to its actual and expected value.
type cases map[string]struct{ got, want any }

func (a cases) check(t *testing.T) {
	t.Helper()
	for name, c := range a {
		if diff := cmp.Diff(c.want, c.got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestElectionAcceptsOnlyEligibleMembers(t *testing.T) {
	can := func(edits ...func(*View)) bool { v := sample(edits...); return unelectable(v, v.HA.InSync[1]) == "" }
	has := func(edits ...func(*View)) bool { v := sample(edits...); return answeredElection(v, v.Instances[1]) }
	fenced := func(m *Marker) { m.Role, m.Source = RoleFenced, "" }
	cases{
		"a replica":                         {can(), true},
		"fenced by an election":             {can(state(1, StateFenced), stored(1, fenced)), true},
		"fenced for a reason of its own":    {can(state(1, StateFenced)), false},
		"told to be fenced, still stopping": {can(state(1, StateStopping), stored(1, fenced)), false},
		"a replica goes on receiving":       {has(), false},
		"it has no source":                  {has(stored(1, func(m *Marker) { m.Source = "" })), true},
		"it is fenced":                      {has(stored(1, fenced)), true},
		"it leads":                          {has(stored(1, func(m *Marker) { m.Role, m.Source = RolePrimary, "" })), false},
	}.check(t)
}

// The cooldown after an aborted switchover must not delay the failover of a primary that then fails.
func TestElectionIgnoresSwitchoverCooldown(t *testing.T) {
	worth := func(rest time.Duration) bool {
		return worthElecting(sample(func(v *View) { v.HA.RestUntil = v.Now.Add(rest) }), assessment{dead: true})
	}
	cases{
		"no cooldown":                   {worth(0), true},
		"an election failed":            {worth(electionCooldown), false},
		"a switchover was just aborted": {worth(electionCooldown + 1), true},
	}.check(t)
}

func TestElectionStartsOnlyWhenUseful(t *testing.T) {
	// Every instance must hold each write, so no replica could open without the old primary.
	worth := func(down time.Duration, edits ...func(*View)) bool {
		v := sample(append(edits, func(v *View) { v.Spec.MinInSync = 4 })...)
		return worthElecting(v, assessment{dead: true, downFor: down})
	}
	request := func(name string) func(*View) { return func(v *View) { v.Request = Request{ID: "r", Promote: name} } }
	alone := ha(func(h *HA) { h.InSync = h.InSync[:1] })
	soon := func(backlog int) bool {
		v := sample(report(1, func(r *Report) { r.GTID = Of(GTIDs{Received: numbers(1, backlog)}) }))
		return opensSoon(v, v.Instances[1:], v.Instances[1:2])
	}
	others := func(edits ...func(*View)) int {
		v := sample(edits...)
		return len(replicaOnlyInstances(v, v.Instances[1], v.Instances[1:2]))
	}
	follows := func(edits ...func(*View)) bool {
		v := sample(edits...)
		return couldReplicate(v, v.Instances[1], v.Instances[2])
	}
	cases{
		"for a new one that stays closed":       {worth(time.Second), false},
		"for the one that is asked for":         {worth(time.Second, request("c-1")), true},
		"for another than is asked for":         {worth(time.Second, request("c-0")), false},
		"when the old one is down for a minute": {worth(waitForPrimary), false},
		"when it is down for longer":            {worth(waitForPrimary + 1), true},
		"when nobody is left":                   {worth(waitForPrimary+1, alone), false},
		"when one is left":                      {worth(waitForPrimary+1, unreachableFor(0, time.Hour), unreachableFor(1, time.Hour)), true},
		"for one that has a little to apply":    {soon(growSlack), true},
		"for one that has much to apply":        {soon(growSlack + 1), false},
		"with another that can replicate":       {others() == 1, true},
		"with another that hangs":               {others(report(2, func(r *Report) { r.Hang.Kind = HangDisk })) == 1, false},
		"another can replicate from it":         {follows(), true},
		"a terminating instance cannot":         {follows(func(v *View) { v.Instances[2].Deleting = true }), false},
		"an instance marked for fencing cannot": {follows(func(v *View) { v.Instances[2].FenceWanted = true }), false},
	}.check(t)
}

func TestStuckPromotionIsReplaced(t *testing.T) {
	overdue := ha(func(h *HA) { promoting(h); h.StepDeadline = time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC) })
	stuck := func(edits ...func(*View)) bool {
		v := sample(append([]func(*View){overdue}, edits...)...)
		return assessPassedOver(v).dead || assessStuck(v).dead
	}
	cases{
		"nobody has more":               {stuck(), false},
		"a member has more":             {stuck(errantOn(1)), true},
		"the primary says it of itself": {stuck(errantOn(0)), false},
		"the member hangs":              {stuck(errantOn(1), report(1, func(r *Report) { r.Hang.Kind = HangProbe })), false},
		"the primary cannot apply":      {stuck(serving(0, func(s *Server) { s.ApplierError, s.ApplierRunning = "1062", false })), true},
		"the primary is unreachable":    {stuck(errantOn(1), unreachableFor(0, FailureThreshold+1)), false},
		"there is time left":            {stuck(errantOn(1), ha(func(h *HA) { h.StepDeadline = h.StepDeadline.AddDate(9, 0, 0) })), false},
		"it is another step":            {stuck(errantOn(1), ha(func(h *HA) { h.Step = stepAdopt })), false},
	}.check(t)
}

func TestElectionAbortsOnlyIfPrimaryMayReturn(t *testing.T) {
	late := ha(func(h *HA) { h.Step, h.StepDeadline = stepElect, time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC) })
	stores := func(edits ...func(*View)) bool {
		d, _ := elect(sample(append(edits, late)...))
		return d.Persist != nil
	}
	cases{
		"it may":               {stores(), true},
		"it has lost its data": {stores(state(0, StateEmpty)), false},
	}.check(t)
}

// If the operator stops during an election and the next leader starts after the deadline, the members were never
// asked. Aborting would cost clients five more seconds and another epoch.
func TestElectionResetsUnobservedDeadline(t *testing.T) {
	left := func(late time.Duration, edits ...func(*View)) time.Duration {
		v := sample(append(edits, func(v *View) { v.HA.Step, v.HA.StepDeadline = stepElect, v.Now.Add(-late) })...)
		if d, _ := elect(v); d.Persist != nil && d.Persist.Step == stepElect {
			return d.Persist.StepDeadline.Sub(v.Now)
		}
		return 0
	}
	cases{
		"an operator was watching":    {left(FailureThreshold), time.Duration(0)},
		"no operator was watching":    {left(FailureThreshold + 1), electDeadline},
		"no member is left to answer": {left(time.Hour, unreachableFor(1, time.Minute), unreachableFor(2, time.Minute)), time.Duration(0)},
	}.check(t)
}

// The new primary cannot apply, and the former primary's volume returns. mysqld does not run on a former primary, so
// without a timeout it would never be elected and the cluster would have no primary.
func TestFormerPrimaryReplacesBrokenPrimary(t *testing.T) {
	v := sample(state(1, StateOffline), state(2, StateOffline), ha(promoting),
		serving(0, func(s *Server) { s.ApplierError, s.ApplierRunning = "1062", false }))
	begins := func(late time.Duration) bool {
		v.HA.StepDeadline = v.Now.Add(-late)
		_, yes := beginElection(v)
		return yes
	}
	cases{"there is time left": {begins(waitForPrimary), false}, "there is none": {begins(waitForPrimary + 1), true}}.check(t)
}

// A set built at the switchover could consist of two nodes that have just failed, and the old primary, which has
// everything, could not be re-elected.
func TestSwitchoverKeepsInSyncSet(t *testing.T) {
	change := func(edits ...func(*View)) []Member {
		v := sample(append([]func(*View){ha(func(h *HA) { h.Step, h.Target = stepSwitchover, "c-1" })}, edits...)...)
		p, r, _ := v.primary()
		d, done := changePrimary(v, p, r)
		if !done {
			return nil
		}
		if d.Persist.Opened || d.Persist.Primary != "c-1" || d.Persist.Step != stepPromote {
			t.Errorf("stored %+v", *d.Persist)
		}
		return d.Persist.InSync
	}
	behind := func(n int) func(*View) {
		return report(n, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 8)}) })
	}
	all := sample().HA.InSync
	cases{
		"all have all":                         {change(), all},
		"the old one makes up for another":     {change(behind(2)), all},
		"not one that goes":                    {change(behind(2), report(0, func(r *Report) { r.StopRequested = true })), []Member(nil)},
		"not before the target has everything": {change(behind(1)), []Member(nil)},
	}.check(t)
}

func TestSlowMemberIsDetected(t *testing.T) {
	slow := func(wait time.Duration, owned int) string {
		v := sample(
			func(v *View) { v.Spec.MaxAckDelay = reportAge },
			serving(0, func(s *Server) { s.OldestWait = wait }),
			report(0, func(r *Report) { r.GTID.value.Owned = numbers(9, owned) }),
			report(2, func(r *Report) { r.GTID.value.Received = numbers(10, 99) }),
		)
		_, r, _ := v.primary()
		return slowest(v, r)
	}
	stalls := func(wait time.Duration) bool { return commitsWait(Report{Server: Of(Server{OldestWait: wait})}) }
	var h HA
	now := sample().Now
	h.Resting = []Rest{{"c-1", now.Add(time.Second)}, {"c-2", now.Add(time.Second)}, {"c-3", now}}
	startRejoinCooldown(&h, "c-1", now, slowReplicaCooldown)
	cases{
		"not for long":         {slow(reportAge, 12), ""},
		"who lacks it":         {slow(reportAge+1, 12), "c-1"},
		"not one that has it":  {slow(reportAge+1, 9), ""},
		"a commit waits a bit": {stalls(stalledCommitAge), false},
		"a commit waits":       {stalls(stalledCommitAge + 1), true},
		"cooldowns afterwards": {h.Resting, []Rest{{"c-2", now.Add(time.Second)}, {"c-1", now.Add(slowReplicaCooldown)}}},
	}.check(t)
}

// A joining replica that cannot reach the primary's manager never acknowledges, and would block every commit until the
// network is repaired.
func TestStalledJoinIsRemoved(t *testing.T) {
	idle := serving(2, func(s *Server) { s.ReplicaStatus = false })
	joining := ha(func(h *HA) { h.InSync, h.Joining = h.InSync[:2], h.InSync[2:] })
	after := func(wait time.Duration, edits ...func(*View)) string {
		v := sample(append(edits, serving(0, func(s *Server) { s.OldestWait = wait }))...)
		d, _ := dropMember(v)
		if d.Persist == nil {
			return ""
		}
		return fmt.Sprintf("%s: %d joining, %d rest", d.Reason, len(d.Persist.Joining), len(d.Persist.Resting))
	}
	lost := serving(1, func(s *Server) { s.ReplicaStatus = false })
	cases{
		"a moment may pass":          {after(joinTimeout, joining, idle), ""},
		"then it is removed":         {after(joinTimeout+1, joining, idle), "ReplicaSlow: 0 joining, 1 rest"},
		"not if it acknowledges":     {after(joinTimeout+1, joining), ""},
		"a member has its own rules": {after(joinTimeout+1, idle), ""},
		"another may be the reason":  {after(joinTimeout+1, joining, idle, lost), ""},
		"it has no order yet":        {after(joinTimeout+1, joining, idle, stored(2, func(m *Marker) { m.Revision = 4 })), ""},
		"writes cannot do without":   {after(joinTimeout+1, joining, idle, ha(func(h *HA) { h.MinInSync = 3 })), ""},
	}.check(t)
}

// The API server rejects a longer value, which would block every decision.
func TestOversizedWatermarkIsNotStored(t *testing.T) {
	var gaps strings.Builder
	gaps.WriteString("00000000-0000-0000-0000-000000000001")
	for n := 1; gaps.Len() <= maxGTIDSetLength; n += 2 {
		fmt.Fprintf(&gaps, ":%d", n)
	}
	for _, test := range []struct{ executed, want gtid.Set }{
		{numbers(1, 9), numbers(1, 9)}, {gtid.MustParse(gaps.String()), numbers(1, 1)},
	} {
		executed := func(r *Report) { r.GTID = Of(GTIDs{Executed: test.executed}) }
		v := sample(report(0, executed), report(1, executed), report(2, executed), ha(func(h *HA) { h.Watermark = numbers(1, 1) }))
		next := v.HA.Clone()
		if got := withWatermark(v, Decision{Persist: &next}).Persist.Watermark; !got.Equal(test.want) {
			t.Errorf("%d transactions are noted, want %d", got.Count(), test.want.Count())
		}
	}
}

func TestLostMemberIsDetected(t *testing.T) {
	stays := func(edits ...func(*View)) bool {
		v := sample(edits...)
		_, will := staysLost(v, v.HA.InSync[1])
		return will
	}
	gone := func(edits ...func(*View)) bool {
		v := sample(append(edits, serving(0, func(s *Server) { s.ConnectedReplicas = nil }))...)
		_, r, _ := v.primary()
		_, sure := memberLost(v, r, v.HA.InSync[1])
		return sure
	}
	cut := func(d time.Duration) func(*View) { return serving(1, func(s *Server) { s.ReceiverDown = d }) }
	up := func(d time.Duration) func(*View) { return serving(0, func(s *Server) { s.UpFor = d }) }
	hung := func(d time.Duration) func(*View) {
		return report(1, func(r *Report) { r.Hang = Hang{Kind: HangProbe, For: d} })
	}
	unmarked := func(r *Report) { r.Marker = Known[Marker]{} }
	cases{
		"permanent: a member":                   {stays(), false},
		"permanent: unreachable for a minute":   {stays(unreachableFor(1, reseedAfter)), false},
		"permanent: unreachable for longer":     {stays(unreachableFor(1, reseedAfter+1)), true},
		"permanent: being cloned":               {stays(state(1, StateCloning)), true},
		"permanent: other data":                 {stays(stored(1, func(m *Marker) { m.Incarnation = "x" })), true},
		"permanent: it has not read its marker": {stays(report(1, unmarked)), false},
		"now: a member":                         {gone(), false},
		"now: unreachable for three seconds":    {gone(unreachableFor(1, FailureThreshold)), false},
		"now: unreachable for longer":           {gone(unreachableFor(1, FailureThreshold+1)), true},
		"now: it never reported":                {gone(unreachableFor(1, FailureThreshold), neverReported(1)), false},
		"now: disconnected for three seconds":   {gone(cut(FailureThreshold)), false},
		"now: disconnected for longer":          {gone(cut(FailureThreshold + 1)), true},
		"now: the primary is new":               {gone(cut(FailureThreshold+1), up(FailureThreshold)), false},
		"now: the primary is not that new":      {gone(cut(FailureThreshold+1), up(FailureThreshold+1)), true},
		"now: it hangs a little":                {gone(hung(FailureThreshold - 1)), false},
		"now: it hangs":                         {gone(hung(FailureThreshold)), true},
	}.check(t)
}

func TestCloneRecipientsAreIdentified(t *testing.T) {
	follows := func(n int, edits ...func(*View)) bool { v := sample(edits...); return v.isReplicating(v.Instances[n]) }
	wants := func(edits ...func(*View)) bool { v := sample(edits...); return v.wantsClone(v.Instances[1]) }
	recorded := ha(func(h *HA) { h.Reprovision = h.InSync[1] })
	other := ha(func(h *HA) { h.Reprovision = h.InSync[2] })
	waits := func(edits ...func(*View)) bool { return reprovisioning(sample(append(edits, recorded)...)) }
	fenced := func(v *View) { v.Instances[1].FenceWanted = true }
	out := ha(func(h *HA) { h.InSync = []Member{h.InSync[0], h.InSync[2]} })
	clones := func(edits ...func(*View)) bool {
		_, decides := reprovision(sample(append(edits, out, serving(1, func(s *Server) { s.NeedsClone = true }))...))
		return decides
	}
	cases{
		"a replica follows":            {follows(1), true},
		"a primary does not":           {follows(0, serving(0, func(s *Server) { s.ReceiverConnected = true })), false},
		"not connected":                {follows(1, serving(1, func(s *Server) { s.ReceiverConnected = false })), false},
		"silent":                       {follows(1, unreachableFor(1, time.Minute)), false},
		"mysqld does not run":          {follows(1, report(1, func(r *Report) { r.Server.ok = false })), false},
		"it cannot apply":              {follows(1, serving(1, func(s *Server) { s.NeedsClone = true })), false},
		"a replica needs none":         {wants(), false},
		"one recorded for re-cloning":  {wants(recorded), true},
		"one beside it":                {wants(other), false},
		"an empty one":                 {wants(state(1, StateEmpty)), true},
		"the old data still exists":    {waits(), true},
		"they are being replaced":      {waits(stored(1, func(m *Marker) { m.Initialized = false })), true},
		"they were replaced":           {waits(stored(1, func(m *Marker) { m.Incarnation = "x" })), false},
		"they are to be fenced":        {waits(fenced), false},
		"an empty one, to be fenced":   {wants(state(1, StateEmpty), fenced), false},
		"a broken one is re-cloned":    {clones(), true},
		"not while it is to be fenced": {clones(fenced), false},
		"even in a switchover":         {clones(ha(func(h *HA) { h.Step = stepSwitchover })), true},
	}.check(t)
}

// A fence request waits until the cluster no longer depends on the instance.
func TestFenceWaitsUntilInstanceIsUnneeded(t *testing.T) {
	wanted := func(n int) func(*View) { return func(v *View) { v.Instances[n].FenceWanted = true } }
	out := ha(func(h *HA) { h.InSync = h.InSync[:2] })
	unlisted := stored(0, func(m *Marker) { m.Members, m.WaitFor = m.Members[:2], 1 })
	silenced := stored(2, func(m *Marker) { m.Acking = false })
	fenced := func(edits ...func(*View)) bool {
		d, _ := converge(sample(append([]func(*View){wanted(2), out, unlisted, silenced}, edits...)...))
		return slices.ContainsFunc(d.Orders, func(o Order) bool { return o.Instance == "c-2" && o.Role == RoleFenced })
	}
	says := func(edits ...func(*View)) Reason { return Plan(sample(edits...)).Reason }
	bound := func(v *View) { v.Spec.MinInSync, v.HA.MinInSync = 3, 3 }
	other := stored(2, func(m *Marker) { m.ClusterUID = "x" })
	cases{
		"nothing depends on it":                 {fenced(), true},
		"the primary still waits for it":        {fenced(stored(0, func(m *Marker) { m.Members, m.WaitFor = sample().HA.InSync, 2 })), false},
		"it is joining":                         {fenced(ha(func(h *HA) { h.Joining = sample().HA.InSync[2:] })), false},
		"it cannot be used anyway":              {fenced(state(2, StateQuarantined)), false},
		"it holds data of another cluster":      {fenced(other), false},
		"nothing of it is there":                {fenced(state(2, StateEmpty)), false},
		"a member leaves the set first":         {says(wanted(2)), ReasonInstanceFenced},
		"a member that is needed goes on":       {says(wanted(2), bound), ReasonFenceRefused},
		"a primary is switched over first":      {says(wanted(0)), ReasonSwitchingOver},
		"a primary that is needed goes on":      {says(wanted(0), bound), ReasonFenceRefused},
		"cooldown after a failed change":        {says(wanted(0), func(v *View) { v.HA.RestUntil = v.Now.Add(1) }), ReasonFenceRefused},
		"a cordoned primary has another reason": {says(bound, func(v *View) { v.Instances[0].Leaving = true }), ReasonSwitchoverGivenUp},
	}.check(t)
}

// The API server rejects a longer list, which would block every decision.
func TestKeptListIsPruned(t *testing.T) {
	member := func(n int) Member { return Member{fmt.Sprintf("c-%d", n), "old"} }
	kept := func(open bool, kept ...Member) []Member {
		h := sample().HA
		h.Opened, h.Kept = open, kept
		pruneKept(&h)
		return h.Kept
	}
	var many []Member
	for n := range maxKept + 1 {
		many = append(many, member(n))
	}
	joined := sample().HA.InSync[1]
	cases{
		"whose data were replaced":  {kept(true, member(1)), []Member{member(1)}},
		"not who has joined":        {kept(true, joined, member(1)), []Member{member(1)}},
		"who may be next to lead":   {kept(false, joined), []Member{joined}},
		"as many as the status has": {kept(true, many[1:]...), many[1:]},
		"then not the oldest":       {kept(true, many...), many[1:]},
	}.check(t)
}

// When the user accepts data loss, the old primary may still be running where the operator cannot reach it.
func TestDataLossRequiresForceIfPrimaryMayRun(t *testing.T) {
	alone, gone := ha(func(h *HA) { h.InSync = h.InSync[:1] }), unreachableFor(0, time.Minute)
	refused := func(force bool, edits ...func(*View)) bool {
		v := sample(edits...)
		return whyMayStillWrite(v, Request{Promote: "c-1", Force: force}) != ""
	}
	is := func(edit func(i *Instance)) func(*View) { return func(v *View) { edit(&v.Instances[0]) } }
	cut := func(v *View) { v.UnreachableNode = "n" }
	replaced := report(0, func(r *Report) { r.State, r.Marker = StateEmpty, Known[Marker]{} })
	adopt := func(edits ...func(*View)) bool {
		v := sample(edits...)
		return adoptOnRequest(v, Marker{ClusterUID: v.HA.ClusterUID, InSync: v.HA.InSync}, Request{Promote: "c-1"}).Reason == ReasonRequestRefused
	}
	answer := func(edits ...func(*View)) Known[bool] {
		return refuseRequest(sample(edits...), Request{ID: "r"}, "").Available
	}
	cases{
		"a primary alone in sync":               {refused(false, alone, gone), true},
		"the user confirms that it is stopped":  {refused(true, alone, gone), false},
		"it answers":                            {refused(false, alone), false},
		"its pod does not exist, as yet":        {refused(false, alone, gone, is(func(i *Instance) { i.Pod = false })), true},
		"it has no volume any more":             {refused(false, alone, gone, is(func(i *Instance) { i.PVC = false })), false},
		"its node is out of service":            {refused(false, alone, unreachableFor(0, waitForPrimary+1), is(func(i *Instance) { i.Gone = true })), false},
		"its pod may come elsewhere":            {refused(false, alone, unreachableFor(0, waitForPrimary), is(func(i *Instance) { i.Gone = true })), true},
		"its pod finds no node":                 {refused(false, alone, gone, is(func(i *Instance) { i.StartupFailure = "no node" })), false},
		"the pod's node is unreachable":         {refused(false, alone, gone, is(func(i *Instance) { i.StartupFailure = "no node" }), cut), true},
		"a new pod answers in its place":        {refused(false, alone, replaced), false},
		"it may go on where it was before":      {refused(false, alone, replaced, cut), true},
		"it answers, whoever does not":          {refused(false, alone, cut), false},
		"a new pod answers, with force":         {refused(true, alone, replaced, cut), false},
		"the same without a status":             {adopt(replaced, cut), true},
		"without a status, all nodes reachable": {adopt(replaced), false},
		"it never had a volume":                 {refused(false, alone, gone, is(func(i *Instance) { i.Unbound = true })), false},
		"one that it waits for is here":         {refused(false, gone, unreachableFor(1, time.Minute)), false},
		"all that it waits for may be there":    {refused(false, gone, unreachableFor(1, time.Minute), unreachableFor(2, time.Minute)), true},

		"a refusal leaves an open primary available":  {answer().value, true},
		"unknown for an unreachable primary":          {answer(gone).ok, false},
		"a cluster without a status is not available": {answer(gone, ha(func(h *HA) { *h = HA{} })) == Of(false), true},
	}.check(t)
}

// Accepting the loss of missing data does not cover data that another eligible instance still has.
func TestDataLossRefusesWorseCandidate(t *testing.T) {
	refused := func(edits ...func(*View)) string {
		less := report(1, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 8)}) })
		away := func(v *View) { v.Instances = v.Instances[1:] }
		return whyBetterCandidate(sample(append(edits, less, away)...), "c-1")
	}
	own := report(2, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(2, 9)}) })
	cases{
		"one that has more":            {refused(), "c-2 has every transaction of c-1 and more: promote that instance instead"},
		"not one that lacks some":      {refused(own), ""},
		"not one that is silent":       {refused(unreachableFor(2, time.Minute)), ""},
		"not one that hangs":           {refused(report(2, func(r *Report) { r.Hang.Kind = HangProbe })), ""},
		"not one that cannot apply":    {refused(serving(2, func(s *Server) { s.NeedsClone = true })), ""},
		"not one of another cluster":   {refused(stored(2, func(m *Marker) { m.ClusterUID = "v" })), ""},
		"not one that is to be fenced": {refused(func(v *View) { v.Instances[2].FenceWanted = true }), ""},
	}.check(t)
}

func TestUnreachablePrimaryReportsWhyNoFailover(t *testing.T) {
	silent, cut := unreachableFor(0, time.Minute), func(n int) func(*View) {
		return serving(n, func(s *Server) { s.ReceiverConnected = false })
	}
	says := func(edits ...func(*View)) string {
		v := sample(append([]func(*View){silent}, edits...)...)
		return strings.Join(whyNoFailover(v, v.Instances[0]), "; ")
	}
	alone, two := ha(func(h *HA) { h.InSync = h.InSync[:1] }), ha(func(h *HA) { h.InSync = h.InSync[:2] })
	nobody := []func(*View){cut(1), cut(2), alone, unreachableFor(1, time.Minute), unreachableFor(2, time.Minute)}
	known := func(decided bool, edits ...func(*View)) bool {
		d, _ := primaryUnreachable(sample(append([]func(*View){silent}, edits...)...))
		return d.Available.ok == decided
	}
	cases{
		"one receives from it":   {says(), "c-0 is unreachable, but c-1 still replicates from it"},
		"it is given time":       {says(cut(1), cut(2), func(v *View) { v.Spec.FailoverDelay = time.Hour }), "c-0 is unreachable"},
		"too few could go on":    {says(cut(1), cut(2), two), "c-0 is unreachable, and no replica is connected to it; failover is postponed because fewer than 2 instances could continue without it"},
		"not soon":               {says(cut(1), cut(2)), "c-0 is unreachable, and no replica is connected to it; failover is postponed because the replicas have a large apply backlog"},
		"no other is eligible":   {says(cut(1), cut(2), alone), "c-0 is unreachable; c-1 is not in sync and may lack acknowledged writes; c-2 is not in sync and may lack acknowledged writes; restore an instance that holds every acknowledged write (c-0), or promote another one and accept data loss"},
		"no other is reachable":  {says(nobody...), "c-0 is unreachable; c-1 is not in sync and may lack acknowledged writes; c-2 is not in sync and may lack acknowledged writes"},
		"clients may reach it":   {known(false), true},
		"they do not":            {known(true, cut(1), cut(2)), true},
		"its pod does not exist": {known(true, func(v *View) { v.Instances[0].Pod = false }), true},
		"its pod cannot start":   {known(true, func(v *View) { v.Instances[0].StartupFailure = "no image" }), true},
	}.check(t)
}

// A request accepts only the loss of what is missing, and applies only once.
func TestAdoptionAcceptsLossOnlyWhenNeeded(t *testing.T) {
	decides := func(r Request, edits ...func(*View)) Reason {
		v := sample(append(edits, ha(func(h *HA) { *h = HA{Answered: "before"} }))...)
		v.Request = r
		return Plan(v).Reason
	}
	missing := []func(*View){neverReported(2), func(v *View) { v.Instances[2].StartupFailure = "its volume is lost" }}
	loss := Request{ID: "now", Promote: "c-1", AcceptDataLoss: true}
	old, plain, nobody := loss, loss, loss
	old.ID, plain.AcceptDataLoss, nobody.Promote = "before", false, "c-9"
	cases{
		"nothing is missing":        {decides(loss), ReasonAdopting},
		"a volume is missing":       {decides(loss, missing...), ReasonPromotedWithLoss},
		"it was answered before":    {decides(old, missing...), ReasonWaitingToAdopt},
		"no loss was accepted":      {decides(plain, missing...), ReasonWaitingToAdopt},
		"there is no such instance": {decides(nobody, missing...), ReasonRequestRefused},
	}.check(t)
}

// A failover does not help if the replica would block clients for longer than the old primary does.
func TestLaggingReplicaIsNotPromoted(t *testing.T) {
	lags := func(n int, lag time.Duration) func(*View) { return serving(n, func(s *Server) { s.Lag = Of(lag) }) }
	soon := func(edits ...func(*View)) bool {
		v := sample(edits...)
		all, running, _ := electable(v)
		return opensSoon(v, all, running)
	}
	targets := func(edits ...func(*View)) int {
		v := sample(edits...)
		_, r, _ := v.primary()
		list, _ := switchoverTargets(v, r)
		return len(list)
	}
	leads := func(behind int, edits ...func(*View)) string {
		promoting := ha(func(h *HA) { h.Step, h.StepDeadline, h.Opened = stepPromote, sample().Now.Add(-1), false })
		return assessStuck(sample(append(edits, lags(behind, maxFailoverLag+1), promoting)...)).why
	}
	cases{
		"a failover takes a moment":     {soon(lags(1, maxFailoverLag), lags(2, maxFailoverLag)), true},
		"one of them is enough":         {soon(lags(1, maxFailoverLag+1), lags(2, maxFailoverLag)), true},
		"all are behind":                {soon(lags(1, maxFailoverLag+1), lags(2, maxFailoverLag+1)), false},
		"a switchover takes less":       {targets(lags(1, switchoverTimeout), lags(2, switchoverTimeout+1)), 1},
		"unless it may take longer":     {targets(lags(1, time.Minute), func(v *View) { v.Spec.SwitchoverTimeout = time.Minute }), 2},
		"the new primary has much left": {leads(0), "c-0 has a large apply backlog and cannot open, while c-1 has no such backlog"},
		"so has the other":              {leads(0, lags(1, maxFailoverLag+1)), "c-0 has a large apply backlog and cannot open, while c-2 has no such backlog"},
		"the new primary has not":       {leads(1), ""},
	}.check(t)
}

// A cooldown stored by a clock that is an hour ahead must not keep the primary on a drained node for an hour.
func TestCooldownIgnoresClockSkew(t *testing.T) {
	rests := func(left time.Duration) bool { v := sample(); return v.inCooldown(v.Now.Add(left), time.Minute) }
	switchover := func(rest time.Duration) Reason {
		return Plan(sample(func(v *View) { v.Instances[0].FenceWanted, v.HA.RestUntil = true, v.Now.Add(rest) })).Reason
	}
	joins := func(rest time.Duration) bool {
		v := sample(func(v *View) { v.HA.Resting = []Rest{{"c-2", v.Now.Add(rest)}} })
		return !v.joinBlocked(v.Instances[2])
	}
	cases{
		"it is over":                     {rests(0), false},
		"it is not":                      {rests(1), true},
		"it has begun":                   {rests(time.Minute), true},
		"that clock is ahead":            {rests(time.Minute + 1), false},
		"a primary stays for a while":    {switchover(longSwitchoverCooldown), ReasonFenceRefused},
		"and for no longer":              {switchover(longSwitchoverCooldown + 1), ReasonSwitchingOver},
		"a slow replica is out for that": {joins(slowReplicaCooldown), false},
		"and for no longer either":       {joins(slowReplicaCooldown + 1), true},
	}.check(t)
}

// A deadline stored by a clock that is minutes ahead must not block clients for that long.
func TestStepDeadlineIsCorrectedForClockSkew(t *testing.T) {
	corrected := func(step string, left time.Duration) time.Duration {
		v := sample(func(v *View) { v.HA.Step, v.HA.Target, v.HA.StepDeadline = step, "c-1", v.Now.Add(left) })
		if d := Plan(v); d.Persist != nil && d.Persist.Step == step {
			return d.Persist.StepDeadline.Sub(v.Now)
		}
		return 0
	}
	cases{
		"an election":           {corrected(stepElect, electDeadline+1), electDeadline},
		"an election in time":   {corrected(stepElect, electDeadline), time.Duration(0)},
		"a new primary":         {corrected(stepPromote, promoteDeadline+1), promoteDeadline},
		"a new primary in time": {corrected(stepPromote, promoteDeadline), time.Duration(0)},
		"a switchover":          {corrected(stepSwitchover, switchoverTimeout+1), switchoverTimeout},
		"a switchover in time":  {corrected(stepSwitchover, switchoverTimeout), time.Duration(0)},
		"not a clone":           {corrected(stepReprovision, 2*reprovisionDeadline), time.Duration(0)},
	}.check(t)
}

// A donor must stop its applier, which a replica in a long ALTER cannot do.
func TestDonorMustNotLag(t *testing.T) {
	gives := func(edits ...func(*View)) bool { v := sample(edits...); return mayDonate(v, v.Instances[1]) }
	semisync := serving(1, func(s *Server) { s.ReplicaStatus = true })
	behind := func(lag time.Duration) func(*View) { return serving(1, func(s *Server) { s.Lag = Of(lag) }) }
	cases{
		"a member":                      {gives(semisync), true},
		"it is a little behind":         {gives(semisync, behind(maxDonorLag)), true},
		"it is far behind":              {gives(semisync, behind(maxDonorLag+1)), false},
		"it has run out of space":       {gives(semisync, report(1, func(r *Report) { r.DonorSpaceLow = true })), false},
		"it lags because it is a donor": {gives(semisync, behind(time.Hour), report(1, func(r *Report) { r.Donating = true })), true},
	}.check(t)
}

// A backup can take hours, and restoring redundancy must not wait for it.
func TestCloneDoesNotWaitForABackup(t *testing.T) {
	waits := func(backup bool) bool {
		c := convergence{v: sample(report(1, func(r *Report) { r.Donating, r.BackupLease = true, backup }))}
		return c.cloneOrdered()
	}
	cases{"a donor of a clone": {waits(false), true}, "a donor of a backup": {waits(true), false}}.check(t)
}

// If a cordoned primary runs a statement for hours, a switchover attempt every minute would block writes each time.
func TestSwitchoverCooldownDependsOnCause(t *testing.T) {
	rests := func(edits ...func(*View)) time.Duration {
		late := func(v *View) {
			v.HA.Step, v.HA.Target, v.HA.StepDeadline = stepSwitchover, "c-1", v.Now.Add(-1)
			v.Instances[0].Leaving = true
		}
		d := Plan(sample(append([]func(*View){late}, edits...)...))
		if d.Reason != ReasonSwitchoverGivenUp {
			t.Fatalf("the decision is %s %v", d.Reason, d.Because)
		}
		return d.Persist.RestUntil.Sub(sample().Now)
	}
	closed := []func(*View){
		stored(0, func(m *Marker) { m.Drain, m.Open = true, false }), serving(0, func(s *Server) { s.Closed, s.Open = true, false }),
		report(1, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 8)}) }), report(2, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 8)}) }),
	}
	cases{
		"a statement did not end":       {rests(), shortSwitchoverCooldown},
		"the node is not cordoned":      {rests(func(v *View) { v.Instances[0].Leaving = false }), switchoverCooldown},
		"it had closed":                 {rests(closed...), switchoverCooldown},
		"a commit waited for a replica": {rests(serving(0, func(s *Server) { s.OldestWait = 2 * stalledCommitAge })), switchoverCooldown},
		"the next primary was lost":     {rests(func(v *View) { v.HA.Target = "c-9" }), switchoverCooldown},
	}.check(t)
}
