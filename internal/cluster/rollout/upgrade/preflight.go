// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// maxListed and maxListBytes keep a message, and the remedy at its end, within the limit of the status.
const (
	maxListed    = 5
	maxListBytes = 300
)

// nativePlugin is also the option with which MySQL 8.4 enables that plugin.
const nativePlugin = "mysql_native_password"

// Facts are the input of the preflight for an upgrade to the next series.
type Facts struct {
	From, To version.MySQL
	// Config holds the settings for the new version, and Removed reports whether its series has dropped one.
	Config  map[string]string
	Removed func(series, key string) bool
	// NativeAccounts are the accounts that use mysql_native_password.
	NativeAccounts []string
	PreparedXA     bool
	// Calls are what the instances have found, and Components is spec.mysql.components.
	Calls      []Call
	Components []string
	// Unsearched are the instances that have searched only for functions.
	Unsearched []string
}

// Blockers returns everything that would make the upgrade fail or lock clients out, each with its remedy.
func Blockers(f Facts) []string {
	series := f.To.Series()
	var out []string
	removed := slices.DeleteFunc(slices.Sorted(maps.Keys(f.Config)), func(key string) bool { return !f.Removed(series, key) })
	if len(removed) > 0 {
		out = append(out, fmt.Sprintf("MySQL %s has removed %s: delete or replace each in spec.mysql", series, list(removed)))
	}
	if len(f.NativeAccounts) > 0 && !f.keepsNativePlugin() {
		out = append(out, f.nativeAccountsMessage())
	}
	if f.PreparedXA {
		out = append(out, "MySQL does not upgrade data with prepared XA transactions: list them with XA RECOVER, "+
			"and end each with XA COMMIT or XA ROLLBACK")
	}
	return append(out, f.callBlockers()...)
}

func (f Facts) canKeepNativePlugin() bool {
	return f.To.Series() == version.NextSeries(version.Series80)
}

func (f Facts) keepsNativePlugin() bool {
	return f.canKeepNativePlugin() && EnablesNativePlugin(f.Config)
}

// EnablesNativePlugin reports whether the settings of a MySQL 8.4 cluster turn on mysql_native_password.
func EnablesNativePlugin(config map[string]string) bool {
	value, _ := mycnf.Value(config, nativePlugin)
	return slices.Contains([]string{"ON", "1", "TRUE", "FORCE", "FORCE_PLUS_PERMANENT"}, strings.ToUpper(value))
}

func (f Facts) nativeAccountsMessage() string {
	message := fmt.Sprintf("accounts that use %s cannot log in to MySQL %s (%s): change each with "+
		"ALTER USER ... IDENTIFIED WITH caching_sha2_password BY '<password>'", nativePlugin, f.To.Series(), list(f.NativeAccounts))
	if f.canKeepNativePlugin() {
		message += `, or set ` + nativePlugin + `: "ON" in spec.mysql.config`
	}
	return message
}

// list returns the first few names on one line. They are users' text, and may contain control characters.
func list(names []string) string {
	shown := min(len(names), maxListed)
	for shown > 1 && len(strings.Join(names[:shown], ", ")) > maxListBytes {
		shown--
	}
	text := strings.Map(func(r rune) rune {
		if r < ' ' || r >= 0x7f && r < 0xa0 {
			return '?'
		}
		return r
	}, strings.Join(names[:shown], ", "))
	if shown < len(names) {
		return fmt.Sprintf("%s and %d more", text, len(names)-shown)
	}
	return text
}
