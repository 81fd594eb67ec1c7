// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
)

type zoneEditor struct{}

func (zoneEditor) Begin(GTID) {}

func (zoneEditor) RowDatabase(name, _ string) string { return name }

func (zoneEditor) Edit(q *QueryEvent) bool {
	q.TimeZone = "CET"
	return q.Text != "FLUSH HOSTS"
}

func rewrite(t *testing.T, events []byte) ([]byte, error) {
	t.Helper()
	var out bytes.Buffer
	dump := NewDump(bytes.NewReader(events))
	if _, err := dump.Next(); err != nil {
		t.Fatal(err)
	}
	r := NewRewriter(dump, zoneEditor{})
	defer r.Close()
	err := r.CopyBody(&out)
	return out.Bytes(), err
}

func TestRewriterPreventsOnlyCascadesThatAreLogged(t *testing.T) {
	for _, kind := range []byte{eventWrite, eventUpdate, eventDelete, eventPartialUpdate} {
		for flags, want := range map[byte]byte{0x01: 0x01, 0x03: 0x03, 0x10: 0x12, 0x11: 0x13} {
			first, header, rows := make([]byte, shortGTIDSize), make([]byte, headerSize), make([]byte, 2*maxDescription)
			first[typeOffset], header[typeOffset], rows[typeOffset], rows[headerSize+tableIDSize] = eventAnonymous, eventQuery, kind, flags
			seal := initialFormat().seal
			begin := seal(plainQuery(header, "BEGIN"))
			out, err := rewrite(t, slices.Concat(seal(first), begin, seal(rows), seal(plainQuery(header, "COMMIT"))))
			rows[headerSize+tableIDSize] = want
			if err != nil || !bytes.Contains(out, rows[headerSize:]) {
				t.Errorf("an event of type %d with the flags %#x does not get %#x (%v)", kind, flags, want, err)
			}
		}
	}
}

func TestRewriterCompletesOnlyAVerifiedTransaction(t *testing.T) {
	long := "DO '" + strings.Repeat("x", 2*maxDescription) + "'"
	for text, want := range map[string]string{"FLUSH HOSTS": "COMMIT", "DO 1": "CET\x00DO 1", long: "CET\x00" + long} {
		first, header := make([]byte, shortGTIDSize), make([]byte, headerSize)
		first[typeOffset], header[typeOffset] = eventAnonymous, eventQuery
		events := slices.Concat(initialFormat().seal(first), initialFormat().seal(plainQuery(header, text)))
		complete, err := rewrite(t, events)
		if err != nil || !bytes.HasSuffix(complete[:len(complete)-checksumSize], []byte(want)) {
			t.Errorf("%.20s becomes %.200q (%v)", text, complete, err)
		}
		events[len(events)-1]++
		if partial, err := rewrite(t, events); !errors.Is(err, ErrDamaged) || len(partial) >= len(complete) {
			t.Errorf("with a wrong checksum, %.20s gives %d of %d bytes (%v)", text, len(partial), len(complete), err)
		}
	}
}
