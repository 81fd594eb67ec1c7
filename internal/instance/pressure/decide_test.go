// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"slices"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/naming"
)

func TestVictimsAreTheLargestClients(t *testing.T) {
	sessions := []session{
		{id: 1, user: "app", memory: 30 * miB},
		{id: 2, user: naming.AccountReplication(1), memory: 200 * miB},
		{id: 3, user: naming.AccountManager, memory: 200 * miB},
		{id: 4, user: "app", memory: 200 * miB, state: "Waiting for semi-sync ACK from replica"},
		{id: 5, user: naming.AccountLoader, memory: 50 * miB},
		{id: 6, user: "app", memory: miB},
	}
	for _, c := range []struct {
		used, limit int64
		want        []int64
	}{{950, 1024, nil}, {5000, 0, nil}, {970, 1024, []int64{5}}, {1020, 1024, []int64{5, 1}}} {
		var got []int64
		for _, s := range victims(sessions, excess(c.used*miB, c.limit*miB)) {
			got = append(got, s.id)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("with %d of %d MiB, the victims are %v, want %v", c.used, c.limit, got, c.want)
		}
	}
}

func TestConnectionIsKeptIfInterruptingHelps(t *testing.T) {
	got := []string{killStatement(session{}), killStatement(session{state: "Sending to client"}), killStatement(session{idle: true})}
	if want := []string{"KILL QUERY ?", "KILL CONNECTION ?", "KILL CONNECTION ?"}; !slices.Equal(got, want) {
		t.Errorf("statements = %q, want %q", got, want)
	}
}

func TestOnlyLargeStatementsInTheParserAreExpectedToGrow(t *testing.T) {
	got := expectedGrowth([]session{
		{user: "app", state: "starting", memory: 190 * miB},
		{user: "app", state: "starting", memory: 50 * miB},
		{user: "app", state: "executing", memory: 300 * miB},
	})
	if got != 190*miB {
		t.Errorf("expected growth = %d MiB, want 190", got/miB)
	}
}
