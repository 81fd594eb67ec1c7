// SPDX-License-Identifier: Apache-2.0

package mycnf

import "testing"

func TestSettingsOverrideNativeKeysWithARestart(t *testing.T) {
	for _, config := range []map[string]string{{NativeKeys: "OFF"}, {"loose_" + NativeKeys: "ON"}} {
		if flags, keys := NativeKeysFlags(Settings{Config: config}), RestartKeys("9.7", nil, config); flags != nil || len(keys) != 1 {
			t.Errorf("with %v, the options are %v, and %v need a restart", config, flags, keys)
		}
	}
	if flags := NativeKeysFlags(Settings{}); len(flags) != 1 {
		t.Errorf("by default, the options are %v", flags)
	}
}
