// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"slices"
	"strings"
	"testing"
)

func TestEveryVariableHasOneEffect(t *testing.T) {
	classes := map[string]int{}
	for _, names := range Effects() {
		for _, name := range names {
			classes[name]++
		}
	}
	known := map[string]bool{}
	for _, c := range catalogs() {
		for line := range strings.Lines(strings.TrimSpace(c.entries)) {
			name, _, _ := strings.Cut(line, " ")
			if !known[name] && classes[name] != 1 {
				t.Errorf("%s of MySQL %s has %d effects; decide whether it affects stored data, and add it to one list "+
					"in effect.go or effect_none.go", name, c.release, classes[name])
			}
			known[name] = true
		}
	}
	for name := range classes {
		if !known[name] {
			t.Errorf("%s has an effect, but no catalog has it", name)
		}
	}
}

func TestEffectListsAgreeWithTheirUse(t *testing.T) {
	for _, name := range slices.Concat(RecordedNames(), strings.Fields(serverOverrides)) {
		name, _, _ = strings.Cut(name, "=")
		if !slices.ContainsFunc(catalogs(), func(c catalog) bool { return c.hasOption(name) }) {
			t.Errorf("%s is not an option, so mysqld would ignore it", name)
		}
	}
	for name := range pairs(answering) {
		if !listed(recorded, name) {
			t.Errorf("%s is compared but not recorded", name)
		}
	}
	for name := range strings.FieldsSeq(dumpOverrides) {
		if name != "max_join_size" && !strings.Contains(DumpSession, " "+name+" = ") {
			t.Errorf("the session of mysqldump does not set %s", name)
		}
	}
}

func TestDataFlagsPassOnlyKnownNames(t *testing.T) {
	got := DataFlags(map[string]string{"innodb_page_size": "8192", "datadir": "/other"}, map[string]string{
		"innodb_ft_min_token_size": "2", "innodb_ft_server_stopword_table": "", "init_file": "/other", TimeZone: "Europe/Berlin",
	})
	if want := []string{"--innodb_page_size=8192", "--loose_innodb_ft_min_token_size=2"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnswerDifferencesNameWhatTheClusterMustSet(t *testing.T) {
	source := map[string]string{
		"innodb_ft_min_token_size": "2", "partial_revokes": "1", "ngram_token_size": "2", "div_precision_increment": "4",
		"thread_stack": "1",
	}
	configured := Recorded(Merge(map[string]string{"div_precision_increment": "8", "lc_time_names": "de_DE"}, "loose-partial-revokes"))
	want := []string{"div_precision_increment=4", "innodb_ft_min_token_size=2"}
	if got := AnswerDifferences(source, configured); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
