// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
)

func TestWhenThePrimaryIsDead(t *testing.T) {
	dead := func(edits ...func(*View)) bool { return judge(sample(edits...)).dead }
	hung := func(d time.Duration) func(*View) {
		return report(0, func(r *Report) { r.Hang = Hang{Kind: HangProbe, For: d} })
	}
	downFor := func(s State, d time.Duration) func(*View) {
		return report(0, func(r *Report) { r.State, r.DownFor = s, d })
	}
	patient := func(v *View) { v.Spec.FailoverDelay = time.Minute }
	closed, later := ha(promoting), ha(func(h *HA) { h.StepDeadline = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC) })
	asked{
		"it serves":                                 {dead(), false},
		"it hangs a little":                         {dead(hung(FailureThreshold - 1)), false},
		"it hangs":                                  {dead(hung(FailureThreshold)), true},
		"down, and waited for":                      {dead(patient, downFor(StateDown, time.Minute-1)), false},
		"down, and waited for long enough":          {dead(patient, downFor(StateDown, time.Minute)), true},
		"down, and its pod is to go":                {dead(patient, downFor(StateStopping, 0), report(0, func(r *Report) { r.StopRequested = true })), true},
		"it starts":                                 {dead(downFor(StateStarting, startPatience)), false},
		"it starts for long":                        {dead(downFor(StateStarting, startPatience+1)), true},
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

// Each write waits for all on the primary's list, and while it does not hear the operator nobody can change that.
func TestWhenASilentPrimaryCanAcknowledgeNothing(t *testing.T) {
	dead := func(edits ...func(*View)) bool {
		return judge(sample(append([]func(*View){silentFor(0, FailureThreshold+1)}, edits...)...)).dead
	}
	deaf := func(n int, d time.Duration) func(*View) {
		return serving(n, func(s *Server) { s.ReceiverConnected, s.ReceiverDown = false, d })
	}
	leftOut := func(v *View) { v.HA.InSync = v.HA.InSync[:2] }
	forgotten := stored(0, func(m *Marker) { m.Members = m.Members[:2] })
	joins := func(v *View) { v.HA.Joining, v.HA.InSync = v.HA.InSync[2:], v.HA.InSync[:2] }
	asked{
		"both replicas hear it":                     {dead(), false},
		"one has just lost it":                      {dead(deaf(2, FailureThreshold)), false},
		"one has lost it for long":                  {dead(deaf(2, FailureThreshold+1)), true},
		"one has lost it, and is not to follow it":  {dead(deaf(2, time.Minute), stored(2, func(m *Marker) { m.Source = "" })), false},
		"it was left out, and nobody could say so":  {dead(deaf(2, time.Minute), leftOut), true},
		"it was left out, and the primary knows":    {dead(deaf(2, time.Minute), leftOut, forgotten, stored(0, func(m *Marker) { m.WaitFor = 1 })), false},
		"the primary knows, and waits for it still": {dead(deaf(2, time.Minute), leftOut, forgotten), true},
		"it was joining":                            {dead(deaf(2, time.Minute), joins, forgotten, stored(0, func(m *Marker) { m.WaitFor = 1 })), true},
		"the user wants it to be waited for":        {dead(deaf(2, time.Minute), func(v *View) { v.Spec.FailoverDelay = time.Minute }), false},
	}.check(t)
}

// A replica that only the operator does not hear was left out in the place of the one for whom commits waited.
func TestForWhomCommitsWait(t *testing.T) {
	out := func(edits ...func(*View)) bool {
		waits := serving(0, func(s *Server) { s.WaitSessions, s.OldestWait = 1, 2*time.Second })
		v := sample(append([]func(*View){silentFor(1, FailureThreshold+1), waits}, edits...)...)
		_, p, _ := v.primary()
		_, sure := lost(v, p, v.HA.InSync[1])
		return sure
	}
	says := func(lacking ...string) func(*View) {
		return serving(0, func(s *Server) { s.Hearsay = Of(Hearsay{Lacking: lacking}) })
	}
	asked{
		"the primary has not asked yet":                {out(), false},
		"it has not, for a while":                      {out(serving(0, func(s *Server) { s.OldestWait = FailureThreshold })), false},
		"it has not, for long":                         {out(serving(0, func(s *Server) { s.OldestWait = FailureThreshold + 1 })), true},
		"it lacks nothing":                             {out(says()), false},
		"another one does":                             {out(says("c-2")), false},
		"it does":                                      {out(says("c-1")), true},
		"it lacks nothing, and was never let in":       {out(says(), serving(0, func(s *Server) { s.Followers = []string{"c-2"} })), true},
		"it lacks nothing, and its pod is about to go": {out(says(), func(v *View) { v.Instances[1].Deleting = true }), true},
		"it lacks nothing, and its pod does not exist": {out(says(), func(v *View) { v.Instances[1].Pod = false }), true},
		"it does, and was heard a moment ago":          {out(says("c-1"), silentFor(1, FailureThreshold)), false},
		"no commit waits, and the primary is followed": {out(serving(0, func(s *Server) { s.WaitSessions, s.OldestWait = 0, 0 })), false},
	}.check(t)
}

// An election that nobody answered fenced the old primary, and told it to go on: it was said to have lost its data, because its
// first word after that was still about the fence.
func TestAPrimaryThatWasFencedAMomentAgoIsNotGivenUp(t *testing.T) {
	lost := func(edits ...func(*View)) bool {
		return judge(sample(append([]func(*View){state(0, StateFenced)}, edits...)...)).hopeless
	}
	rests := func(d time.Duration) func(*View) { return func(v *View) { v.HA.RestUntil = v.Now.Add(d) } }
	until := func(d time.Duration) func(*View) {
		return func(v *View) { promoting(&v.HA); v.HA.StepDeadline = v.Now.Add(d) }
	}
	asked{
		"it says that it cannot lead":      {lost(), true},
		"it was fenced by order":           {lost(stored(0, func(m *Marker) { m.Role = RoleFenced })), false},
		"it was told to go on":             {lost(rests(restAfterElection)), false},
		"it was told so some seconds ago":  {lost(rests(0)), true},
		"a switchover was given up before": {lost(rests(restAfterElection + 1)), true},
		"it was chosen":                    {lost(until(0)), false},
		"it was chosen, and does not lead": {lost(until(-1)), true},
	}.check(t)
}

func TestSilenceTakesTwoWitnesses(t *testing.T) {
	dead := func(silence time.Duration, edits ...func(*View)) bool {
		return judge(sample(append(edits, silentFor(0, silence))...)).dead
	}
	cut := func(n int) func(*View) { return serving(n, func(s *Server) { s.ReceiverConnected = false }) }
	outside := ha(func(h *HA) { h.InSync = h.InSync[:1] })
	asked{
		"the operator alone":                         {dead(time.Minute), false},
		"one still receives":                         {dead(time.Minute, cut(1)), false},
		"nobody receives":                            {dead(time.Minute, cut(1), cut(2)), true},
		"nobody receives since a moment":             {dead(FailureThreshold, cut(1), cut(2)), false},
		"nobody who is in sync was there to receive": {dead(time.Minute, cut(1), cut(2), outside), false},
		"only one of them was in sync":               {dead(time.Minute, cut(1), cut(2), ha(func(h *HA) { h.InSync = h.InSync[:2] })), true},
		"waited for":                                 {dead(time.Minute, cut(1), cut(2), func(v *View) { v.Spec.FailoverDelay = time.Minute }), false},
	}.check(t)
}

// A container was killed and its pod made anew at once. The new pod got the time of one that falls silent, after the old one, and again
// when it had an address: writes waited for seven seconds, where they wait for one when no pod comes.
func TestARecreatedPodIsNotWaitedForLongerThanNone(t *testing.T) {
	recreated := func(n int) func(*View) { return func(v *View) { unheard(n)(v); v.Instances[n].Recreated = true } }
	cut := func(n int) func(*View) { return serving(n, func(s *Server) { s.ReceiverConnected = false }) }
	dead := func(edits ...func(*View)) bool { return judge(sample(edits...)).dead }
	patient := func(v *View) { v.Spec.FailoverDelay = time.Second }
	leftOut := func(edits ...func(*View)) bool {
		v := sample(edits...)
		_, sure := lost(v, v.Instances[0].Report.value, v.HA.InSync[2])
		return sure
	}
	missed := serving(0, func(s *Server) { s.Followers = []string{"c-1"} })
	waits := serving(0, func(s *Server) { s.WaitSessions, s.OldestWait = 1, 2*stalled })
	asked{
		"a primary that nobody receives from": {dead(recreated(0), cut(1), cut(2)), true},
		"not while one does":                  {dead(recreated(0), cut(1)), false},
		"not one that nobody has listened to": {dead(unheard(0), cut(1), cut(2)), false},
		"whatever the delay":                  {dead(recreated(0), cut(1), cut(2), patient), true},
		"as one without a pod":                {dead(unheard(0), cut(1), cut(2), patient, func(v *View) { v.Instances[0].Pod = false }), true},
		"a replica that the primary misses":   {leftOut(recreated(2), missed), true},
		"not one that is connected":           {leftOut(recreated(2)), false},
		"nor when commits wait for whomever":  {leftOut(recreated(2), waits), false},
		"nor one that nobody has listened to": {leftOut(unheard(2), missed), false},
	}.check(t)
}

// The network between the primary and its replicas was broken, and writes waited for as long, although the replicas heard each other.
func TestAPrimaryThatNoReplicaHearsIsReplaced(t *testing.T) {
	dead := func(edits ...func(*View)) bool { return judgeAlone(sample(edits...)).dead }
	cut := func(n int, down time.Duration) func(*View) {
		return serving(n, func(s *Server) { s.ReceiverConnected, s.ReceiverDown = false, down })
	}
	patient := func(v *View) { v.Spec.FailoverDelay = time.Minute }
	one, both := cut(1, time.Minute), func(v *View) { cut(1, time.Minute)(v); cut(2, time.Minute)(v) }
	asked{
		"all hear it":                {dead(), false},
		"one does not":               {dead(one), false},
		"nobody does":                {dead(both), true},
		"nobody does since a moment": {dead(cut(1, FailureThreshold), cut(2, FailureThreshold)), false},
		"waited for":                 {dead(patient, cut(1, time.Minute-1), cut(2, time.Minute-1)), false},
		"waited for long enough":     {dead(patient, both), true},
		"it may go on alone":         {dead(both, ha(func(h *HA) { h.MinInSync = 1 })), false},
		"it is silent itself":        {dead(both, silentFor(0, time.Minute)), false},
		"its disk hangs":             {dead(both, report(0, func(r *Report) { r.Hang.Kind = HangDisk })), false},
		"it has not opened":          {dead(both, ha(func(h *HA) { h.Opened = false })), false},
		"the others are too few":     {dead(both, state(2, StateDown)), false},
		// The bound that is stored may be above that of the spec, which is in force next.
		"fewer will do": {dead(bound(3), one), false},
		// Two more could follow another primary, and join this one as well.
		"one leaves, and hears it": {dead(bound(3), five, report(2, func(r *Report) { r.StopRequested = true })), false},
	}.check(t)
}

// five adds two replicas that are not in sync yet, and wants three that are.
func five(v *View) {
	for n := 3; n < 5; n++ {
		i := v.Instances[2]
		i.Name, i.Ordinal = fmt.Sprintf("c-%d", n), n
		v.Instances = append(v.Instances, i)
	}
	v.Spec.Replicas, v.Spec.MinInSync = 5, 3
}

func bound(n int) func(*View) { return ha(func(h *HA) { h.MinInSync = n }) }

// A new primary needed a copy in the place of a member that had been reset and had more than it. That could not be cut, nor cloned over,
// since it was in the set; and it could not be left out, since the primary had not opened.
func TestWhoCannotLeadIsGivenUpForOneWhoCanFollow(t *testing.T) {
	gives := func(edits ...func(*View)) bool {
		more := report(1, func(r *Report) {
			r.Errant, r.Intact = Of(gtid.MustParse("00000000-0000-0000-0000-0000000000aa:1")), false
		})
		v := sample(append([]func(*View){ha(func(h *HA) { h.Opened, h.Step = false, stepPromote }), more}, edits...)...)
		return v.mayGiveUp(v.Instances[1])
	}
	asked{
		"another holds all":        {gives(), true},
		"nobody else does":         {gives(state(2, StateDown)), false},
		"it may be the next":       {gives(report(1, func(r *Report) { r.Intact = true })), false},
		"the primary is open":      {gives(ha(func(h *HA) { h.Opened = true })), false},
		"a person must look at it": {gives(func(v *View) { v.Spec.KeepErrant = true }), false},
	}.check(t)
}

func TestWhatAPrimaryWaitsFor(t *testing.T) {
	force := func(edits ...func(*View)) int {
		v := sample(edits...)
		_, r, _ := v.primary()
		c := convergence{v: v, report: r}
		return c.inForce(v.marker(0))
	}
	followsClosely := func(lacks int) bool {
		return isClose(Report{GTID: Of(GTIDs{Executed: numbers(1, lacks+1)})}, Report{GTID: Of(GTIDs{Executed: numbers(1, 1)})})
	}
	follow := func(down time.Duration, edits ...func(*View)) bool {
		v := sample(append(edits, ha(func(h *HA) { h.InSync = h.InSync[:1] }), serving(1, func(s *Server) { s.ReceiverConnected, s.ReceiverDown = false, down }))...)
		_, r, _ := v.primary()
		c := convergence{v: v, report: r}
		return c.mayFollow(v.Instances[1])
	}
	joins := func(edits ...func(*View)) bool {
		v := sample(edits...)
		_, r, _ := v.primary()
		return mayJoin(v, r, v.Instances[1])
	}
	// An error of an applier is told only once it stands, and until then nobody knows how far it is behind.
	fails := serving(1, func(s *Server) { s.Lag = Known[time.Duration]{} })
	asked{
		"what mysqld was told":              {force(serving(0, func(s *Server) { s.WaitFor = 3 })), 3},
		"nothing, when it waits for nobody": {force(serving(0, func(s *Server) { s.WaitFor, s.SourceEnabled = 3, false })), 2},
		"a replica that is close":           {followsClosely(growSlack), true},
		"a replica that is not":             {followsClosely(growSlack + 1), false},
		"a connection lost a moment ago":    {follow(FailureThreshold), true},
		"a connection lost before":          {follow(FailureThreshold + 1), false},
		"one that has caught up":            {joins(), true},
		"one whose applier has just failed": {joins(fails), false},
		"one that lends its data":           {joins(fails, report(1, func(r *Report) { r.Lending = true })), true},
		"one that is to be fenced":          {follow(0, func(v *View) { v.Instances[1].FenceWanted = true }), false},
		"an open primary is available":      {availability(Report{Server: Of(Server{Open: true})}).value, true},
		"a closed one is not":               {availability(Report{Server: Of(Server{})}).value, false},
	}.check(t)
}

func TestWhatLeavesWithAMemberThatJoins(t *testing.T) {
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
	asked{
		"what was discarded, when everybody is in sync": {join().Discarded.IsEmpty(), true},
		"not while somebody is missing":                 {join(more).Discarded.IsEmpty(), false},
		"the clone that it was":                         {join(cloned(stepReprovision)).Reprovision, Member{}},
		"with its step":                                 {join(cloned(stepReprovision)).Step, ""},
		"but with no other":                             {join(cloned(stepSwitchover)).Step, stepSwitchover},
		"the data that this instance had before":        {d.Persist.Joining, []Member{{"c-2", "ic-2"}, {"c-1", "ic-1"}}},
	}.check(t)
}

func TestWhatAReplicaHasMore(t *testing.T) {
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
		return spare(v, r)
	}
	cut := func(n int) func(*View) { return serving(n, func(s *Server) { s.ReceiverConnected = false }) }
	asked{
		"nothing":                               {more(), false},
		"something, by comparing what both say": {more(own), true},
		"nothing, by its own word":              {more(own, none), false},
		"something, by its own word":            {more(errantOn(1)), true},
		"unknown":                               {more(report(1, func(r *Report) { r.GTID.ok = false })), true},
		"a copy is spare while another has all": {spares(cut(1)), true},
		"none is when nobody has":               {spares(cut(1), cut(2)), false},
	}.check(t)
}

func TestAHangThatKeepsCommitsWaitingIsNotForgivenForLong(t *testing.T) {
	gone := func(lasts time.Duration) bool {
		v := sample(serving(0, func(s *Server) { s.OldestWait = time.Minute }), report(1, func(r *Report) { r.Hang = Hang{Kind: HangDisk, For: lasts} }))
		_, primary, _ := v.primary()
		_, sure := lost(v, primary, v.Instances[1].member())
		return sure
	}
	asked{
		"as long as anybody may be silent": {gone(FailureThreshold), false},
		"longer":                           {gone(FailureThreshold + 1), true},
	}.check(t)
}

// A pause begins when a change of the primary has ended, and at the latest a while after it should have.
func TestWhatAPauseWaitsFor(t *testing.T) {
	now := sample().Now
	waits := func(step string, since time.Duration) bool {
		return HA{Step: step, StepDeadline: now.Add(-since)}.Ends(now)
	}
	asked{
		"an election":          {waits(stepElect, -1), true},
		"a new primary":        {waits(stepPromote, -1), true},
		"a switchover":         {waits(stepSwitchover, pauseGrace-1), true},
		"not one that hangs":   {waits(stepSwitchover, pauseGrace), false},
		"not a clone":          {waits(stepReseed, -1), false},
		"nothing is under way": {waits("", 0), false},
	}.check(t)
}

// An open primary has everybody's word for what it has. Before that it may stand on a volume that was restored from an older copy.
func TestAPrimaryThatLacksWhatItHasNumberedWasRestored(t *testing.T) {
	wrote := stored(0, func(m *Marker) { m.Incarnation = strings.Repeat("0", 24) })
	closed := serving(0, func(s *Server) { s.Open = false })
	before := ha(func(h *HA) { h.Discarded = numbers(20, 20) })
	accepted := ha(func(h *HA) { h.Kept = []Member{{"c-2", anyIncarnation}} })
	restored := func(edits ...func(*View)) bool {
		v := sample(append(edits, errantOn(2))...)
		return lacksItsOwn(v, v.Instances[0]) != ""
	}
	asked{
		"an open primary goes on":          {restored(wrote), false},
		"a closed one does not":            {restored(wrote, closed), true},
		"unless it lacks what others did":  {restored(closed), false},
		"or what was given up before":      {restored(wrote, closed, before), false},
		"or a person has accepted to lose": {restored(wrote, closed, accepted), false},
	}.check(t)
}

// Of a replica that somebody had made to skip a transaction it was said that it had not caught up: whoever waited for that waited for ever.
func TestWhoSkippedChangesIsNotSaidToCatchUp(t *testing.T) {
	doubted := report(1, func(r *Report) { r.Intact = false })
	skipped := stored(1, func(m *Marker) { m.Hollow = true })
	says := func(edits ...func(*View)) string {
		v := sample(append(edits, doubted)...)
		r, _ := v.Instances[1].live()
		return unfit(v.Instances[1], r, v.HA.InSync[1])
	}
	refused := func(edits ...func(*View)) string {
		v := sample(append(edits, doubted)...)
		return unelectable(v, v.HA.InSync[1])
	}
	const reset, hollow = "c-1 was killed with its node or pod, or its relay log was cut or damaged, and ", "c-1 was made to skip changes, and lacks them until it is cloned anew"
	asked{
		"a member after a reset":        {says(), reset + "has not caught up since"},
		"a member that skipped some":    {says(skipped), hollow},
		"a candidate after a reset":     {refused(), reset + "may lack the last transactions it acknowledged"},
		"a candidate that skipped some": {refused(skipped), hollow},
	}.check(t)
}

func TestAMemberThatAnsweredTooLateTakesOverWhenItIsNeeded(t *testing.T) {
	passed := func(after time.Duration, edits ...func(*View)) bool {
		lately := ha(func(h *HA) { promoting(h); h.StepDeadline = sample().Now.Add(promoteDeadline - after) })
		return judgePassedOver(sample(append(edits, lately)...)).dead
	}
	const soon, overdue = openPatience + 1, promoteDeadline + 1
	asked{
		"it has more, and nobody else can follow": {passed(soon, errantOn(1), silentFor(2, time.Hour)), true},
		"what it has more is being cut":           {passed(soon, errantOn(1), state(1, StateOffline), silentFor(2, time.Hour)), false},
		"that takes too long":                     {passed(overdue, errantOn(1), state(1, StateOffline), silentFor(2, time.Hour)), true},
		"another was not heard yet":               {passed(soon, errantOn(1), unheard(2)), false},
		"both have":                               {passed(soon, errantOn(1), errantOn(2)), true},
		"another can follow":                      {passed(soon, errantOn(1)), false},
		"the primary may open yet":                {passed(openPatience, errantOn(1), silentFor(2, time.Hour)), false},
		"it has no more":                          {passed(soon, silentFor(2, time.Hour)), false},
		"it may lack acknowledged ones":           {passed(soon, errantOn(1), silentFor(2, time.Hour), report(1, func(r *Report) { r.Intact = false })), false},
	}.check(t)
}

// Where two of five were lost, one that had more and was late each time let the others close one after the other.
func TestAnElectionWaitsForWhomTheWinnerCannotOpenWithout(t *testing.T) {
	promotes := func(after time.Duration, edits ...func(*View)) bool {
		begun := ha(func(h *HA) { h.Step, h.StepDeadline = stepElect, sample().Now.Add(electDeadline-after) })
		answered := stored(1, func(m *Marker) { m.Source, m.Acking = "", false })
		d, _ := elect(sample(append([]func(*View){begun, answered, silentFor(0, time.Hour)}, edits...)...))
		return d.Reason == ReasonPromoting
	}
	more := report(2, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 99)}) })
	const late, over = electPatience + 1, electDeadline + 1
	asked{
		"the other may answer yet": {promotes(electPatience), false},
		"it is late":               {promotes(late), true},
		"it has more":              {promotes(late, more), false},
		"and never answers":        {promotes(over, more), true},
		"and the old one is back":  {promotes(late, more, silentFor(0, 0)), true},
		"and is not needed":        {promotes(late, more, func(v *View) { v.Spec.Preferred = true }), true},
	}.check(t)
}

// Its relay log may have lost what it had acknowledged. Only a member that is whole can tell that it has not.
func TestWhoVouchesForAPrimaryWhoseNodeWasReset(t *testing.T) {
	reset := func(n int) func(*View) { return report(n, func(r *Report) { r.Intact = false }) }
	lacks := func(edits ...func(*View)) bool {
		v := sample(append([]func(*View){reset(0), unheard(2), ha(promoting)}, edits...)...)
		p, r, _ := v.primary()
		return mayLack(v, p, r)
	}
	opened := ha(func(h *HA) { h.Opened, h.Step = true, "" })
	asked{
		"a member that has no more":          {lacks(), false},
		"one that has more":                  {lacks(report(1, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 10)}) })), true},
		"one that is silent":                 {lacks(silentFor(1, time.Minute)), true},
		"one that was reset too":             {lacks(reset(1)), true},
		"one that holds other data now":      {lacks(stored(1, func(m *Marker) { m.Incarnation = "new" })), true},
		"one that does not know its sets":    {lacks(report(1, func(r *Report) { r.GTID = Known[GTIDs]{} })), true},
		"it has its order, and still doubts": {lacks(opened), true},
		"its order has not taken effect":     {lacks(opened, report(0, func(r *Report) { r.AppliedRevision = 0 })), false},
	}.check(t)
}

func TestAPrimaryThatRecoversIsReplacedOnlyByEnoughOthers(t *testing.T) {
	worth := func(minInSync int) bool {
		v := sample(state(0, StateStarting), func(v *View) { v.Spec.MinInSync = minInSync })
		for n := 1; n < 3; n++ { // nobody would open soon
			report(n, func(r *Report) { r.GTID = Of(GTIDs{Received: numbers(1, 1000*growSlack)}) })(&v)
			serving(n, func(s *Server) { s.Lag = Of(time.Hour) })(&v)
		}
		return worthElecting(v, verdict{dead: true, downFor: waitForPrimary + 1})
	}
	asked{"just enough": {worth(2), true}, "one too few": {worth(3), false}}.check(t)
}

func TestWhoWasNeverHeardGetsAsLongAsWhoFellSilent(t *testing.T) {
	awaited := func(d time.Duration) bool { return sample(unheard(2), silentFor(2, d)).isNew() }
	asked{"so long": {awaited(FailureThreshold), true}, "no longer": {awaited(FailureThreshold + 1), false}}.check(t)
}
