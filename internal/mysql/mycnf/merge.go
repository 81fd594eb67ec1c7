// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Validation messages for a key and a value. The API's CEL rules use the same text.
const (
	MessageKey   = "each key of mysql.config must be a MySQL system variable name in lower case, at most 80 characters"
	MessageValue = "each value of mysql.config must be one line of at most 1024 characters"
)

// Entry is one setting of mysql.config or mysql.myCnf.
type Entry struct {
	// Name is the variable, with underscores and without modifiers such as skip_ or loose_.
	Name  string
	Value string
	// Loose is true if mysqld should start even if it does not know the variable.
	Loose bool
	// Key is the name as the user wrote it.
	Key string
	// Line is the line in mysql.myCnf, from 1. It is 0 for a key of mysql.config.
	Line int
}

// Problem is the reason why an entry or a line is refused.
type Problem struct {
	Entry
	Message string
	// Tolerated is true if an earlier release may have stored the entry. It is then refused only at admission.
	Tolerated bool
}

// Merge returns the variables that spec.mysql.config and spec.mysql.myCnf set together, or nil if there are none. All
// code that needs a cluster's settings uses it instead of reading the two fields.
//
// Names have underscores. A name from myCnf keeps the prefix loose_, which means that mysqld may not know it; Value
// finds it either way. An owned variable that has the operator's own value is omitted, and so is what Parse refuses,
// unless it is tolerated. A config that release 0.2.0 accepted is returned unchanged.
func Merge(config map[string]string, myCnf string) map[string]string {
	entries, _ := Parse(config, myCnf)
	if len(entries) == 0 {
		return nil
	}
	merged := make(map[string]string, len(entries))
	for _, e := range entries {
		// Without a worker there is no coordinator, by which the manager finds a partial transaction. MySQL 9 makes the
		// same change itself.
		if (e.Name == "replica_parallel_workers" || e.Name == "slave_parallel_workers") && e.Value == "0" {
			e.Value = "1"
		}
		if e.Loose {
			e.Name = loosePrefix + e.Name
		}
		merged[e.Name] = e.Value
	}
	return merged
}

// Value returns the value of a variable in the result of Merge.
func Value(merged map[string]string, name string) (value string, set bool) {
	if value, set = merged[name]; !set {
		value, set = merged[loosePrefix+name]
	}
	return value, set
}

// Parse returns the entries that Merge consists of, each with its origin, and what is wrong with the two fields.
func Parse(config map[string]string, myCnf string) (entries []Entry, problems []Problem) {
	var all []Entry
	for _, key := range slices.Sorted(maps.Keys(config)) {
		all = append(all, Entry{Name: underscores(key), Value: config[key], Key: key})
	}
	fromFile, problems := parseOptionFile(myCnf)
	seen := map[string]Entry{}
	for _, e := range append(all, fromFile...) {
		if first, twice := seen[e.Name]; twice {
			message := fmt.Sprintf("%s is set twice, here and in %s: remove one", e.Name, first.origin())
			problems = append(problems, Problem{Entry: e, Message: message})
			continue
		}
		seen[e.Name] = e
		if hasOwnValue(e.Name, e.Value) {
			continue
		}
		p := e.check()
		if p.Message != "" {
			problems = append(problems, p)
		}
		if p.Message == "" || p.Tolerated {
			entries = append(entries, e)
		}
	}
	return entries, problems
}

func (e Entry) origin() string {
	if e.Line == 0 {
		return fmt.Sprintf("mysql.config[%s]", e.Key)
	}
	return fmt.Sprintf("line %d of mysql.myCnf", e.Line)
}

// check returns a problem without a message if the entry is valid.
func (e Entry) check() Problem {
	p := Problem{Entry: e}
	stored := e.Line == 0 && e.Key == e.Name
	switch {
	case !ValidKey(e.Name) || e.Loose && !ValidKey(loosePrefix+e.Name):
		p.Message = e.inFile(MessageKey, "expected NAME or NAME = VALUE, with a name in lower case of at most 80 characters")
	case !ValidValue(e.Value):
		p.Message = e.inFile(MessageValue, "the value must be one line of at most 1024 characters")
	case Owned(e.Name):
		p.Message, p.Tolerated = e.inFile(MessageOwned, ownedInFile(e.Name)), stored
	case !LogsEnough(e.Name, e.Value):
		p.Message, p.Tolerated = MessageLog, stored
	default:
		p.Message = checkFixed(e.Name, e.Value)
	}
	return p
}

// inFile chooses the message for the field that the entry is in.
func (e Entry) inFile(forConfig, forFile string) string {
	if e.Line == 0 {
		return forConfig
	}
	return forFile
}

func ownedInFile(name string) string {
	remedy := "remove the line"
	if own := OwnValues()[name]; len(own) > 0 {
		remedy += " or set it to " + own[0]
	}
	return fmt.Sprintf("the operator owns %s: %s; docs/reference/config.md lists all such variables", name, remedy)
}

// OwnValues returns the owned variables that have the same value on every running instance, each with the spellings
// of that value. A spec may repeat them, which has no effect.
func OwnValues() map[string][]string {
	values := map[string][]string{}
	for _, o := range slices.Concat(identity(Server{}), durable(), ownElsewhere()) {
		switch o.value {
		case "ON":
			values[o.name] = append(values[o.name], "ON", "1", "TRUE")
		case "OFF":
			values[o.name] = append(values[o.name], "OFF", "0", "FALSE")
		default:
			values[o.name] = append(values[o.name], o.value)
		}
	}
	delete(values, "server_id")
	return values
}

// ownElsewhere lists the operator's values that are the server's defaults, old names, or other groups of flags.
// container_aware=ON is not set, but the sizes follow the container as it asks.
func ownElsewhere() []option {
	var out []option
	for pair := range strings.FieldsSeq(`binlog_format=ROW log_bin=ON log_slave_updates=ON slave_preserve_commit_order=ON
		slave_exec_mode=STRICT slave_skip_errors=OFF replica_parallel_type=LOGICAL_CLOCK slave_parallel_type=LOGICAL_CLOCK
		innodb_flush_method=O_DIRECT innodb_force_recovery=0 innodb_read_only=OFF innodb_dedicated_server=OFF
		innodb_data_file_path=ibdata1:12M:autoextend persisted_globals_load=OFF performance_schema=ON
		thread_handling=one-thread-per-connection replica_net_timeout=3 slave_net_timeout=3
		replication_sender_observe_commit_only=OFF rpl_semi_sync_source_wait_point=AFTER_SYNC
		rpl_semi_sync_source_wait_no_replica=ON port=3306 bind_address=* bind_address=0.0.0.0 mysqlx=OFF
		require_secure_transport=ON auto_generate_certs=OFF secure_file_priv=NULL tmpdir=/tmp container_aware=ON
		skip_name_resolve=ON skip_replica_start=ON skip_slave_start=ON skip_external_locking=ON skip_networking=OFF
		skip_show_database=OFF master_info_repository=TABLE relay_log_info_repository=TABLE`) {
		name, value, _ := strings.Cut(pair, "=")
		out = append(out, option{name, value})
	}
	return out
}

func hasOwnValue(name, value string) bool {
	return slices.ContainsFunc(OwnValues()[name], func(own string) bool { return strings.EqualFold(own, value) })
}
