// SPDX-License-Identifier: Apache-2.0

package client

import (
	"slices"
	"testing"
)

func TestChangeOfStateOvertakesProgress(t *testing.T) {
	busy, failed := Key{Cluster: "busy"}, Key{Cluster: "failed"}
	n := newNotifier()
	for _, change := range []Change{{busy, true}, {failed, true}, {failed, false}, {failed, true}} {
		n.add(change)
	}
	var got []Change
	for change, ok := n.next(); ok; change, ok = n.next() {
		got = append(got, change)
	}
	if want := []Change{{failed, false}, {busy, true}}; !slices.Equal(got, want) {
		t.Errorf("got the changes %v, want %v", got, want)
	}
}
