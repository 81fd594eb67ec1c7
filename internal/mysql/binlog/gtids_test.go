// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

func TestGTIDsAgreeWithSet(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var mutable GTIDs
	var want gtid.Set
	for range 500 {
		g := GTID{UUID: [16]byte{0xab, byte(random.IntN(2))}, Number: 1 + random.Int64N(60)}
		if !want.IsEmpty() && random.IntN(2) == 0 {
			g.Tag = "blue"
		}
		one := gtid.MustParse(g.String())
		had := want.Contains(one)
		if NewGTIDs(want).Contains(g) != had || mutable.Add(g) == had {
			t.Fatalf("Contains or Add is wrong for %s in %s", g, want)
		}
		want = want.Union(one)
		decoded, err := decodePrevious(mutable.Encode())
		if err != nil || !decoded.Equal(want) || !mutable.Set().Equal(want) {
			t.Fatalf("Set() = %s and Encode() = %s (%v), want %s", mutable.Set(), decoded, err, want)
		}
	}
}

func TestVarintRoundTrips(t *testing.T) {
	for shift := range 64 {
		for _, want := range []uint64{1 << shift, 1<<shift - 1, math.MaxUint64 >> shift} {
			c := cursor{data: appendVarint(nil, want)}
			if got := c.varint(); got != want || c.short || len(c.data) > 0 {
				t.Errorf("varint %d is read as %d with %d bytes left", want, got, len(c.data))
			}
		}
	}
}
