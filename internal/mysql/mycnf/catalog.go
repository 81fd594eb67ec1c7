// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// catalog lists the options and system variables of one release. TestCatalogMatchesServer generates it from mysqld.
type catalog struct {
	release version.MySQL
	// entries has one line for each name: the name, a space and its kind.
	entries string
}

// The kinds of catalog entries.
const (
	kindDynamic = "dynamic" // an option that SET GLOBAL can change
	kindStatic  = "static"  // an option that is read only at startup
	kindRuntime = "runtime" // a system variable that is not an option
)

// catalogs returns the catalog of each series, oldest first.
func catalogs() []catalog { return []catalog{catalog80(), catalog84(), catalog97()} }

func catalogOf(series string) (catalog, bool) {
	all := catalogs()
	i := slices.IndexFunc(all, func(c catalog) bool { return c.release.Series() == series })
	if i < 0 {
		return catalog{}, false
	}
	return all[i], true
}

// kind returns the kind of a name, or "" if the release lacks it.
func (c catalog) kind(name string) string {
	_, rest, _ := strings.Cut(c.entries, "\n"+name+" ")
	kind, _, _ := strings.Cut(rest, "\n")
	return kind
}

func (c catalog) hasOption(name string) bool {
	kind := c.kind(name)
	return kind == kindDynamic || kind == kindStatic
}

// Presence is what the catalogs say about a key in one series.
type Presence int

const (
	// PresenceUnchecked means that the key belongs to a plugin, a component or a build option, or that the series has no
	// catalog.
	PresenceUnchecked Presence = iota
	// PresenceKnown means that mysqld accepts the key in an option file.
	PresenceKnown
	// PresenceRemoved means that only earlier series have the key.
	PresenceRemoved
	// PresenceRuntimeOnly means that the key is a system variable that mysqld does not accept in an option file.
	PresenceRuntimeOnly
	// PresenceUnknown means that the catalog's release lacks the key. A later patch release or another build may have it.
	PresenceUnknown
)

// Lookup returns whether a series, such as "8.4", accepts a key in an option file.
func Lookup(series, key string) Presence {
	key = Normalize(key)
	c, found := catalogOf(series)
	switch {
	case c.hasOption(key):
		return PresenceKnown
	case !found || isOptional(key):
		return PresenceUnchecked
	case c.kind(key) == kindRuntime:
		return PresenceRuntimeOnly
	case existedBefore(c.release, key):
		return PresenceRemoved
	}
	return PresenceUnknown
}

// Removed reports whether an earlier series had the option and this one lacks it.
func Removed(series, key string) bool { return Lookup(series, key) == PresenceRemoved }

// Dynamic reports whether the key is an option that SET GLOBAL can change in a series.
func Dynamic(series, key string) bool {
	c, _ := catalogOf(series)
	return c.kind(Normalize(key)) == kindDynamic
}

// CatalogCovers reports whether the catalog has every option of a release. A later patch release may add some.
func CatalogCovers(v version.MySQL) bool {
	c, found := catalogOf(v.Series())
	return found && v.Compare(c.release) <= 0
}

func existedBefore(release version.MySQL, key string) bool {
	return slices.Contains(strings.Fields(removedBefore80), key) || slices.ContainsFunc(catalogs(), func(c catalog) bool {
		return c.release.Compare(release) < 0 && c.hasOption(key)
	})
}

// removedBefore80 lists options of MySQL 5.6 and 5.7 that are still common in option files.
const removedBefore80 = `query_cache_limit query_cache_min_res_unit query_cache_size query_cache_type query_cache_wlock_invalidate
	innodb_additional_mem_pool_size innodb_checksums innodb_file_format innodb_file_format_check innodb_file_format_max
	innodb_large_prefix innodb_locks_unsafe_for_binlog innodb_stats_sample_pages innodb_support_xa innodb_undo_logs
	internal_tmp_disk_storage_engine log_warnings max_tmp_tables metadata_locks_cache_size multi_range_count old_passwords
	secure_auth show_compatibility_56 storage_engine sync_frm table_cache thread_concurrency tx_isolation tx_read_only`

// optionalFamilies are the prefixes of options that exist only with a plugin, or only in some builds.
const optionalFamilies = `audit_log authentication_fido authentication_kerberos authentication_ldap authentication_openid
	authentication_pam authentication_webauthn authentication_windows connection_control daemon_memcached ddl_rewriter debug
	innodb_numa_interleave keyring_ mecab_ mysql_firewall ndb rewriter rocksdb telemetry thread_pool validate_password
	version_tokens`

// isOptional reports whether a key may exist although the catalog lacks it. A component's variables contain a dot.
func isOptional(key string) bool {
	return strings.Contains(key, ".") ||
		slices.ContainsFunc(strings.Fields(optionalFamilies), func(prefix string) bool { return strings.HasPrefix(key, prefix) })
}
