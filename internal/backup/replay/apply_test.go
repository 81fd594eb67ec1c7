// SPDX-License-Identifier: Apache-2.0

package replay

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestApplierFailureSeparatesStallFromWork(t *testing.T) {
	missing := gtid.MustParse("aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa:7")
	for name, c := range map[string]struct {
		state            applier
		idle             time.Duration
		fails, permanent bool
	}{
		"working": {state: applier{running: true}, idle: time.Second},
		"stalled": {state: applier{running: true}, idle: stallTimeout, fails: true},
		"stopped": {fails: true},
		"failed":  {state: applier{lastError: "Duplicate entry"}, fails: true, permanent: true},
	} {
		if err := c.state.failure(missing, c.idle, ""); (err != nil) != c.fails || task.IsPermanent(err) != c.permanent {
			t.Errorf("%s: failure() = %v, want failure %v, permanent %v", name, err, c.fails, c.permanent)
		}
	}
}
