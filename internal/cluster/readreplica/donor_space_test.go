// SPDX-License-Identifier: Apache-2.0

package readreplica

import "testing"

func TestDonorWithoutSpaceIsPassedOver(t *testing.T) {
	full, roomy := Member{Name: "full", MayDonate: true, SpaceLow: true}, Member{Name: "roomy", MayDonate: true}
	for want, members := range map[string][]Member{"roomy": {full, roomy}, "primary": {full, full}} {
		v := View{Primary: Member{Name: "primary", MayDonate: true}, Members: members}
		if got := v.donor(Replica{Report: &Report{}}, nil); got != want {
			t.Errorf("donor() = %q, want %q", got, want)
		}
	}
}
