// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestExpandKeepsNamesLiteral(t *testing.T) {
	for _, test := range []struct {
		server Server
		table  string
		want   Target
	}{
		{Server{}, "", Target{Level: Database, Schema: `A\_b\%\\`}},
		{Server{PartialRevokes: true}, "", Target{Level: Database, Schema: `A_b%\`}},
		{Server{LowerCaseNames: true}, "T_1", Target{Level: Table, Schema: `a_b%\`, Object: "t_1"}},
	} {
		got := Expand([]Grant{{Privileges: []string{"SELECT"}, Database: `A_b%\`, Table: test.table}}, test.server)
		if diff := cmp.Diff([]Privilege{{test.want, "SELECT"}}, got); diff != "" {
			t.Errorf("%+v (-want +got):\n%s", test.server, diff)
		}
	}
}

func TestDiffGrantsFirstAndRevokesColumnsBeforeTables(t *testing.T) {
	database, table := Target{Level: Database, Schema: "d"}, Target{Level: Table, Schema: "d", Object: "t"}
	column := Target{Level: Column, Schema: "d", Object: "t", Column: "c"}
	have := []Privilege{{table, "SELECT"}, {column, "SELECT"}, {table, "DROP"}, {database, "INSERT"}}
	want := []Change{
		{Target: database, Names: []string{"SELECT"}},
		{Target: column, Revoke: true, Names: []string{"SELECT"}},
		{Target: table, Revoke: true, Names: []string{"DROP", "SELECT"}},
	}
	if diff := cmp.Diff(want, Diff(have, []Privilege{{database, "SELECT"}, {database, "INSERT"}, {database, "SELECT"}})); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if got := Diff(have, have); len(got) > 0 {
		t.Errorf("equal privileges differ by %v", got)
	}
}

func TestCheckRefusesUnsafeRequests(t *testing.T) {
	for _, g := range []Grant{
		{Privileges: []string{"SUPER"}},
		{Privileges: []string{"ALL"}},
		{Privileges: []string{"INSERT"}},
		{Privileges: []string{"RELOAD"}},
		{Privileges: []string{"CONNECTION_ADMIN"}},
		{Privileges: []string{"UPDATE"}, Database: "mysql"},
		{Privileges: []string{"UPDATE"}, Pattern: "%"},
		{Privileges: []string{"GRANT OPTION"}, Database: "d"},
		{Privileges: []string{"SELECT"}, Database: "MySQL"},
		{Privileges: []string{"SELECT"}, Database: "%"},
		{Privileges: []string{"SELECT"}, Table: "t"},
		{Privileges: []string{"EVENT"}, Database: "d", Table: "t"},
	} {
		if g.Check() == nil {
			t.Errorf("%+v is allowed", g)
		}
	}
	for _, name := range []string{"", "root", "Keelson-admin", "mysql.sys", "app", "unauthenticated user"} {
		if CheckUser(name, "app") == nil {
			t.Errorf("user %q is allowed", name)
		}
	}
	if err := CheckUser("mysql-exporter", "app"); err != nil {
		t.Error(err)
	}
}

// TestPasswordStepsNeverInvalidateThePublishedPassword checks every state of two slots and three passwords.
func TestPasswordStepsNeverInvalidateThePublishedPassword(t *testing.T) {
	const published = "a"
	for _, primary := range []string{"a", "b", "c"} {
		for _, secondary := range []string{"", "a", "b", "c"} {
			for _, wanted := range []string{"a", "b"} {
				for _, grace := range []bool{false, true} {
					p := Passwords{
						Wanted: Slots{primary == wanted, secondary == wanted}, Published: Slots{primary == published, secondary == published},
						Changing: wanted != published, InGracePeriod: grace, HasSecondary: secondary != "", CanRetain: true,
					}
					step := p.Next()
					after := map[PasswordStep][2]string{
						Keep: {primary, secondary}, Postpone: {primary, secondary},
						Rotate: {wanted, primary}, Replace: {wanted, secondary}, Discard: {primary, ""},
					}[step]
					valid := func(password string) bool { return after[0] == password || after[1] == password }
					if p.Published != (Slots{}) && !valid(published) {
						t.Errorf("%+v: step %d invalidates the published password", p, step)
					}
					if grace && primary == published && secondary == "c" && !valid("c") {
						t.Errorf("%+v: step %d ends the grace period early", p, step)
					}
					if after[0] != wanted && (step != Postpone || !grace) {
						t.Errorf("%+v: step %d does not set the wanted password", p, step)
					}
				}
			}
		}
	}
}

func TestLimitCoversOnlyNarrowerGrants(t *testing.T) {
	read, write := []string{"SELECT"}, []string{"INSERT"}
	limit := LimitOf([]string{"shop_eu"}, []Grant{
		{Privileges: read, Pattern: "log_%"}, {Privileges: read, Database: "ref", Table: "t"}, {Privileges: []string{"PROCESS"}},
	})
	for within, list := range map[bool][]Grant{
		true: {
			{Privileges: []string{all}, Database: "shop_eu"},
			{Privileges: write, Database: "shop_eu", Table: "t"},
			{Privileges: read, Pattern: "log_2%"},
			{Privileges: read, Database: "log_a"},
			{Privileges: read, Database: "ref", Table: "t"},
			{Privileges: []string{"PROCESS"}},
		},
		false: {
			{Privileges: read},
			{Privileges: read, Database: "shopXeu"},
			{Privileges: read, Database: `shop\_eu`},
			{Privileges: read, Pattern: "shop_eu%"},
			{Privileges: read, Pattern: "log%"},
			{Privileges: read, Pattern: "%log_%"},
			{Privileges: write, Database: "log_a"},
			{Privileges: read, Database: "logs"},
			{Privileges: read, Database: "ref"},
			{Privileges: read, Database: "ref", Table: "u"},
			{Privileges: read, Database: "performance_schema"},
		},
	} {
		for _, server := range []Server{{}, {LowerCaseNames: true}} {
			for _, g := range list {
				if kept, excess := limit.Split([]Grant{g}, server); (len(excess) == 0) != within || (len(kept) == 1) != within {
					t.Errorf("%+v, %+v: kept %v and withheld %v", server, g, kept, excess)
				}
			}
		}
	}
	// This row was written with partial_revokes, and matches other databases without it.
	unescaped := []Privilege{{Target{Level: Database, Schema: "shop_eu"}, "SELECT"}}
	if len(limit.Excess(unescaped, Server{PartialRevokes: true})) != 0 || len(limit.Excess(unescaped, Server{})) != 1 {
		t.Error("an unescaped _ must be within the limit exactly while partial_revokes is on")
	}
}
