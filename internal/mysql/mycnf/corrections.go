// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"maps"
	"slices"
	"strings"
)

// corrected returns the dynamic variables for which the instance manager of release 0.5 has a harmful default.
func corrected(b Budget) []string {
	names := []string{keyTempRAM, keyTempMapped, keyTempUseMapped, keyParser, keyConnections, keyDefinitions}
	if b.Pool < smallPool { // the higher limit of the parser needs that memory
		names = append(names, keyPool)
	}
	return names
}

// NeedsCorrections reports whether an instance manager of this release has harmful defaults.
func NeedsCorrections(manager string) bool { return strings.HasPrefix(manager, "0.5.") }

// Corrected returns the settings with the current defaults of those variables. A pod keeps its manager until it is
// recreated, and that manager replaces a default only with a setting.
func Corrected(in Input) Settings {
	out := in.Settings
	out.Config = map[string]string{}
	maps.Copy(out.Config, in.Settings.Config)
	for _, o := range defaults(in) {
		if _, replaced := Value(in.Settings.Config, o.name); !replaced && slices.Contains(corrected(in.budget()), o.name) {
			out.Config[o.name] = o.value
		}
	}
	return out
}
