// SPDX-License-Identifier: Apache-2.0

package version

import "testing"

func TestManagersOfThisAndThePreviousReleaseAreSupported(t *testing.T) {
	own, previous := Releases()[0].Version, Releases()[1].Version
	for release, want := range map[string]struct{ earlier, supported bool }{
		own: {false, true}, "v" + own + "-3-gabcdef": {false, true}, "99.0.0": {false, true}, "dev": {false, true}, "": {false, true},
		previous: {true, true}, "0.4.9": {true, false}, "v0.1.0": {true, false},
	} {
		if earlier, supported := IsEarlierManager(release), SupportsManager(release); earlier != want.earlier || supported != want.supported {
			t.Errorf("%q: earlier %t, supported %t; want %+v", release, earlier, supported, want)
		}
	}
}
