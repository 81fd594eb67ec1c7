// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"bytes"
	"errors"
	"io"
	"testing"
)

type eventBuffer struct{ bytes.Buffer }

func (*eventBuffer) BeginEvent(int) {}
func (*eventBuffer) Flush() error   { return nil }

func TestSenderRotatesBeforeHeartbeatBeyond4GiB(t *testing.T) {
	var out eventBuffer
	sender := NewSender(&out, 1)
	sender.position.Offset += 1 << 32
	before := out.Len()
	if err := sender.Heartbeat(); err != nil || out.Len() != before {
		t.Fatalf("a heartbeat with a truncated position was sent (%v)", err)
	}
	err := errors.Join(sender.EndTransaction(), sender.Heartbeat())
	dump := NewDump(&out)
	for err == nil {
		_, err = dump.Next()
	}
	if got := dump.Position().String(); !errors.Is(err, io.EOF) || got != "feed.000002:123" {
		t.Errorf("the dump ends at %s (%v)", got, err)
	}
}
