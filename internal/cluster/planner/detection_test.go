// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

func TestPrimaryFailureIsDetected(t *testing.T) {
	dead := func(edits ...func(*View)) bool { return assessPrimary(sample(edits...)).dead }
	hung := func(d time.Duration) func(*View) {
		return report(0, func(r *Report) { r.Hang = Hang{Kind: HangProbe, For: d} })
	}
	downFor := func(s State, d time.Duration) func(*View) {
		return report(0, func(r *Report) { r.State, r.DownFor = s, d })
	}
	patient := func(v *View) { v.Spec.FailoverDelay = time.Minute }
	closed, later := ha(promoting), ha(func(h *HA) { h.StepDeadline = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC) })
	cases{
		"it serves":                                 {dead(), false},
		"it hangs a little":                         {dead(hung(FailureThreshold - 1)), false},
		"it hangs":                                  {dead(hung(FailureThreshold)), true},
		"down, and waited for":                      {dead(patient, downFor(StateDown, time.Minute-1)), false},
		"down, and waited for long enough":          {dead(patient, downFor(StateDown, time.Minute)), true},
		"down, and its pod is to go":                {dead(patient, downFor(StateStopping, 0), report(0, func(r *Report) { r.StopRequested = true })), true},
		"it starts":                                 {dead(downFor(StateStarting, startTimeout)), false},
		"it starts for long":                        {dead(downFor(StateStarting, startTimeout+1)), true},
		"it was chosen, and starts after long":      {dead(closed, later, downFor(StateStarting, time.Hour)), false},
		"it was chosen, and does not start in time": {dead(closed, downFor(StateStarting, time.Hour)), true},
		"another step is under way":                 {dead(later, downFor(StateStarting, time.Hour)), true},
		"offline":                                   {dead(state(0, StateOffline)), true},
		"offline, chosen and told":                  {dead(closed, state(0, StateOffline)), true},
		"offline, chosen and not told":              {dead(closed, state(0, StateOffline), stored(0, func(m *Marker) { m.Role = RoleReplica })), false},
		"offline, chosen again and not told":        {dead(closed, state(0, StateOffline), stored(0, func(m *Marker) { m.Epoch = 1 })), false},
		"it has not read its marker":                {dead(state(0, StateStarting), report(0, func(r *Report) { r.Marker.ok, r.Marker.value = false, Marker{} })), false},
	}.check(t)
}

// Each write waits for every replica on the primary's list, and the list cannot change while the primary is
// unreachable.
func TestUnreachablePrimaryFailsWhenCommitsBlock(t *testing.T) {
	dead := func(edits ...func(*View)) bool {
		return assessPrimary(sample(append([]func(*View){unreachableFor(0, FailureThreshold+1)}, edits...)...)).dead
	}
	disconnected := func(n int, d time.Duration) func(*View) {
		return serving(n, func(s *Server) { s.ReceiverConnected, s.ReceiverDown = false, d })
	}
	leftOut := func(v *View) { v.HA.InSync = v.HA.InSync[:2] }
	forgotten := stored(0, func(m *Marker) { m.Members = m.Members[:2] })
	joins := func(v *View) { v.HA.Joining, v.HA.InSync = v.HA.InSync[2:], v.HA.InSync[:2] }
	cases{
		"both replicas are connected":                   {dead(), false},
		"one has just lost it":                          {dead(disconnected(2, FailureThreshold)), false},
		"one has lost it for long":                      {dead(disconnected(2, FailureThreshold+1)), true},
		"one is disconnected, and has no source":        {dead(disconnected(2, time.Minute), stored(2, func(m *Marker) { m.Source = "" })), false},
		"it was removed, and the primary does not know": {dead(disconnected(2, time.Minute), leftOut), true},
		"it was removed, and the primary knows":         {dead(disconnected(2, time.Minute), leftOut, forgotten, stored(0, func(m *Marker) { m.WaitFor = 1 })), false},
		"the primary knows, and waits for it still":     {dead(disconnected(2, time.Minute), leftOut, forgotten), true},
		"it was joining":                                {dead(disconnected(2, time.Minute), joins, forgotten, stored(0, func(m *Marker) { m.WaitFor = 1 })), true},
		"the user wants it to be waited for":            {dead(disconnected(2, time.Minute), func(v *View) { v.Spec.FailoverDelay = time.Minute }), false},
	}.check(t)
}

// A replica that only the operator cannot reach must not be removed instead of the one that blocks commits.
func TestUnreachableMemberIsRemovedOnlyIfBlocking(t *testing.T) {
	out := func(edits ...func(*View)) bool {
		waits := serving(0, func(s *Server) { s.WaitSessions, s.OldestWait = 1, 2*time.Second })
		v := sample(append([]func(*View){unreachableFor(1, FailureThreshold+1), waits}, edits...)...)
		_, p, _ := v.primary()
		_, sure := memberLost(v, p, v.HA.InSync[1])
		return sure
	}
	says := func(lacking ...string) func(*View) {
		return serving(0, func(s *Server) { s.PeerStatus = Of(PeerStatus{Lacking: lacking}) })
	}
	cases{
		"the primary has not asked yet":                {out(), false},
		"it has not, for a while":                      {out(serving(0, func(s *Server) { s.OldestWait = FailureThreshold })), false},
		"it has not, for long":                         {out(serving(0, func(s *Server) { s.OldestWait = FailureThreshold + 1 })), true},
		"it lacks nothing":                             {out(says()), false},
		"another one does":                             {out(says("c-2")), false},
		"it does":                                      {out(says("c-1")), true},
		"it lacks nothing, and was never let in":       {out(says(), serving(0, func(s *Server) { s.ConnectedReplicas = []string{"c-2"} })), true},
		"it lacks nothing, and its pod is about to go": {out(says(), func(v *View) { v.Instances[1].Deleting = true }), true},
		"it lacks nothing, and its pod does not exist": {out(says(), func(v *View) { v.Instances[1].Pod = false }), true},
		"it does, and reported a moment ago":           {out(says("c-1"), unreachableFor(1, FailureThreshold)), false},
		"no commit waits, and the primary is followed": {out(serving(0, func(s *Server) { s.WaitSessions, s.OldestWait = 0, 0 })), false},
	}.check(t)
}

// An election without answers fences the old primary and then reinstates it. Its first report still shows the fence,
// which must not be mistaken for data loss.
func TestReinstatedPrimaryIsNotLost(t *testing.T) {
	lost := func(edits ...func(*View)) bool {
		return assessPrimary(sample(append([]func(*View){state(0, StateFenced)}, edits...)...)).permanent
	}
	rests := func(d time.Duration) func(*View) { return func(v *View) { v.HA.RestUntil = v.Now.Add(d) } }
	until := func(d time.Duration) func(*View) {
		return func(v *View) { promoting(&v.HA); v.HA.StepDeadline = v.Now.Add(d) }
	}
	cases{
		"it says that it cannot lead":        {lost(), true},
		"it was fenced by order":             {lost(stored(0, func(m *Marker) { m.Role = RoleFenced })), false},
		"it was reinstated":                  {lost(rests(electionCooldown)), false},
		"it was reinstated some seconds ago": {lost(rests(0)), true},
		"a switchover was aborted before":    {lost(rests(electionCooldown + 1)), true},
		"it was chosen":                      {lost(until(0)), false},
		"it was chosen, and does not lead":   {lost(until(-1)), true},
	}.check(t)
}

func TestFailoverRequiresTwoWitnesses(t *testing.T) {
	dead := func(silence time.Duration, edits ...func(*View)) bool {
		return assessPrimary(sample(append(edits, unreachableFor(0, silence))...)).dead
	}
	cut := func(n int) func(*View) { return serving(n, func(s *Server) { s.ReceiverConnected = false }) }
	outside := ha(func(h *HA) { h.InSync = h.InSync[:1] })
	cases{
		"the operator alone":                   {dead(time.Minute), false},
		"one still receives":                   {dead(time.Minute, cut(1)), false},
		"no replica receives":                  {dead(time.Minute, cut(1), cut(2)), true},
		"no replica has received for a moment": {dead(FailureThreshold, cut(1), cut(2)), false},
		"no replica is in sync":                {dead(time.Minute, cut(1), cut(2), outside), false},
		"only one of them was in sync":         {dead(time.Minute, cut(1), cut(2), ha(func(h *HA) { h.InSync = h.InSync[:2] })), true},
		"waited for":                           {dead(time.Minute, cut(1), cut(2), func(v *View) { v.Spec.FailoverDelay = time.Minute }), false},
	}.check(t)
}

// If a recreated pod got a new failure threshold, writes would wait about seven seconds after a container is killed,
// instead of one second when no pod is recreated.
func TestRecreatedPodGetsNoNewTimeout(t *testing.T) {
	recreated := func(n int) func(*View) { return func(v *View) { neverReported(n)(v); v.Instances[n].Recreated = true } }
	cut := func(n int) func(*View) { return serving(n, func(s *Server) { s.ReceiverConnected = false }) }
	dead := func(edits ...func(*View)) bool { return assessPrimary(sample(edits...)).dead }
	patient := func(v *View) { v.Spec.FailoverDelay = time.Second }
	leftOut := func(edits ...func(*View)) bool {
		v := sample(edits...)
		_, sure := memberLost(v, v.Instances[0].Report.value, v.HA.InSync[2])
		return sure
	}
	missed := serving(0, func(s *Server) { s.ConnectedReplicas = []string{"c-1"} })
	waits := serving(0, func(s *Server) { s.WaitSessions, s.OldestWait = 1, 2*stalledCommitAge })
	cases{
		"a primary without connected replicas": {dead(recreated(0), cut(1), cut(2)), true},
		"not while one does":                   {dead(recreated(0), cut(1)), false},
		"not one that was never watched":       {dead(neverReported(0), cut(1), cut(2)), false},
		"whatever the delay":                   {dead(recreated(0), cut(1), cut(2), patient), true},
		"as one without a pod":                 {dead(neverReported(0), cut(1), cut(2), patient, func(v *View) { v.Instances[0].Pod = false }), true},
		"a replica that the primary misses":    {leftOut(recreated(2), missed), true},
		"not one that is connected":            {leftOut(recreated(2)), false},
		"nor when commits wait for whomever":   {leftOut(recreated(2), waits), false},
		"nor one that was never watched":       {leftOut(neverReported(2), missed), false},
	}.check(t)
}

// If the primary is partitioned from replicas that can reach each other, writes must not wait for the partition to
// end.
func TestIsolatedPrimaryIsReplaced(t *testing.T) {
	dead := func(edits ...func(*View)) bool { return assessIsolated(sample(edits...)).dead }
	cut := func(n int, down time.Duration) func(*View) {
		return serving(n, func(s *Server) { s.ReceiverConnected, s.ReceiverDown = false, down })
	}
	patient := func(v *View) { v.Spec.FailoverDelay = time.Minute }
	one, both := cut(1, time.Minute), func(v *View) { cut(1, time.Minute)(v); cut(2, time.Minute)(v) }
	cases{
		"all are connected":          {dead(), false},
		"one is not":                 {dead(one), false},
		"none is":                    {dead(both), true},
		"none has been for a moment": {dead(cut(1, FailureThreshold), cut(2, FailureThreshold)), false},
		"waited for":                 {dead(patient, cut(1, time.Minute-1), cut(2, time.Minute-1)), false},
		"waited for long enough":     {dead(patient, both), true},
		"it may go on alone":         {dead(both, ha(func(h *HA) { h.MinInSync = 1 })), false},
		"it is silent itself":        {dead(both, unreachableFor(0, time.Minute)), false},
		"its disk hangs":             {dead(both, report(0, func(r *Report) { r.Hang.Kind = HangDisk })), false},
		"it has not opened":          {dead(both, ha(func(h *HA) { h.Opened = false })), false},
		"the others are too few":     {dead(both, state(2, StateDown)), false},
		// The stored minInSync may be higher than the spec's, which takes effect next.
		"fewer will do": {dead(storedMinInSync(3), one), false},
		// Two more instances could replicate from a new primary, but could also join this one.
		"one is stopping, but connected": {dead(storedMinInSync(3), fiveInstances, report(2, func(r *Report) { r.StopRequested = true })), false},
	}.check(t)
}

// fiveInstances adds two replicas that are not in sync yet, and sets minInSync to 3.
func fiveInstances(v *View) {
	for n := 3; n < 5; n++ {
		i := v.Instances[2]
		i.Name, i.Ordinal = fmt.Sprintf("c-%d", n), n
		v.Instances = append(v.Instances, i)
	}
	v.Spec.Replicas, v.Spec.MinInSync = 5, 3
}

func storedMinInSync(n int) func(*View) { return ha(func(h *HA) { h.MinInSync = n }) }

// A new primary needs a copy in place of a member that was reset and has errant transactions. The member cannot be
// removed before the primary opens, so it must be possible to re-clone it while it is in the set.
func TestResetMemberMayBeDiscardedBeforeOpen(t *testing.T) {
	gives := func(edits ...func(*View)) bool {
		more := report(1, func(r *Report) {
			r.Errant, r.Intact = Of(gtid.MustParse("00000000-0000-0000-0000-0000000000aa:1")), false
		})
		v := sample(append([]func(*View){ha(func(h *HA) { h.Opened, h.Step = false, stepPromote }), more}, edits...)...)
		return v.mayDiscard(v.Instances[1])
	}
	cases{
		"another holds all":      {gives(), true},
		"no other does":          {gives(state(2, StateDown)), false},
		"it may be the next":     {gives(report(1, func(r *Report) { r.Intact = true })), false},
		"the primary is open":    {gives(ha(func(h *HA) { h.Opened = true })), false},
		"errantPolicy is Manual": {gives(func(v *View) { v.Spec.KeepErrant = true }), false},
	}.check(t)
}

func TestAckListAdmitsCloseReplicas(t *testing.T) {
	force := func(edits ...func(*View)) int {
		v := sample(edits...)
		_, r, _ := v.primary()
		c := convergence{v: v, report: r}
		return c.currentAckCount(v.marker(0))
	}
	followsClosely := func(lacks int) bool {
		return isClose(Report{GTID: Of(GTIDs{Executed: numbers(1, lacks+1)})}, Report{GTID: Of(GTIDs{Executed: numbers(1, 1)})}, growSlack)
	}
	follow := func(down time.Duration, edits ...func(*View)) bool {
		v := sample(append(edits, ha(func(h *HA) { h.InSync = h.InSync[:1] }), serving(1, func(s *Server) { s.ReceiverConnected, s.ReceiverDown = false, down }))...)
		_, r, _ := v.primary()
		c := convergence{v: v, report: r}
		return c.mayReplicate(v.Instances[1])
	}
	joins := func(edits ...func(*View)) bool {
		v := sample(edits...)
		_, r, _ := v.primary()
		return mayJoin(v, r, v.Instances[1])
	}
	// An applier error is reported only once it persists, and until then the lag is unknown.
	fails := serving(1, func(s *Server) { s.Lag = Known[time.Duration]{} })
	cases{
		"what mysqld was told":                 {force(serving(0, func(s *Server) { s.WaitFor = 3 })), 3},
		"the stored count, with semi-sync off": {force(serving(0, func(s *Server) { s.WaitFor, s.SourceEnabled = 3, false })), 2},
		"a replica that is close":              {followsClosely(growSlack), true},
		"a replica that is not":                {followsClosely(growSlack + 1), false},
		"a connection lost a moment ago":       {follow(FailureThreshold), true},
		"a connection lost before":             {follow(FailureThreshold + 1), false},
		"one that has caught up":               {joins(), true},
		"one whose applier has just failed":    {joins(fails), false},
		"a clone donor":                        {joins(fails, report(1, func(r *Report) { r.Donating = true })), true},
		"one that is to be fenced":             {follow(0, func(v *View) { v.Instances[1].FenceWanted = true }), false},
		"an open primary is available":         {availability(Report{Server: Of(Server{Open: true})}).value, true},
		"a closed one is not":                  {availability(Report{Server: Of(Server{})}).value, false},
	}.check(t)
}

func TestJoinClearsObsoleteState(t *testing.T) {
	join := func(edits ...func(*View)) HA {
		v := sample(append([]func(*View){ha(func(h *HA) {
			h.InSync, h.Joining, h.Discarded = []Member{h.InSync[0], h.InSync[2]}, []Member{h.InSync[1]}, numbers(50, 50)
		})}, edits...)...)
		d, _ := addMember(v)
		return *d.Persist
	}
	more := func(v *View) { v.Spec.Replicas = 4 }
	cloned := func(step string) func(*View) {
		return ha(func(h *HA) { h.Reprovision, h.Step = Member{"c-1", "old"}, step })
	}
	late := sample(ha(func(h *HA) { h.InSync, h.Joining = h.InSync[:1], []Member{{"c-1", "old"}, {"c-2", "ic-2"}} }))
	d, _ := joinMember(late)
	cases{
		"the discarded set, when all are in sync": {join().Discarded.IsEmpty(), true},
		"not while an instance is missing":        {join(more).Discarded.IsEmpty(), false},
		"the clone that it was":                   {join(cloned(stepReprovision)).Reprovision, Member{}},
		"with its step":                           {join(cloned(stepReprovision)).Step, ""},
		"but with no other":                       {join(cloned(stepSwitchover)).Step, stepSwitchover},
		"the data that this instance had before":  {d.Persist.Joining, []Member{{"c-2", "ic-2"}, {"c-1", "ic-1"}}},
	}.check(t)
}

func TestErrantTransactionsAreDetected(t *testing.T) {
	more := func(edits ...func(*View)) bool {
		v := sample(edits...)
		_, r, _ := v.primary()
		return mayHaveMore(r, v.Instances[1])
	}
	own := report(1, func(r *Report) { r.GTID.value.Received = numbers(10, 10) })
	none := report(1, func(r *Report) { r.Errant = Of(numbers(1, 1).Subtract(numbers(1, 1))) })
	spares := func(edits ...func(*View)) bool {
		v := sample(append(edits, ha(func(h *HA) { h.Opened = false }))...)
		_, r, _ := v.primary()
		return hasSpareCopy(v, r)
	}
	cut := func(n int) func(*View) { return serving(n, func(s *Server) { s.ReceiverConnected = false }) }
	cases{
		"nothing":                               {more(), false},
		"something, by comparing what both say": {more(own), true},
		"nothing, by its own report":            {more(own, none), false},
		"something, by its own report":          {more(errantOn(1)), true},
		"unknown":                               {more(report(1, func(r *Report) { r.GTID.ok = false })), true},
		"a copy is spare while another has all": {spares(cut(1)), true},
		"not when no other has":                 {spares(cut(1), cut(2)), false},
	}.check(t)
}

func TestHungMemberIsRemovedWhenCommitsWait(t *testing.T) {
	gone := func(lasts time.Duration) bool {
		v := sample(serving(0, func(s *Server) { s.OldestWait = time.Minute }), report(1, func(r *Report) { r.Hang = Hang{Kind: HangDisk, For: lasts} }))
		_, primary, _ := v.primary()
		_, sure := memberLost(v, primary, v.Instances[1].member())
		return sure
	}
	cases{
		"for the failure threshold": {gone(FailureThreshold), false},
		"longer":                    {gone(FailureThreshold + 1), true},
	}.check(t)
}

// A pause starts when a primary change has ended, or at the latest shortly after its deadline.
func TestPauseWaitsForPrimaryChange(t *testing.T) {
	now := sample().Now
	waits := func(step string, since time.Duration) bool {
		return HA{Step: step, StepDeadline: now.Add(-since)}.ChangeEndsSoon(now)
	}
	cases{
		"an election":          {waits(stepElect, -1), true},
		"a new primary":        {waits(stepPromote, -1), true},
		"a switchover":         {waits(stepSwitchover, pauseGrace-1), true},
		"not one that hangs":   {waits(stepSwitchover, pauseGrace), false},
		"not a clone":          {waits(stepReseed, -1), false},
		"nothing is under way": {waits("", 0), false},
	}.check(t)
}

// The members have confirmed the data of an open primary. Before it opens, its volume may be an older copy.
func TestRestoredPrimaryIsDetectedByOwnGTIDs(t *testing.T) {
	wrote := stored(0, func(m *Marker) { m.Incarnation = strings.Repeat("0", 24) })
	closed := serving(0, func(s *Server) { s.Open = false })
	before := ha(func(h *HA) { h.Discarded = numbers(20, 20) })
	accepted := ha(func(h *HA) { h.Kept = []Member{{"c-2", anyIncarnation}} })
	restored := func(edits ...func(*View)) bool {
		v := sample(append(edits, errantOn(2))...)
		return whyLacksOwnGTIDs(v, v.Instances[0]) != ""
	}
	cases{
		"an open primary goes on":           {restored(wrote), false},
		"a closed one does not":             {restored(wrote, closed), true},
		"unless it lacks what others did":   {restored(closed), false},
		"or what was discarded before":      {restored(wrote, closed, before), false},
		"or what the user accepted to lose": {restored(wrote, closed, accepted), false},
	}.check(t)
}

// A replica that skipped a transaction never becomes intact by catching up, so the message must not suggest waiting.
func TestSkippedTransactionsHaveOwnMessage(t *testing.T) {
	doubted := report(1, func(r *Report) { r.Intact = false })
	skipped := stored(1, func(m *Marker) { m.SkippedTransactions = true })
	says := func(edits ...func(*View)) string {
		v := sample(append(edits, doubted)...)
		r, _ := v.Instances[1].live()
		return whyNotAcking(v.Instances[1], r, v.HA.InSync[1])
	}
	refused := func(edits ...func(*View)) string {
		v := sample(append(edits, doubted)...)
		return unelectable(v, v.HA.InSync[1])
	}
	const reset, skippedMessage = "c-1 had an unclean node or pod shutdown, or has a truncated or damaged relay log, and ", "c-1 has skipped transactions and lacks their changes until it is re-cloned"
	cases{
		"a member after a reset":        {says(), reset + "has not caught up since"},
		"a member that skipped some":    {says(skipped), skippedMessage},
		"a candidate after a reset":     {refused(), reset + "may lack the last transactions it acknowledged"},
		"a candidate that skipped some": {refused(skipped), skippedMessage},
	}.check(t)
}

func TestLateMemberTakesOverWhenNeeded(t *testing.T) {
	passed := func(after time.Duration, edits ...func(*View)) bool {
		lately := ha(func(h *HA) { promoting(h); h.StepDeadline = sample().Now.Add(promoteDeadline - after) })
		return assessPassedOver(sample(append(edits, lately)...)).dead
	}
	const soon, overdue = openGracePeriod + 1, promoteDeadline + 1
	cases{
		"it has more, and no other can replicate": {passed(soon, errantOn(1), unreachableFor(2, time.Hour)), true},
		"it is being rewound":                     {passed(soon, errantOn(1), state(1, StateOffline), unreachableFor(2, time.Hour)), false},
		"that takes too long":                     {passed(overdue, errantOn(1), state(1, StateOffline), unreachableFor(2, time.Hour)), true},
		"another has not reported yet":            {passed(soon, errantOn(1), neverReported(2)), false},
		"both have":                               {passed(soon, errantOn(1), errantOn(2)), true},
		"another can follow":                      {passed(soon, errantOn(1)), false},
		"the primary may open yet":                {passed(openGracePeriod, errantOn(1), unreachableFor(2, time.Hour)), false},
		"it has no more":                          {passed(soon, unreachableFor(2, time.Hour)), false},
		"it may lack acknowledged ones":           {passed(soon, errantOn(1), unreachableFor(2, time.Hour), report(1, func(r *Report) { r.Intact = false })), false},
	}.check(t)
}

// Without the wait, a late member that has more would make the others close one after another when two of five are
// lost.
func TestElectionWaitsForRequiredMember(t *testing.T) {
	promotes := func(after time.Duration, edits ...func(*View)) bool {
		begun := ha(func(h *HA) { h.Step, h.StepDeadline = stepElect, sample().Now.Add(electDeadline-after) })
		answered := stored(1, func(m *Marker) { m.Source, m.Acking = "", false })
		d, _ := elect(sample(append([]func(*View){begun, answered, unreachableFor(0, time.Hour)}, edits...)...))
		return d.Reason == ReasonPromoting
	}
	more := report(2, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 99)}) })
	const late, over = electAnswerTimeout + 1, electDeadline + 1
	cases{
		"the other may answer yet": {promotes(electAnswerTimeout), false},
		"it is late":               {promotes(late), true},
		"it has more":              {promotes(late, more), false},
		"and never answers":        {promotes(over, more), true},
		"and the old one is back":  {promotes(late, more, unreachableFor(0, 0)), true},
		"and is not needed":        {promotes(late, more, func(v *View) { v.Spec.Preferred = true }), true},
	}.check(t)
}

// Its relay log may have lost acknowledged writes. Only an intact member can prove that it has not.
func TestResetPrimaryNeedsIntactWitness(t *testing.T) {
	reset := func(n int) func(*View) { return report(n, func(r *Report) { r.Intact = false }) }
	lacks := func(edits ...func(*View)) bool {
		v := sample(append([]func(*View){reset(0), neverReported(2), ha(promoting)}, edits...)...)
		p, r, _ := v.primary()
		return mayLack(v, p, r)
	}
	opened := ha(func(h *HA) { h.Opened, h.Step = true, "" })
	cases{
		"a member that has no more":                 {lacks(), false},
		"one that has more":                         {lacks(report(1, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 10)}) })), true},
		"one that is silent":                        {lacks(unreachableFor(1, time.Minute)), true},
		"one that was reset too":                    {lacks(reset(1)), true},
		"one that holds other data now":             {lacks(stored(1, func(m *Marker) { m.Incarnation = "new" })), true},
		"one that does not know its sets":           {lacks(report(1, func(r *Report) { r.GTID = Known[GTIDs]{} })), true},
		"it has its order, and is still not intact": {lacks(opened), true},
		"its order has not taken effect":            {lacks(opened, report(0, func(r *Report) { r.AppliedRevision = 0 })), false},
	}.check(t)
}

func TestRecoveringPrimaryIsReplacedOnlyByEnoughMembers(t *testing.T) {
	worth := func(minInSync int) bool {
		v := sample(state(0, StateStarting), func(v *View) { v.Spec.MinInSync = minInSync })
		for n := 1; n < 3; n++ { // no replica would open soon
			report(n, func(r *Report) { r.GTID = Of(GTIDs{Received: numbers(1, 1000*growSlack)}) })(&v)
			serving(n, func(s *Server) { s.Lag = Of(time.Hour) })(&v)
		}
		return worthElecting(v, assessment{dead: true, downFor: waitForPrimary + 1})
	}
	cases{"just enough": {worth(2), true}, "one too few": {worth(3), false}}.check(t)
}

func TestFirstReportIsAwaitedForFailureThreshold(t *testing.T) {
	awaited := func(d time.Duration) bool { return sample(neverReported(2), unreachableFor(2, d)).awaitsFirstReport() }
	cases{"so long": {awaited(FailureThreshold), true}, "no longer": {awaited(FailureThreshold + 1), false}}.check(t)
}

func TestCommitsDoNotWaitForAReplicaThatIsCatchingUp(t *testing.T) {
	isNew := serving(2, func(s *Server) { s.ReceiverIsNew = true })
	joins := func(behind int, edits ...func(*View)) bool {
		_, does := joinMember(sample(append(edits, ha(func(h *HA) { h.InSync = h.InSync[:2] }),
			report(0, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 1+behind)}) }),
			report(2, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 1)}) }))...))
		return does
	}
	cases{
		"it has caught up":    {joins(newReceiverSlack, isNew), true},
		"it is catching up":   {joins(newReceiverSlack+1, isNew), false},
		"its time has passed": {joins(newReceiverSlack + 1), true},
	}.check(t)
}

// An election would otherwise rank a member that has a part of a transaction as high as one that has all of it.
func TestReplicaDoesNotHoldWhatItOnlyOwns(t *testing.T) {
	holds := func(role Role) bool {
		v := sample(stored(1, func(m *Marker) { m.Role = role }), report(1, func(r *Report) { r.GTID = Of(GTIDs{Owned: numbers(1, 1)}) }))
		return !v.Instances[1].held().IsEmpty()
	}
	cases{
		"a primary":                      {holds(RolePrimary), true},
		"a primary that is being fenced": {holds(RoleFenced), true},
		"a replica":                      {holds(RoleReplica), false},
	}.check(t)
}
