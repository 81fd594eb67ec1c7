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

func TestRewriterCompletesOnlyAVerifiedTransaction(t *testing.T) {
	rewrite := func(events []byte) ([]byte, error) {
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
	long := "DO '" + strings.Repeat("x", 2*maxDescription) + "'"
	for text, want := range map[string]string{"FLUSH HOSTS": "COMMIT", "DO 1": "CET\x00DO 1", long: "CET\x00" + long} {
		first, header := make([]byte, shortGTIDSize), make([]byte, headerSize)
		first[typeOffset], header[typeOffset] = eventAnonymous, eventQuery
		events := slices.Concat(initialFormat().seal(first), initialFormat().seal(plainQuery(header, text)))
		complete, err := rewrite(events)
		if err != nil || !bytes.HasSuffix(complete[:len(complete)-checksumSize], []byte(want)) {
			t.Errorf("%.20s becomes %.200q (%v)", text, complete, err)
		}
		events[len(events)-1]++
		if partial, err := rewrite(events); !errors.Is(err, ErrDamaged) || len(partial) >= len(complete) {
			t.Errorf("with a wrong checksum, %.20s gives %d of %d bytes (%v)", text, len(partial), len(complete), err)
		}
	}
}
