// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

func mustContain(t *testing.T, what, got, want string) {
	t.Helper()
	if (got == "") != (want == "") || !strings.Contains(got, want) {
		t.Errorf("%s = %q, want %q", what, got, want)
	}
}

func TestRemovedFunctionBlocksOrIsFoundByKind(t *testing.T) {
	hashing := []string{mycnf.ClassicHashing}
	for _, c := range []struct {
		kind             string
		components       []string
		blocker, warning string
	}{
		{"table", nil, "even with a component (table a.b): use SHA2()", ""},
		{"table", hashing, "(table a.b)", ""},
		{"view", nil, "(view a.b): use SHA2(), or pass only strings and add component_classic_hashing to spec.mysql.components", ""},
		{"view", hashing, "", "through CONCAT() in view a.b"},
		{"trigger", nil, "", "spec.mysql.components; it is called by trigger a.b"},
		{"query", nil, "", `called by query "b"`},
		{"procedure", hashing, "", "through CONCAT() in procedure a.b"},
	} {
		f := Facts{To: v97, Components: c.components, Calls: []Call{{c.kind, "a", "b", "", ""}, {c.kind, "a", "b", "", ""}}}
		mustContain(t, c.kind+": Blockers()", strings.Join(Blockers(f), "; "), c.blocker)
		mustContain(t, c.kind+": callFinding()", f.callFinding().Message, c.warning)
	}
}

func TestFindingsNameTheirCauseAndRemedy(t *testing.T) {
	explain := Call{Kind: "query", Name: "EXPLAIN SELECT ?", Variable: "explain_format"}
	for want, f := range map[string]Facts{
		`called by prepared statement "DO SHA1(?)"`: {Calls: []Call{{Kind: kindPrepared, Name: "DO SHA1(?)"}}},
		"reserves EXTERNAL, LIBRARY, so a statement fails unless it quotes that name: check database external, table a.library": {
			Calls: []Call{{Kind: "table", Schema: "a", Name: "library", Word: "LIBRARY"}, {Kind: "database", Schema: "external", Word: "EXTERNAL"}},
		},
		"add loose-explain_format = TRADITIONAL": {Calls: []Call{explain}},
		"c-1 has an earlier instance manager":    {Unsearched: []string{"c-1"}},
		"": {
			Calls:  []Call{explain, {Kind: "table", Variable: "restrict_fk_on_non_standard_key"}},
			Config: map[string]string{"loose_explain_format": "TREE"},
		},
	} {
		var got string
		f.To, f.Removed = v97, mycnf.Removed
		for _, one := range Findings(f) {
			got += one.Message
		}
		mustContain(t, "Findings()", got+strings.Join(Blockers(f), ""), want)
	}
}

func TestLongNamesLeaveRoomForTheRemedies(t *testing.T) {
	f := Facts{To: v97}
	for i := range 1000 {
		schema, name := strings.Repeat("\n€", 32), strings.Repeat("€", 63)+string(rune(0x4e00+i))
		f.Calls = append(f.Calls, Call{"table", schema, name, "", ""}, Call{"view", schema, name, "", ""})
	}
	got := strings.Join(Blockers(f), "; ")
	if len(got) > 2048 || strings.Contains(got, "\n") || !strings.Contains(got, "and 999 more") {
		t.Errorf("Blockers() has %d bytes: %q", len(got), got)
	}
}

func TestDefectIgnoresWhatWasBrokenBefore(t *testing.T) {
	old, page := OpenFailure{Table{"a", "old"}, "1356"}, OpenFailure{Table{"a", "page"}, "1305"}
	before, hashing := map[Table]bool{old.Table: true}, []string{mycnf.ClassicHashing}
	for want, r := range map[string]Replica{
		"":                             {Failures: []OpenFailure{old}, BrokenBefore: before, Wanted: hashing, Installed: hashing},
		"cannot open a.page (1305) on": {Failures: []OpenFailure{old, page}, BrokenBefore: before},
		"too old to tell":              {Failures: []OpenFailure{old}},
		"not checked completely":       {Failures: []OpenFailure{old}, BrokenBefore: before, Truncated: true},
		"could not install":            {Wanted: hashing},
	} {
		r.Name, r.Version = "c-1", v97
		mustContain(t, "Defect()", r.Defect(), want)
	}
}
