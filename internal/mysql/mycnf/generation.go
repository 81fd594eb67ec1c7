// SPDX-License-Identifier: Apache-2.0

package mycnf

// GenerationDefault is a default that depends on the release that created the data. Only the data knows that release,
// so the init file sets the variable instead of my.cnf (ADR 0040).
type GenerationDefault struct {
	Name string
	// Current is the value for data that this release creates, and Legacy that for data of release 0.2.0 or earlier.
	Current, Legacy string
}

// GenerationDefaults returns the defaults of that kind that the settings do not replace.
func GenerationDefaults(s Settings) []GenerationDefault {
	const strict = "ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO"
	var out []GenerationDefault
	for _, d := range []GenerationDefault{
		// With ON, a primary key cannot be added after CREATE TABLE, as migration and export tools do.
		{Name: "sql_generate_invisible_primary_key", Current: "OFF", Legacy: "ON"},
		// Without NO_ENGINE_SUBSTITUTION, a table of a disabled engine is created as InnoDB with a warning.
		{Name: "sql_mode", Current: strict, Legacy: strict + ",NO_ENGINE_SUBSTITUTION"},
	} {
		if _, replaced := Value(s.Config, d.Name); !replaced {
			out = append(out, d)
		}
	}
	return out
}
