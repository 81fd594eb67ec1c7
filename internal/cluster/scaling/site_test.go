// SPDX-License-Identifier: Apache-2.0

package scaling

import (
	"testing"
)

func TestWakingLastsUntilTheSiteHasStoredItsRole(t *testing.T) {
	v := cluster(3, 3)
	v.State.Phase, v.State.Replicas, v.SitePending = Hibernated, 3, true
	if settle(t, &v); v.State.Phase != Waking {
		t.Fatalf("the phase is %q, want Waking", v.State.Phase)
	}
	v.SitePending = false
	if settle(t, &v); v.State.Phase != Idle {
		t.Errorf("the phase is %q, want none", v.State.Phase)
	}
}
