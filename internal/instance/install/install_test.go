// SPDX-License-Identifier: Apache-2.0

package install

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// If all nodes reboot while an invalid setting is pending, no instance may pick it up. None would start, and reverting
// the setting would not help.
func TestRunKeepsSettingsAcrossNodeReboot(t *testing.T) {
	config, disk, binary := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "binary")
	begins := func(settings string) string {
		t.Helper()
		p := layout.Paths{Config: config, Run: t.TempDir()} // in memory: a reboot empties it
		for path, content := range map[string]string{binary: "program", filepath.Join(config, naming.SettingsKey): settings} {
			if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if err := Run(binary, disk, p); err != nil {
			t.Fatal(err)
		}
		got, err := os.ReadFile(p.Settings())
		if err != nil {
			t.Fatal(err)
		}
		return string(got)
	}
	if first, second := begins("original"), begins("changed"); first != "original" || second != first {
		t.Errorf("settings are %q at first and %q after a reboot", first, second)
	}
}

// A partly written file must not be mistaken for the pod's original settings.
func TestCopyOnceLeavesNoPartialFile(t *testing.T) {
	config, disk := t.TempDir(), t.TempDir()
	from, to := filepath.Join(config, naming.SettingsKey), filepath.Join(disk, naming.SettingsKey)
	if err := errors.Join(os.WriteFile(from, []byte("original"), 0o600), os.Mkdir(to+".new", 0o700)); err != nil {
		t.Fatal(err)
	}
	if err := copyOnce(from, to); err == nil {
		t.Error("the copy succeeded although its temporary file is a directory")
	}
	if err := errors.Join(os.RemoveAll(to+".new"), copyOnce(from, to)); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(to); err != nil || string(got) != "original" {
		t.Errorf("the copy contains %q (%v)", got, err)
	}
}
