// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"os"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
)

// On a full disk, a partly written key must not replace a valid one.
func TestCopyKeepsPreviousKeyOnWriteError(t *testing.T) {
	c := &Loader{paths: layout.Paths{Run: t.TempDir()}}
	if err := c.copyForMysqld([3][]byte{[]byte("ca"), []byte("cert"), []byte("key")}); err != nil {
		t.Fatal(err)
	}
	before, err := os.Lstat(c.paths.Key())
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("/dev/full", c.paths.Key()+".new"); err != nil {
		t.Fatal(err)
	}
	if err := c.copyForMysqld([3][]byte{[]byte("ca"), []byte("cert"), []byte("another key")}); err == nil {
		t.Error("the copy succeeded on a full device")
	}
	// Compare without reading: if /dev/full had replaced the key, the read would never finish.
	if after, err := os.Lstat(c.paths.Key()); err != nil || !os.SameFile(before, after) {
		t.Errorf("the key file was replaced (%v)", err)
	}
}
