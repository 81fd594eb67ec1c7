// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func TestTextsOfEachLength(t *testing.T) {
	for _, size := range []int{0, 250, 251, 1 << 16} {
		data := AppendText(nil, strings.Repeat("x", size))
		whole, cut := NewFields(data), NewFields(data[:len(data)-1])
		if text := whole.Text(); text == nil || len(text) != size || len(whole.Rest()) != 0 || whole.Err() != nil {
			t.Errorf("read %d bytes (%v), want %d", len(text), whole.Err(), size)
		}
		if cut.Text(); cut.Err() == nil {
			t.Errorf("a truncated text of %d bytes was accepted", size)
		}
	}
	if f := NewFields([]byte("\xfb\xfd\x01\x00\x01")); f.Text() != nil || f.Length() != 65537 {
		t.Error("NULL or a length of three bytes is misread")
	}
}

func FuzzHandshakesSurviveEncoding(f *testing.F) {
	hello := Hello{Capabilities: capabilities | WithDatabase | WithAttributes, User: "u", Proof: []byte("p"), Database: "d", Attributes: []byte("\x01a\x01b")}
	for _, payload := range [][]byte{Server{Version: "9.7"}.greeting(), hello.Encode(), hello.EncodeChangeUser()} {
		f.Add(payload)
	}
	f.Fuzz(func(t *testing.T, payload []byte) {
		same := func(first, second any, err error) {
			if diff := cmp.Diff(first, second, cmpopts.EquateEmpty()); err != nil || diff != "" {
				t.Errorf("%q changes (%v): %s", payload, err, diff)
			}
		}
		if g, err := ParseGreeting(payload); err == nil {
			again, err := ParseGreeting(g.Encode())
			same(g, again, err)
		}
		if h, err := ParseHello(payload, ^Capabilities(0)); err == nil {
			again, err := ParseHello(h.Encode(), ^Capabilities(0))
			same(h, again, err)
		}
		if h, err := hello.ParseChangeUser(payload); err == nil {
			again, err := hello.ParseChangeUser(h.EncodeChangeUser())
			same(h, again, err)
		}
	})
}
