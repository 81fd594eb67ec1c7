// SPDX-License-Identifier: Apache-2.0

package check

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/accounts"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

func fit() (Source, Cluster) {
	v := version.MySQL{Major: 8, Minor: 4, Patch: 2}
	source := Source{
		Version: v, User: "importer", Grants: []string{"GRANT ALL PRIVILEGES ON *.* TO 'importer'@'%'"}, ClonePlugin: true,
		Variables: map[string]string{"log_bin": "ON", "gtid_mode": "ON", "innodb_page_size": "16384", "binlog_expire_logs_seconds": "86400"},
		Tables:    []Table{{Database: "shop", Name: "orders", Engine: "InnoDB", DataBytes: 1 << 30}},
		Accounts:  []accounts.Account{{User: "web", Host: "%", Plugin: "caching_sha2_password"}},
	}
	return source, Cluster{Version: v, VolumeBytes: 4 << 40, Owner: "app"}
}

func TestEachBlockerNamesItsRemedy(t *testing.T) {
	for remedy, change := range map[string]func(*Source, *Cluster){
		"grant it SELECT, SHOW VIEW": func(s *Source, _ *Cluster) { s.Grants = []string{"GRANT ALL PRIVILEGES ON `shop`.* TO 'importer'@'%'"} },
		"an account without them": func(s *Source, _ *Cluster) {
			s.Grants = append(s.Grants, "REVOKE SELECT ON `hr`.* FROM `importer`@`%`")
		},
		"purges them at once": func(s *Source, _ *Cluster) {
			s.Variables["aad_auth_only"], s.Variables["binlog_expire_logs_seconds"] = "OFF", "0"
		},
		"restart it with log_bin":     func(s *Source, _ *Cluster) { s.Variables["log_bin"] = "OFF" },
		"a later version":             func(s *Source, _ *Cluster) { s.Version.Major = 9 },
		`lower_case_table_names: "1"`: func(s *Source, _ *Cluster) { s.Variables["lower_case_table_names"] = "2" },
		"set binlog_format=ROW":       func(s *Source, _ *Cluster) { s.Variables["binlog_format"] = "MIXED" },
		"set binlog_row_image=FULL":   func(s *Source, _ *Cluster) { s.Variables["binlog_row_image"] = "MINIMAL" },
		"without binlog-do-db":        func(s *Source, _ *Cluster) { s.Filtered = true },
		"enable log_replica_updates":  func(s *Source, _ *Cluster) { s.Replicates = true },
		"rds_set_configuration":       func(s *Source, _ *Cluster) { s.RetentionHours = new(int64(0)) },
		"seconds to at least 212400":  func(s *Source, _ *Cluster) { s.Tables[0].DataBytes = 2 << 40 },
		"size to at least 2Gi":        func(_ *Source, c *Cluster) { c.VolumeBytes = 1 << 30 },
		"ENGINE=InnoDB":               func(s *Source, _ *Cluster) { s.Tables[0].Engine = "MyISAM" },
		"InnoDB or omits":             func(s *Source, _ *Cluster) { s.Tables[0] = Table{Engine: "FEDERATED"} },
		"initdb.owner":                func(s *Source, _ *Cluster) { s.Accounts[0].User = "app" },
		`mysql_native_password: "ON"`: func(s *Source, _ *Cluster) { s.Accounts[0].Plugin = accounts.NativePlugin },
		`partial_revokes: "ON"`:       func(s *Source, _ *Cluster) { s.Variables["partial_revokes"] = "ON" },
		`or to "OFF" to keep it`:      func(s *Source, _ *Cluster) { s.Cascades, s.Variables["innodb_native_foreign_keys"] = true, "OFF" },
		"method to Auto":              func(s *Source, c *Cluster) { s.ClonePlugin, c.Method = false, Clone },
	} {
		s, c := fit()
		change(&s, &c)
		if got := append(Access(s), Blockers(s, c)...); len(got) != 1 || !strings.Contains(got[0], remedy) {
			t.Errorf("want one blocker with %q, got %q", remedy, got)
		}
	}
}

func TestCloneIsChosenOnlyIfItIsCompleteAndSafe(t *testing.T) {
	if method, why := Method(fit()); method != Clone {
		t.Errorf("a fit source is not cloned: %s", why)
	}
	for name, change := range map[string]func(*Source, *Cluster){
		"MyISAM":        func(s *Source, _ *Cluster) { s.Tables[0].Engine = "MyISAM" },
		"a later patch": func(s *Source, _ *Cluster) { s.Version.Patch++ },
		"no GTIDs":      func(s *Source, _ *Cluster) { s.Variables["gtid_mode"] = "ON_PERMISSIVE" },
		"a channel":     func(s *Source, _ *Cluster) { s.Replicates = true },
		"IPv6 address":  func(_ *Source, c *Cluster) { c.SourceHost = "fd00::1" },
		"verified TLS":  func(_ *Source, c *Cluster) { c.VerifiesSource = true },
		"the user":      func(_ *Source, c *Cluster) { c.Method = Logical },
	} {
		s, c := fit()
		change(&s, &c)
		if method, _ := Method(s, c); method != Logical {
			t.Errorf("the source is cloned despite %s", name)
		}
	}
}
