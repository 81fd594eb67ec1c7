// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// Input is everything that my.cnf depends on.
type Input struct {
	Settings Settings
	// Version is the version of the mysqld binary.
	Version version.MySQL
	// MemoryLimit of the container in bytes; 0 when there is none.
	MemoryLimit int64
	// VolumeSize is the size of the data volume in bytes; 0 when it is unknown.
	VolumeSize int64
	// TmpSize is the size in bytes of the disk that holds /tmp; 0 when it is unknown or in memory.
	TmpSize int64
	// CPUs is the number of CPUs that the container may use.
	CPUs int
	// Unenforced is true if MemoryLimit is only a request.
	Unenforced bool
	// Headroom is how far the enforced limit exceeds MemoryLimit, as it does while the autopilot tries a smaller pool.
	Headroom int64
	// Shortage is true while mysqld recovers from an OOM kill with a reduced buffer pool.
	Shortage bool
	// TableCaches are the sizes to which the caches were reduced because their tables are large, or zero.
	TableCaches TableCaches
	// StatementLimit is the memory limit of a connection after a statement has got mysqld OOM-killed, or 0.
	StatementLimit int64
	// Running holds the options with which the running mysqld was started, if the result is meant for that process.
	Running map[string]string
}

// option is one line of my.cnf.
type option struct{ name, value string }

// Render returns my.cnf. The user's settings override the defaults. An owned key is omitted rather than refused: an
// earlier release may have accepted it, and no instance would start after the upgrade.
func Render(in Input) ([]byte, error) {
	if err := version.Supported(in.Version); err != nil {
		return nil, fmt.Errorf("render my.cnf: %w", err)
	}
	if err := in.Settings.check(in.Version); err != nil {
		return nil, fmt.Errorf("render my.cnf: %w", err)
	}
	var b strings.Builder
	b.WriteString("# Written by the instance manager at every start of mysqld; edits are lost. The options that data safety\n" +
		"# depends on are on mysqld's command line.\n[mysqld]\n")
	fmt.Fprintf(&b, "\n# Defaults for MySQL %s", in.Version.Series())
	if in.MemoryLimit > 0 {
		fmt.Fprintf(&b, " with a memory limit of %d MiB", in.MemoryLimit/miB)
	}
	b.WriteByte('\n')
	for _, o := range defaults(in) {
		if _, replaced := Value(in.Settings.Config, o.name); !replaced {
			fmt.Fprintf(&b, "%s = %s\n", o.name, quote(o.value))
		}
	}
	if len(in.Settings.Config) > 0 {
		b.WriteString("\n# spec.mysql.config\n")
	}
	for _, key := range slices.Sorted(maps.Keys(in.Settings.Config)) {
		if Owned(strings.TrimPrefix(key, loosePrefix)) {
			fmt.Fprintf(&b, "# %s is omitted: the operator owns it\n", key)
			continue
		}
		fmt.Fprintf(&b, "%s = %s\n", optional(key), quote(in.Settings.Config[key]))
	}
	if in.Shortage {
		fmt.Fprintf(&b, "\n# Until mysqld has recovered from an OOM kill\n%s = %s\n", keyPool, FormatSize(in.budget().reducedPool()))
	}
	return []byte(b.String()), nil
}

// optional lets mysqld start without the component that a variable belongs to. INSTALL COMPONENT is not replicated, so
// every instance but the primary would otherwise fail at its next start.
func optional(key string) string {
	if strings.Contains(key, ".") && !strings.HasPrefix(key, loosePrefix) {
		return loosePrefix + key
	}
	return key
}
