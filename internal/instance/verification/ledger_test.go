// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"maps"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

func table(name string) content.Key {
	return content.Key{Kind: content.KindTable, Name: tables.Name{Database: "d", Table: name}}
}

// model runs a ledger on instances that have one value for each of the tables a, b and c.
type model struct {
	*testing.T

	ledger  *ledger
	now     time.Time
	members []member
	// data has the values by instance and table.
	data  map[string]map[string]int
	away  map[string]bool
	order *wire.VerificationOrder
}

func newModel(t *testing.T, names ...string) *model {
	t.Helper()
	m := &model{
		T: t, ledger: &ledger{}, now: time.Unix(1e9, 0), data: map[string]map[string]int{}, away: map[string]bool{},
		order: &wire.VerificationOrder{IntervalSeconds: 3600},
	}
	for _, name := range names {
		m.members, m.data[name] = append(m.members, member{name, "first"}), map[string]int{}
	}
	m.ledger.enroll(m.members, m.now)
	m.promote(names[0])
	return m
}

func (m *model) get(name string) *record {
	return find(m.ledger.Records, func(r *record) bool { return r.Name == name })
}

// promote passes the ledger through its stored form.
func (m *model) promote(name string) {
	m.ledger = decode("", encode(m.ledger).GetJson())
	m.ledger.rebase(m.get(name).member, m.now)
}

// clone replaces or adds an instance with a copy of the primary.
func (m *model) clone(name string) {
	m.now = m.now.Add(time.Second)
	m.data[name] = maps.Clone(m.data[m.ledger.Primary.Name])
	members := []member{{name, m.now.String()}}
	for _, other := range m.members {
		if other.Name != name {
			members = append(members, other)
		}
	}
	m.members = members
}

// run takes at most some steps, a second apart, and returns how many tables the primary has read.
func (m *model) run(steps int) (read int) {
	for range steps {
		m.now = m.now.Add(time.Second)
		m.ledger.enroll(m.members, m.now)
		m.ledger.schedule(m.order, m.now)
		t, _ := m.ledger.next(func(r *record) bool { return !m.away[r.Name] }, budget{}, m.now)
		if t == nil {
			continue
		}
		object := content.Key{}
		for _, name := range []string{"c", "b", "a"} {
			if table(name).Compare(t.At.Object) >= 0 {
				object = table(name)
			}
		}
		for _, r := range t.replicas {
			if object == (content.Key{}) {
				r.finishPass()
				continue
			}
			differs := m.data[r.Name][object.Name.Table] != m.data[m.ledger.Primary.Name][object.Name.Table]
			m.ledger.enter(r, t.scope, step{object: object, ended: true}, verdict{Kind: map[bool]kind{true: rowsDiffer}[differs]}, m.now)
		}
		if object != (content.Key{}) {
			read++
		}
	}
	return read
}

// expect takes "equal", "unverified", "repair" or a part of the obstacle.
func (m *model) expect(name, want string) {
	m.Helper()
	r, got := m.get(name), "equal"
	switch {
	case r.differs() && m.ledger.obstacle(r) == "":
		got = "repair"
	case r.differs():
		got = m.ledger.obstacle(r)
	case r.Passed.IsZero():
		got = "unverified"
	}
	if got != want && (len(got) < 20 || want == "repair" || !strings.Contains(got, want)) {
		m.Errorf("%s: %s, want %s", name, got, want)
	}
}

const aPass = 3700

func TestReplicasShareAPassAndOneThatWasAwayCatchesUp(t *testing.T) {
	m := newModel(t, "p", "q", "r")
	if read := m.run(100); read != 3 {
		t.Errorf("the first pass has read %d tables, want 3", read)
	}
	m = newModel(t, "p", "q", "r")
	m.run(1)
	m.away["r"] = true
	m.run(10)
	m.expect("q", "equal")
	m.expect("r", "unverified")
	if m.away["r"] = false; m.run(100) != 2 {
		t.Error("the replica did not continue where it was")
	}
	m.expect("r", "equal")
}

func TestPassContinuesAfterAFailoverOnlyAsFarAsTheNewPrimaryHadCome(t *testing.T) {
	m := newModel(t, "p", "q", "r")
	m.run(2)
	if m.promote("q"); m.run(100) != 1 {
		t.Error("the pass has started over")
	}
	m.expect("p", "equal")

	m = newModel(t, "p", "q", "r")
	m.data["q"]["b"] = 1
	m.run(1)
	m.away["q"] = true
	m.run(10)
	m.away["q"] = false
	m.promote("q")
	m.expect("r", "unverified")
	m.run(100)
	m.expect("p", "wrong copy")
	m.expect("r", "wrong copy")
}

func TestRepairNeedsAnIndependentWitness(t *testing.T) {
	t.Run("one of three differs", func(t *testing.T) {
		m := newModel(t, "p", "q", "r")
		m.run(10)
		m.data["r"]["b"] = 1
		m.run(aPass)
		m.expect("r", "repair")
		m.clone("r")
		m.data["r"]["b"] = 1
		m.run(100)
		m.expect("r", "again after a repair")
	})
	t.Run("an instance is added to two", func(t *testing.T) {
		m := newModel(t, "p", "r")
		m.data["r"]["a"] = 1
		m.run(10)
		m.clone("new")
		m.run(100)
		m.expect("r", "wrong copy")
	})
	t.Run("the old primary is cloned from a wrong one before that is known", func(t *testing.T) {
		m := newModel(t, "p", "q", "r")
		m.run(10)
		m.data["q"]["a"] = 1
		m.promote("q")
		m.clone("p")
		m.run(100)
		m.expect("p", "equal")
		m.expect("r", "wrong copy")
	})
	t.Run("a replica is cloned from a wrong one, which is then promoted", func(t *testing.T) {
		m := newModel(t, "p", "q", "r")
		m.run(10)
		m.data["q"]["a"] = 1
		m.clone("r")
		m.data["r"]["a"] = 1
		m.run(10)
		m.promote("q")
		m.run(aPass)
		m.expect("p", "wrong copy")
	})
	t.Run("the history before the first pass is unknown", func(t *testing.T) {
		m := newModel(t, "p", "q", "r")
		m.data["r"]["a"] = 1
		m.run(100)
		m.expect("r", "wrong copy")
	})
	t.Run("one of two that differ alike is promoted", func(t *testing.T) {
		m := newModel(t, "p", "q", "r")
		m.run(10)
		m.data["p"]["a"] = 1
		m.run(aPass)
		m.promote("q")
		m.run(100)
		m.expect("r", "equal")
		m.expect("p", "its predecessor")
	})
	t.Run("one differs after a failover", func(t *testing.T) {
		m := newModel(t, "p", "q", "r")
		m.run(10)
		m.data["r"]["a"] = 1
		m.promote("q")
		m.run(aPass)
		m.expect("r", "repair")
	})
	t.Run("the witness differs elsewhere", func(t *testing.T) {
		m := newModel(t, "p", "q", "r")
		m.run(10)
		m.data["r"]["a"], m.data["q"]["c"], m.data["r"]["c"] = 1, 1, 1
		m.run(aPass)
		m.expect("r", "wrong copy")
	})
}

func TestCorrectedDifferenceIsWithdrawn(t *testing.T) {
	m := newModel(t, "p", "r")
	m.data["r"]["a"] = 1
	m.run(10)
	corrected := m.now
	m.data["r"]["a"] = 0
	m.run(int(recheckInterval.Seconds()) + 10)
	if m.expect("r", "equal"); m.get("r").Clean.Before(corrected) {
		t.Error("the pass that found the difference counts as clean")
	}
}

func TestObjectsThatCannotBeComparedHideNoDifference(t *testing.T) {
	m := newModel(t, "p", "r")
	for i := range maxFindings + 1 {
		m.ledger.enterFinding(m.get("r"), &scan{}, finding{Object: table(strconv.Itoa(i)), Verdict: verdict{Kind: unsettled}, Checked: m.now})
	}
	m.data["r"]["c"] = 1
	m.run(10)
	m.expect("r", "wrong copy")
}

func TestRequestIsIncompleteWithoutTheCurrentDataOfEachReplica(t *testing.T) {
	m := newModel(t, "p", "q", "r")
	m.order = &wire.VerificationOrder{Request: "one", Instances: []*wire.Member{{Name: "new"}}}
	if m.run(100); m.ledger.Incomplete != "new has no data yet" {
		t.Errorf("incomplete: %q", m.ledger.Incomplete)
	}
	m.order = &wire.VerificationOrder{Request: "two"}
	m.run(1)
	m.clone("r")
	if m.run(100); !strings.HasPrefix(m.ledger.Incomplete, "r was cloned during") {
		t.Errorf("incomplete: %q", m.ledger.Incomplete)
	}
}

func TestRequestIsAnsweredOnceAndCanBeCanceled(t *testing.T) {
	m := newModel(t, "p", "r")
	m.order = &wire.VerificationOrder{Request: "one"}
	if read := m.run(100); read != 3 || m.ledger.Answered != "one" {
		t.Errorf("read %d tables, and answered %q", read, m.ledger.Answered)
	}
	m.order = &wire.VerificationOrder{Request: "two"}
	m.run(1)
	m.order = &wire.VerificationOrder{}
	if read := m.run(100); read != 0 || m.ledger.Answered != "one" {
		t.Errorf("read %d tables after the request was removed, and answered %q", read, m.ledger.Answered)
	}
}

func TestBackgroundTakesAFiftiethOfTheTime(t *testing.T) {
	var b budget
	start := time.Unix(1e9, 0)
	now, worked := start, time.Duration(0)
	for now.Sub(start) < time.Hour {
		now, worked = now.Add(stepTime), worked+stepTime
		if b.spend(passing, stepTime, now); b[passing].After(now) {
			now = b[passing]
		}
	}
	if want := time.Hour/50 + burst; (worked - want).Abs() > 2*stepTime {
		t.Errorf("worked for %s in an hour, want %s", worked, want)
	}
}

func TestUnequalSumsAreADifferenceOnlyAtOnePosition(t *testing.T) {
	one, two := tables.Checksum{Rows: 1, Values: [2]uint64{1}}, tables.Checksum{Rows: 1, Values: [2]uint64{2}}
	sums := func(exact bool, sums ...tables.Checksum) reading { return reading{Sums: sums, Exact: exact} }
	for name, c := range map[string]struct {
		own, theirs reading
		held        lock
		want        kind
	}{
		"equal":                  {sums(false, one, two), sums(false, one, two), noLock, equal},
		"one position is open":   {sums(true, one, one), sums(false, one, two), noLock, unsettled},
		"the same position":      {sums(true, one, one), sums(true, one, two), noLock, rowsDiffer},
		"another span is locked": {sums(false, one, one), sums(false, one, two), spanLock, unsettled},
		"the span is locked":     {sums(false, one, one), sums(false, two, one), spanLock, rowsDiffer},
		"only DDL is blocked":    {sums(false, one, one), sums(false, two, one), definitionLock, unsettled},
	} {
		if got := newSearch(request{Key: "key", Spans: make([]tables.Span, 2)}).absorb(c.own, c.theirs, c.held); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
