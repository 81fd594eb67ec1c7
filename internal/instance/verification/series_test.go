// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
)

func TestOnlyAMemberOnThePreviousSeriesIsComparedAcrossVersions(t *testing.T) {
	for _, c := range []struct {
		name, primary, own string
		refused            bool
	}{
		{"r", "9.7.4", "9.7.4", false},
		{"r", "9.7.4", "8.4.2", false},
		{"r", "8.4.2", "8.0.32", false},
		{"r", "9.7.4", "8.0.32", true},
		{"r", "9.7.4", "9.7.3", true},
		{"r", "8.4.2", "9.7.4", true},
		{naming.StandbySite, "9.7.4", "8.4.2", true},
	} {
		r := peerRequest{Format: format, Version: c.primary, Replica: member{Name: c.name}}
		err := r.refusal(&wire.Snapshot{State: wire.State_STATE_RUNNING, Server: &wire.Server{}, MysqlVersion: c.own})
		if refused := err != nil && strings.Contains(err.Error(), "another version"); refused != c.refused {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestOutlinesAreComparedOnlyAcrossSeries(t *testing.T) {
	own := reading{Definition: "new", Outline: "same", Exact: true}
	for want, theirs := range map[kind]reading{
		equal:         {Definition: "old", Outline: "same", Coarse: true, Exact: true},
		definedDiffer: {Definition: "old", Outline: "same", Exact: true},
		objectMissing: {Coarse: true, Exact: true},
	} {
		if got := newSearch(request{}).absorb(own, theirs, noLock); got != want {
			t.Errorf("%+v gives %q, want %q", theirs, got, want)
		}
	}
}

func TestMemberOnThePreviousSeriesIsNoWitnessForDefinitionsOrAccounts(t *testing.T) {
	account := content.Key{Kind: content.KindAccount}
	for f, want := range map[finding]bool{
		{Object: table("a"), Verdict: verdict{Kind: rowsDiffer}}:    true,
		{Object: table("a"), Verdict: verdict{Kind: objectMissing}}: true,
		{Object: table("a"), Verdict: verdict{Kind: definedDiffer}}: false,
		{Object: account, Verdict: verdict{Kind: objectExtra}}:      false,
	} {
		m := newModel(t, "p", "q", "r")
		m.run(10)
		f.Found = m.now.Add(time.Second)
		for _, coarse := range []bool{false, true} {
			m.get("q").Coarse = coarse
			if got := m.ledger.mayWitness(m.get("q"), m.get("r"), f); got != (want || !coarse) {
				t.Errorf("%s, coarse %t: mayWitness() = %t", f, coarse, got)
			}
		}
	}
}
