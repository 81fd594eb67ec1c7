// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"testing"
)

func TestFollowingReplicaReportsAnXACommitAsErrant(t *testing.T) {
	w, o := followOutside(t)
	o.stopWrites()
	o.server.Query(t, "XA START 'x'; INSERT INTO app.ledger VALUES (-2); XA END 'x'; XA PREPARE 'x'")
	o.arrives()
	replica := w.others()[0]
	w.connect(replica).exec("XA COMMIT 'x'")
	w.awaitErrant(replica)
	w.shrink(replica)
	o.rejoin(replica)
	o.server.Query(t, "XA ROLLBACK 'x'")
	o.arrives()
	if got := w.admin(replica).query("SELECT COUNT(*) FROM app.ledger WHERE id = -2"); got != "0" {
		t.Errorf("%s has kept the row", replica)
	}
}
