// SPDX-License-Identifier: Apache-2.0

package check

import (
	"cmp"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/accounts"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

const (
	hour = 3600
	// slowCopy is a pessimistic rate, in bytes per second, from the start of a copy until the cluster has caught up.
	slowCopy = 10 << 20
	// maxLocked is the most data that is read under a lock, which stops its writers for a few seconds.
	maxLocked = 64 << 20
	// overhead is the room that an instance needs beside the tables.
	overhead = 512 << 20
)

// Access returns what keeps the import from reading the source completely.
func Access(s Source) []string {
	f := findings(Privileges(s.User, s.Grants))
	f.addIf(!s.On("log_bin"), "the source writes no binlogs; restart it with log_bin, server_id and binlog_format=ROW")
	return f
}

// Privileges returns why an account may not see all of the source.
func Privileges(user string, grants []string) []string {
	var f findings
	held := accounts.Global(grants...)
	needed := []string{"SELECT", "SHOW VIEW", "TRIGGER", "EVENT", "LOCK TABLES", "REPLICATION SLAVE", "REPLICATION CLIENT"}
	missing := slices.DeleteFunc(needed, func(name string) bool { return held.Has(name) })
	f.addIf(len(missing) > 0, "the account %s lacks privileges; grant it %s ON *.*", user, strings.Join(missing, ", "))
	f.addFor(slices.DeleteFunc(slices.Clone(grants), func(line string) bool {
		return !strings.HasPrefix(line, "REVOKE ") || strings.Contains(line, " ON `mysql`.") || strings.Contains(line, " ON `sys`.")
	}), "partial revokes could hide data from the import's account (%s); use an account without them")
	return f
}

// Blockers returns what prevents the import of a source that Access has accepted.
func Blockers(s Source, c Cluster) []string {
	var f findings
	f.addIf(s.Version.Compare(c.Version) > 0 && s.Version.Series() != c.Version.Series(),
		"the source's MySQL %s is of a newer series than the cluster's %s; recreate the cluster with a later version", s.Version, c.Version)
	const lowerCase = "lower_case_table_names"
	f.addIf(min(1, s.number(lowerCase)) == 1 != (c.Fixed[lowerCase] == "1"),
		`%[1]s differs from the source's; recreate the cluster with %[1]s: "%[2]d" in spec.mysql.config`, lowerCase, min(1, s.number(lowerCase)))
	_, why := Method(s, c)
	f.addIf(c.Method == Clone && why != "", "the source cannot be cloned, because %s; set spec.import.method to Auto", why)
	return slices.Concat(f, binlogBlockers(s), tableBlockers(s, c), accountBlockers(s, c))
}

func binlogBlockers(s Source) (f findings) {
	for _, v := range [][2]string{{"binlog_format", "ROW"}, {"binlog_row_image", "FULL"}} {
		f.addIf(cmp.Or(s.Variables[v[0]], v[1]) != v[1], "the source has %[1]s=%[2]s; set %[1]s=%[3]s there, and let its clients reconnect",
			v[0], s.Variables[v[0]], v[1])
	}
	f.addIf(s.Filtered, "the source's binlogs omit writes; restart it without binlog-do-db and binlog-ignore-db")
	f.addIf(s.Replicates && !s.On("log_replica_updates", "log_slave_updates"),
		"the source is a replica whose binlogs omit replicated writes; enable log_replica_updates, or import its primary")
	f.addIf(s.BinlogError != "", "the source's current binlog is purged or unreadable; if its file was deleted, run FLUSH BINARY LOGS (%s)",
		s.BinlogError)
	return append(f, retentionBlockers(s)...)
}

func retentionBlockers(s Source) (f findings) {
	_, size := s.tables(func(Table) bool { return true })
	hours := size/slowCopy/hour + 1
	const short = "the source's binlogs would be purged before the cluster has caught up; "
	if s.RetentionHours != nil {
		const most = 168
		f.addIf(*s.RetentionHours < min(hours, most), short+"run CALL mysql.rds_set_configuration('binlog retention hours', %d)", most)
		return f
	}
	seconds, days := s.number("binlog_expire_logs_seconds"), s.number("expire_logs_days")
	purges := s.Variables["binlog_expire_logs_auto_purge"] != "OFF"
	_, azure := s.Variables["aad_auth_only"] // only Azure Database for MySQL has this variable
	f.addIf(azure && seconds == 0, short+"on Azure, binlog_expire_logs_seconds=0 purges them at once, so set it to at least %d", hours*hour)
	f.addIf(purges && seconds > 0 && seconds < hours*hour, short+"set binlog_expire_logs_seconds to at least %d", hours*hour)
	f.addIf(purges && days > 0 && days*24 < hours, short+"set expire_logs_days to at least %d", hours/24+1)
	return f
}

func tableBlockers(s Source, c Cluster) (f findings) {
	_, size := s.tables(func(Table) bool { return true })
	needed := size + size/5 + overhead
	f.addIf(needed > c.VolumeBytes, "the source has %d MiB of tables; set spec.storage.size to at least %dGi", size>>20, needed>>30+1)
	f.addIf(s.Cascades && s.Variables[mycnf.NativeKeys] == "OFF" && c.setting(mycnf.NativeKeys, "") == "",
		"foreign keys would cascade differently: in the cluster, REPLACE on a parent deletes its children, and the binlog lacks cascaded "+
			`rows; set %s in spec.mysql.config to "ON" if no client relies on the source's behavior, or to "OFF" to keep it, `+
			"with which MySQL 9.7.4 can leave orphans", mycnf.NativeKeys)
	return append(f, EngineBlockers(s.Tables)...)
}

// EngineBlockers returns why the engines of some tables prevent their copy.
func EngineBlockers(list []Table) []string {
	s, f := Source{Tables: list}, findings{}
	foreign, _ := s.tables(func(t Table) bool { return !t.Replaceable() })
	f.addFor(foreign, "tables are damaged, or have an engine that InnoDB cannot replace (%s); "+
		"import from a replica that has them in InnoDB or omits them, or import a dump")
	if locked, bytes := s.tables(func(t Table) bool { return !t.Transactional() }); bytes > maxLocked {
		f.addFor(locked, "more than 64 MiB are not in InnoDB, and would be locked during their copy (%s); "+
			"import from a replica that has them with ENGINE=InnoDB, or import a dump")
	}
	return f
}

func accountBlockers(s Source, c Cluster) (f findings) {
	f.addIf(slices.ContainsFunc(s.Accounts, func(a accounts.Account) bool { return a.User == c.Owner }),
		"the source's account %s would get the password of the cluster's own; delete the MySQLCluster, and create it with "+
			"another spec.bootstrap.initdb.owner (--owner)", c.Owner)
	remedy := `set mysql_native_password: "ON" in spec.mysql.config`
	if c.Version.Compare(version.MySQL{Major: 9}) >= 0 {
		remedy = "recreate the cluster with MySQL 8.4, and " + remedy
		if s.Version.Major >= 8 { // MySQL 5.7 lacks that plugin
			remedy = "change them to caching_sha2_password on the source, or " + remedy
		}
	}
	f.addFor(s.logins(func(a accounts.Account) bool {
		return a.Plugin == accounts.NativePlugin && !c.Accounts().NativePlugin && a.User != "root"
	}), "accounts with mysql_native_password could not log in (%s); "+remedy)
	f.addIf(s.On("partial_revokes") != isOn(c.setting("partial_revokes", "")),
		"grants would have another meaning; set partial_revokes: %q in spec.mysql.config", cmp.Or(s.Variables["partial_revokes"], "OFF"))
	return f
}

func isOn(value string) bool {
	return slices.Contains([]string{"ON", "1", "TRUE"}, strings.ToUpper(value))
}

// Method chooses the method, and says why the source cannot be cloned.
func Method(s Source, c Cluster) (method, whyNoClone string) {
	var f findings
	// Releases before 8.0.37 clone only their own version.
	f.addIf(s.Version != c.Version && (s.Version.Series() != c.Version.Series() || s.Version.Compare(c.Version) > 0 ||
		s.Version.Compare(version.MySQL{Major: 8, Patch: 37}) < 0), "it runs MySQL %s and the cluster %s", s.Version, c.Version)
	f.addIf(!s.ClonePlugin, "it lacks the clone plugin")
	f.addIf(!accounts.Global(s.Grants...).Has("BACKUP_ADMIN"), "the account lacks BACKUP_ADMIN")
	f.addIf(c.VerifiesSource, "the clone plugin would not verify its certificate")
	f.addIf(strings.Contains(c.SourceHost, ":"), "the clone plugin needs a host name in place of an IPv6 address")
	f.addIf(!s.On("gtid_mode"), "it has no GTIDs")
	f.addIf(s.Replicates, "a clone would contain the password of its replication channel")
	f.addIf(s.Variables["innodb_page_size"] != cmp.Or(c.Fixed["innodb_page_size"], "16384"), "innodb_page_size differs")
	others, _ := s.tables(func(t Table) bool { return !t.Transactional() || t.Encrypted })
	f.addFor(others, "tables are encrypted or not in InnoDB (%s)")
	if len(f) > 0 || c.Method == Logical {
		return Logical, strings.Join(f, ", and ")
	}
	return Clone, ""
}
