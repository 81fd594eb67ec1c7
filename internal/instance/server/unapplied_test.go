// SPDX-License-Identifier: Apache-2.0

package server

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// The received set begins at the last change of the source, so the sizes of the two sets do not give the answer.
func TestUnappliedIsReceivedWithoutExecuted(t *testing.T) {
	const source = "3e11fa47-71ca-11e1-9e33-c80aa9429562"
	sets := &wire.GTIDs{Executed: source + ":1-100:102", Received: source + ":90-110"}
	if got, known := unapplied(&wire.Snapshot{Gtid: sets}, Usage{}); got != 9 || !known {
		t.Errorf("unapplied() = %v, %t; want 9", got, known)
	}
	for _, s := range []*wire.Snapshot{{}, {Gtid: sets, Offline: true}} {
		if _, known := unapplied(s, Usage{}); known {
			t.Errorf("it is known for %v", s)
		}
	}
}
