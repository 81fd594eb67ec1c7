// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"os"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
)

// Half a key took the place of a good one when there was no room for all of it.
func TestAKeyThatCannotBeWrittenLeavesTheOneBefore(t *testing.T) {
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
		t.Error("a key was written where there is no room")
	}
	// It is not read: /dev/full, in its place, has no end.
	if after, err := os.Lstat(c.paths.Key()); err != nil || !os.SameFile(before, after) {
		t.Errorf("another file took its place (%v)", err)
	}
}
