// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/testing/golden"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func TestOwned(t *testing.T) {
	for name, c := range map[string]struct {
		key  string
		want bool
	}{
		"a variable":                            {"server_id", true},
		"with dashes":                           {"gtid-mode", true},
		"in upper case":                         {"Read_Only", true},
		"an old name":                           {"skip_slave_start", true},
		"a member of a family":                  {"rpl_semi_sync_source_wait_point", true},
		"a filter":                              {"replicate_wild_ignore_table", true},
		"behind a prefix of options":            {"loose_log_bin", true},
		"negated":                               {"disable_log_bin", true},
		"what hides sessions":                   {"performance_schema_max_thread_instances", true},
		"what only hides statements":            {"performance_schema_max_digest_length", false},
		"an ordinary variable":                  {"max_connections", false},
		"one that begins like an owned one":     {"log_bin_trust_function_creators", false},
		"one that begins like an owned one (2)": {"port_open_timeout", false},
		"what initialization takes":             {"lower_case_table_names", false},
		"the size of the buffer pool":           {"innodb_buffer_pool_size", false},
		"a component's variable":                {"validate_password.length", false},
		"nothing":                               {"", false},
	} {
		t.Run(name, func(t *testing.T) {
			if got := Owned(c.key); got != c.want {
				t.Errorf("Owned(%q) = %v, want %v", c.key, got, c.want)
			}
		})
	}
}

func TestEverySafetyFlagIsOwned(t *testing.T) {
	for _, flag := range SafetyFlags(testServer("/d"))[1:] {
		name, _, _ := strings.Cut(strings.TrimPrefix(flag, "--"), "=")
		if !Owned(name) {
			t.Errorf("%s is on the command line, so mysql.config cannot change it: add it to the owned keys", name)
		}
	}
}

func TestDefaultsAreNotOwned(t *testing.T) {
	for _, o := range defaults(Input{Version: v97(), MemoryLimit: giB}) {
		if o.name == "log_error_services" {
			continue // the manager parses the log
		}
		if o.name == "innodb_flush_method" {
			continue // it follows the budget, and both of its values are durable
		}
		if Owned(o.name) {
			t.Errorf("%s is owned, so it belongs on the command line", o.name)
		}
	}
}

func TestOwnedKeysAreUnambiguous(t *testing.T) {
	seen := map[string]bool{}
	for _, k := range OwnedKeys() {
		if seen[k.Name] {
			t.Errorf("%s is listed twice", k.Name)
		}
		seen[k.Name] = true
		if Normalize(k.Name) != k.Name || k.Reason == "" {
			t.Errorf("%q is misspelled or has no reason", k.Name)
		}
		for _, p := range OwnedKeys() {
			if p.Prefix && p != k && strings.HasPrefix(k.Name, p.Name) {
				t.Errorf("%s is in the family %s* already", k.Name, p.Name)
			}
		}
	}
}

// A misspelled owned key would protect nothing.
func TestOwnedKeysExist(t *testing.T) {
	out, err := mysqld.Command(t.Context(), mysqld.Bin(t), "--no-defaults", "--plugin-load-add=mysql_clone.so", "--verbose", "--help").Output()
	if err != nil {
		t.Fatal(err)
	}
	help := Normalize(string(out))
	known := map[string]bool{}
	for word := range strings.FieldsFuncSeq(help, func(r rune) bool { return !strings.ContainsRune("abcdefghijklmnopqrstuvwxyz0123456789_", r) }) {
		known[strings.TrimLeft(word, "_")] = true
	}
	// Set at run time only, read by no option file, or of plugins that --help does not load.
	elsewhere := strings.Fields(`server_uuid gtid_next gtid_purged sql_log_bin rpl_semi_sync_ group_replication_ clone_ssl_
		clone_valid_donor_list clone bootstrap slave_exec_mode login_path no_login_paths defaults_extra_file plugin_`)
	// The list is one for all series.
	elsewhere = append(elsewhere, "master_info_repository", "relay_log_info_repository", "ssl") // only in 8.0
	if mysqld.Version(t).Series() == "8.0" {
		elsewhere = append(elsewhere, "tls_certificates_enforced_validation")
	}
	if mysqld.Version(t).Major == 8 {
		elsewhere = append(elsewhere, "container_aware", "server_memory", "caching_sha2_password_storage_format", "caching_sha2_password_enforce_storage_format")
	} else {
		elsewhere = append(elsewhere, "replica_parallel_type", "slave_parallel_type")
	}
	for _, k := range OwnedKeys() {
		if slices.Contains(elsewhere, k.Name) || slices.Contains(optionPrefixes(), k.Name) || known[k.Name] {
			continue
		}
		family := k.Prefix && strings.Contains(help, k.Name)
		if !family {
			t.Errorf("mysqld %s knows no %s", mysqld.Version(t), k.Name)
		}
	}
}

// The API server enforces the same rule when no operator is running. hack/ownedkeys generates the rules for owned keys.
func TestCELRuleMatchesLogsEnough(t *testing.T) {
	source, err := os.ReadFile("../../../api/v1/mysqlcluster_mysql.go")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(source), logMarker()) {
		t.Errorf("the field config of MySQLSpec lacks this marker:\n%s", logMarker())
	}
}

// logMarker returns the CEL equivalent of LogsEnough.
func logMarker() string {
	return marker("(!('log_error_verbosity' in self) || self['log_error_verbosity'] in ['2', '3']) && "+
		"(!('log_error_suppression_list' in self) || !self['log_error_suppression_list'].matches('12985|_1160'))",
		MessageLog, "['log_error_verbosity', 'log_error_suppression_list'].filter(k, k in self).map(k, self[k])")
}

// marker returns a rule for a map field. The API server does not print a refused map, so the message expression does.
func marker(rule, message, refused string) string {
	return fmt.Sprintf("// +kubebuilder:validation:XValidation:rule=%q,message=%q,messageExpression=\"'%%s: %s'.format([%s])\"\n",
		rule, message, message, refused)
}

func TestReferencePage(t *testing.T) {
	golden.Compare(t, "../../../docs/reference/config.md", []byte(page()))
}

func page() string {
	var b strings.Builder
	b.WriteString(pageHead)
	b.WriteString(pageDefaults)
	b.WriteString("\n| | 512Mi | 1Gi | 4Gi | 16Gi | 64Gi |\n|---|---|---|---|---|---|\n")
	var columns [][]option
	for _, limit := range []int64{512 * miB, giB, 4 * giB, 16 * giB, 64 * giB} {
		columns = append(columns, defaults(Input{Version: v97(), MemoryLimit: limit, TmpSize: 100 * giB, CPUs: 64}))
	}
	b.WriteString(rowsOf(columns))
	b.WriteString("\nThe table is for MySQL 9.7, 64 CPUs and a `/tmp` of at least 8 GiB.\n")
	b.WriteString(pageByVolume())
	b.WriteString(pageOfReasons())
	b.WriteString(pageOwned)
	for _, g := range ownedGroups() {
		b.WriteString("\n" + g.reason + "\n\n> ")
		names := strings.Fields(g.names)
		slices.Sort(names)
		b.WriteString("`" + strings.Join(names, "`, `") + "`\n")
	}
	return b.String()
}

// rowsOf returns a row for each option of the first column.
func rowsOf(columns [][]option) string {
	var b strings.Builder
	for _, o := range columns[0] {
		b.WriteString("| `" + o.name + "`")
		for _, c := range columns {
			value := "MySQL's"
			if i := slices.IndexFunc(c, func(other option) bool { return other.name == o.name }); i >= 0 {
				value = c[i].value
			}
			b.WriteString(" | " + value)
		}
		b.WriteString(" |\n")
	}
	return b.String()
}

func pageByVolume() string {
	var b strings.Builder
	b.WriteString("\nThe size of the data volume at the start of mysqld sets these upper bounds:\n\n" +
		"| | 512Mi | 1Gi | 10Gi | 100Gi |\n|---|---|---|---|---|\n")
	var columns [][]option
	for _, volume := range []int64{512 * miB, giB, 10 * giB, 100 * giB} {
		columns = append(columns, append(diskLimits(volume), size("innodb_redo_log_capacity", redoCapacity(64*giB, volume))))
	}
	b.WriteString(rowsOf(columns))
	b.WriteString("\nThese defaults depend on [the release that created the data](../configuration.md#defaults-of-clusters-from-release-020):\n\n" +
		"| | 0.3.0 and later | 0.2.0 and earlier |\n|---|---|---|\n")
	for _, d := range GenerationDefaults(Settings{}) {
		b.WriteString("| `" + d.Name + "` | " + d.Current + " | " + d.Legacy + " |\n")
	}
	return b.String()
}

const pageHead = `<!-- Written by go test ./internal/mysql/mycnf -run TestReferencePage -update; do not edit. -->
# MySQL settings

` + "`spec.mysql.config`" + ` sets system variables of mysqld. Write their names in lower case, with underscores or dashes:

` + "```yaml" + `
spec:
  mysql:
    config:
      max_connections: "500"
      sql_mode: STRICT_TRANS_TABLES
` + "```" + `
`

const pageDefaults = `
## Defaults

The defaults depend on the container's memory limit; without a limit, 1Gi is assumed. ` + "`spec.mysql.config`" + ` overrides
them, unless the variable is [owned by the operator](#variables-that-the-operator-owns).
`

const pageOwned = `
## Changing a setting

- A change is applied by a [rolling update](../updates.md), [without a restart](../updates.md#dynamic-variables) if the variable is
  dynamic. If mysqld refuses it, it is rolled back, and the condition ` + "`UpToDate`" + ` reports the error.
- Admission rejects a variable that the series has removed or does not accept in an option file, and a buffer pool that does
  not fit into the memory limit. An unknown name is rejected too, but only causes a warning with a custom image or with a patch
  release after 8.0.32, 8.4.2 or 9.7.4. Variables of plugins and components, and options with the prefix loose, are not checked.
- Admission rejects what needs a keyring: ` + "`default_table_encryption`" + `, ` + "`innodb_redo_log_encrypt`" + `,
  ` + "`innodb_undo_log_encrypt`" + ` and ` + "`keyring_*`" + `. Use a StorageClass that encrypts instead.
- It also rejects ` + "`innodb_numa_interleave`" + ` and the debug options, which the official image lacks, and warns of them with
  a custom image. A cluster that already has a rejected setting can still be edited.
- A component's variable, such as ` + "`validate_password.policy`" + `, takes effect only where the component is installed. Run
  ` + "`INSTALL COMPONENT`" + ` on each instance, because it is not replicated.
- ` + "`SET GLOBAL`" + ` and ` + "`SET PERSIST`" + ` are reverted for the dynamic variables that the spec or a default sets. Otherwise they
  last until the next restart (` + "`persisted_globals_load=OFF`" + `), so every instance starts with the settings of the spec.
- The instance manager reverts changes to durability settings, such as ` + "`sync_binlog`" + `, within a second or two.
- ` + "`log_error_verbosity`" + ` must be 2 or 3, and ` + "`log_error_suppression_list`" + ` must not contain MY-012985. The operator needs
  that warning to detect a stalled storage engine and fail over.

## Variables that the operator owns

These variables are rejected in the spec, unless they have the value that every instance has anyway, such as
binlog_format=ROW. One that an earlier release accepted is omitted from ` + "`my.cnf`" + `. A ` + "`*`" + ` matches
the rest of a name.
`
