// SPDX-License-Identifier: Apache-2.0

package install

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// A setting that no server knows was waiting for a restart when all nodes lost their power. No instance started any more, and taking the setting back helped
// none of them.
func TestAPodKeepsItsSettingsWhenItsNodeReboots(t *testing.T) {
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
	if first, second := begins("as it was made"), begins("changed since"); first != "as it was made" || second != first {
		t.Errorf("it begins with %q, and after a reboot with %q", first, second)
	}
}

// A write that failed left what there was of the file, and that was taken for the settings from then on.
func TestSettingsThatCannotBeWrittenAreNotKept(t *testing.T) {
	config, disk := t.TempDir(), t.TempDir()
	from, to := filepath.Join(config, naming.SettingsKey), filepath.Join(disk, naming.SettingsKey)
	if err := errors.Join(os.WriteFile(from, []byte("as it was made"), 0o600), os.Mkdir(to+".new", 0o700)); err != nil {
		t.Fatal(err)
	}
	if err := copyOnce(from, to); err == nil {
		t.Error("a file was written where a folder is")
	}
	if err := errors.Join(os.RemoveAll(to+".new"), copyOnce(from, to)); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(to); err != nil || string(got) != "as it was made" {
		t.Errorf("it kept %q (%v)", got, err)
	}
}
