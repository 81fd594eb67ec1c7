// SPDX-License-Identifier: Apache-2.0

package planner_test

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner/plannertest"
)

// A link between two nodes can be down for hours. Writes must continue whichever two links fail, for example when the
// operator and one replica cannot reach the primary and the other replica can. The second link may fail during the
// reaction to the first.
func TestWritesSurviveTwoBrokenLinks(t *testing.T) {
	ends := func(w *plannertest.World) []plannertest.Node {
		return []plannertest.Node{w.Operators[0], w.Get("c-0"), w.Get("c-1"), w.Get("c-2")}
	}
	names := []string{"operator", "c-0", "c-1", "c-2"}
	type link struct{ a, b int }
	var broken []link
	for b := range names {
		for a := range b {
			broken = append(broken, link{a, b})
		}
	}
	for _, first := range broken {
		for _, second := range broken {
			for after := time.Duration(0); after <= 10*time.Second; after += 2 * time.Second {
				w := healthy(t, 3, 2)
				w.Write(100*time.Millisecond, 0)
				w.Run(time.Second)
				cut(w, ends(w)[first.a], ends(w)[first.b])
				w.Run(after)
				cut(w, ends(w)[second.a], ends(w)[second.b])
				w.Run(time.Minute)
				before := w.Acked().Count()
				w.Run(20 * time.Second)
				if w.Err() != nil || w.Acked().Count() == before {
					t.Errorf("%s-%s failed and, %s later, %s-%s: writes are blocked: %v; status: %+v",
						names[first.a], names[first.b], after, names[second.a], names[second.b], w.Err(), w.HA)
				}
			}
		}
	}
}
