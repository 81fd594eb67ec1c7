// SPDX-License-Identifier: Apache-2.0

package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// behaviors are the variables that change the result of a statement, beside those of mycnf.AnsweringDefaults.
const behaviors = `activate_all_roles_on_login=OFF auto_increment_increment=1 auto_increment_offset=1 autocommit=ON
	automatic_sp_privileges=ON character_set_server=utf8mb4 collation_server=utf8mb4_0900_ai_ci completion_type=NO_CHAIN
	cte_max_recursion_depth=1000 enable_cascade_triggers=OFF explicit_defaults_for_timestamp=ON group_concat_max_len=1024
	innodb_autoinc_lock_mode=2 innodb_default_row_format=dynamic innodb_ft_enable_stopword=ON innodb_rollback_on_timeout=OFF
	innodb_strict_mode=ON mandatory_roles= max_execution_time=0 max_points_in_geometry=65536 max_sort_length=1024
	max_sp_recursion_depth=0 regexp_stack_limit=8000000 regexp_time_limit=32 restrict_fk_on_non_standard_key=ON
	sql_generate_invisible_primary_key=OFF sql_require_primary_key=OFF transaction_isolation=REPEATABLE-READ
	updatable_views_with_limit=YES windowing_use_high_precision=ON
	sql_mode=ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO
	default_collation_for_utf8mb4=utf8mb4_0900_ai_ci foreign_key_checks=ON sql_auto_is_null=OFF sql_safe_updates=OFF
	sql_select_limit=18446744073709551615 unique_checks=ON`

// comparedDefaults returns the cluster's defaults of the variables that are compared by value.
func comparedDefaults() map[string]string {
	defaults := mycnf.AnsweringDefaults()
	for pair := range strings.FieldsSeq(behaviors) {
		name, value, _ := strings.Cut(pair, "=")
		defaults[name] = value
	}
	delete(defaults, mycnf.TimeZone)    // compared by its offsets
	delete(defaults, "partial_revokes") // a blocker
	return defaults
}

// canonical makes the spellings of an option equal. The cluster substitutes InnoDB for other engines on purpose.
func canonical(value string) string {
	if n, ok := mycnf.ParseNumber(value); ok {
		return strconv.FormatInt(n, 10)
	}
	value = strings.ReplaceAll(strings.ToUpper(value), "UTF8MB3", "UTF8")
	value = cmp.Or(map[string]string{"ON": "1", "TRUE": "1", "YES": "1", "OFF": "0", "FALSE": "0", "NO": "0"}[value], value)
	parts := slices.DeleteFunc(strings.Split(value, ","), func(part string) bool { return part == "NO_ENGINE_SUBSTITUTION" })
	return strings.Join(slices.Sorted(slices.Values(parts)), ",")
}

// differingSettings returns the source's values.
func differingSettings(s Source, c Cluster) map[string]string {
	differing := map[string]string{}
	for name, standard := range comparedDefaults() {
		value, known := s.Variables[name]
		if !known && name == "transaction_isolation" {
			value, known = s.Variables["tx_isolation"]
		}
		if known && canonical(value) != canonical(c.setting(name, standard)) {
			differing[name] = value
		}
	}
	if zone := missingZone(s, c); zone != "" {
		differing[mycnf.TimeZone] = zone
	}
	const packet, standardPacket = "max_allowed_packet", 64 << 20
	if s.number(packet) > standardPacket && c.setting(packet, "") == "" {
		differing[packet] = s.Variables[packet]
	}
	return differing
}

func settingWarnings(s Source, c Cluster) (f findings) {
	const perMessage = 12 // the status truncates a long message
	var options, perSession []string
	differing := differingSettings(s, c)
	for _, name := range slices.Sorted(maps.Keys(differing)) {
		if text := fmt.Sprintf("%s: %q", name, differing[name]); mycnf.Owned(name) || mycnf.Lookup(c.Version.Series(), name) == mycnf.PresenceRuntimeOnly {
			perSession = append(perSession, text)
		} else {
			options = append(options, text)
		}
	}
	for some := range slices.Chunk(options, perMessage) {
		f = append(f, "statements may behave differently; for the source's behavior, set "+strings.Join(some, ", ")+
			" in spec.mysql.config before the copy")
	}
	f.addIf(len(perSession) > 0, "the source has settings that spec.mysql.config cannot have (%s); let clients set them in their sessions",
		strings.Join(perSession, ", "))
	f.addIf(s.Variables["init_connect"] != "" && c.setting("init_connect", "") == "",
		"the source runs init_connect for its clients; if they depend on it, set it in spec.mysql.config")
	converted, _ := s.tables(func(t Table) bool { return t.Engine == "MyISAM" })
	shortest := cmp.Or(s.Variables["ft_min_word_len"], "4")
	f.addIf(len(converted) > 0 && shortest != "4" && shortest != c.setting("innodb_ft_min_token_size", "3"),
		"full-text indexes of MyISAM tables no longer use ft_min_word_len; set innodb_ft_min_token_size: %q in spec.mysql.config before the copy", shortest)
	return f
}
