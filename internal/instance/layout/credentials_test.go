// SPDX-License-Identifier: Apache-2.0

package layout

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// A file pasted in as the password would make one primary after another run out of memory.
func TestCheckOwnerRejectsOverlongPassword(t *testing.T) {
	for length, want := range map[int]bool{naming.MaxPassword: true, naming.MaxPassword + 1: false} {
		if err := (Credentials{OwnerPassword: strings.Repeat("x", length)}).CheckOwner(); (err == nil) != want {
			t.Errorf("%d bytes: %v", length, err)
		}
	}
}
