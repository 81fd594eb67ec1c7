// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

func rendered(t *testing.T, in Input) map[string]string {
	t.Helper()
	text, err := Render(in)
	if err != nil {
		t.Fatal(err)
	}
	return RenderedOptions(text)
}

func TestTemporaryTablesHaveAtLeastThePoolOfMySQL(t *testing.T) {
	largePool := Settings{Config: map[string]string{keyPool: "200G"}}
	for v, least := range map[version.MySQL]int64{{Major: 8, Patch: 32}: 2 * giB, v84(): giB, v97(): giB} {
		for _, limit := range []int64{0, 512 * miB, giB, 3_000_000_001, 100 * giB, 210 * giB} {
			for _, tmp := range []int64{0, 100 * miB, 3_000_000_001, 500 * giB} {
				for _, settings := range []Settings{{}, largePool} {
					got := rendered(t, Input{Version: v, MemoryLimit: limit, TmpSize: tmp, Settings: settings})
					ram, _ := ParseNumber(got[keyTempRAM])
					mapped, _ := ParseNumber(got[keyTempMapped])
					if ram+mapped < clamp(limit/100*3, least, 4*giB) || mapped > tmp/4 {
						t.Errorf("%s with %d bytes of memory and %d of /tmp: %d in memory and %d mapped", v, limit, tmp, ram, mapped)
					}
				}
			}
		}
	}
}

func TestTemporaryTablesKeepMySQLsPoolIfTheUserSetsTheFiles(t *testing.T) {
	for _, c := range []struct{ name, value, ram, used string }{
		{keyTempMapped, "0", "1G", "ON"},
		{keyTempMapped, "256M", "768M", "ON"},
		{keyTempMapped, "8G", rendered(t, Input{Version: v84(), MemoryLimit: giB, TmpSize: 100 * giB})[keyTempRAM], "ON"},
		{keyTempUseMapped, "off", "1G", "off"},
	} {
		in := Input{Version: v84(), MemoryLimit: giB, TmpSize: 100 * giB, Settings: Settings{Config: map[string]string{c.name: c.value}}}
		for _, got := range []map[string]string{rendered(t, in), Corrected(in).Config} {
			if got[keyTempRAM] != c.ram || got[keyTempUseMapped] != c.used {
				t.Errorf("with %s=%s, the pool is %q and the files are %q", c.name, c.value, got[keyTempRAM], got[keyTempUseMapped])
			}
		}
	}
}

func TestCorrectionsShrinkOnlyTheSmallestPool(t *testing.T) {
	for limit, want := range map[int64]string{512 * miB: "32M", 768 * miB: "", 4 * giB: ""} {
		if got := Corrected(Input{Version: v84(), MemoryLimit: limit}).Config[keyPool]; got != want {
			t.Errorf("at %d MiB, the pool is set to %q, want %q", limit/miB, got, want)
		}
	}
}

func TestCorrectionsKeepTheUsersSettingsAndNeedNoRestart(t *testing.T) {
	own := map[string]string{"loose_" + keyParser: "1G", "wait_timeout": "5"}
	in := Input{Version: v84(), MemoryLimit: giB, TmpSize: 100 * giB, Settings: Settings{Config: own}}
	got := Corrected(in).Config
	want := map[string]string{"loose_" + keyParser: "1G", "wait_timeout": "5"}
	for _, name := range []string{keyTempRAM, keyTempMapped, keyTempUseMapped, keyConnections, keyDefinitions} {
		want[name] = rendered(t, in)[name]
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("Corrected() (-want +got):\n%s", diff)
	}
	if keys := RestartKeys("8.4", own, got); len(keys) > 0 || len(own) != 2 {
		t.Errorf("%v need a restart, and the user's settings are %v", keys, own)
	}
}
