// SPDX-License-Identifier: Apache-2.0

package check

import (
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/accounts"
)

// MayFence reports whether an account with these lines of SHOW GRANTS can make the source read-only.
func MayFence(grants []string) bool {
	return accounts.Global(grants...).Has("SUPER", "SYSTEM_VARIABLES_ADMIN")
}

// Warnings returns what the user should know before the cutover.
func Warnings(s Source, c Cluster) []string {
	var f findings
	keyless, _ := s.tables(func(t Table) bool { return t.Keyless })
	f.addFor(keyless, "tables without a primary key replicate slowly (%s); postpone bulk updates and deletes in them until after the cutover")
	converted, _ := s.tables(func(t Table) bool { return !t.Transactional() })
	f.addFor(converted, "tables become InnoDB tables, and their writers wait while they are copied or compared (%s)")
	encrypted, _ := s.tables(func(t Table) bool { return t.Encrypted })
	f.addFor(encrypted, "encrypted tables are stored without encryption (%s); use a StorageClass that encrypts volumes")
	f.addIf(!MayFence(s.Grants), "the account cannot make the source read-only, so the cutover waits until you set read_only there")
	f.addIf(s.Replicates, "the source is a replica; before the cutover, follow its primary or end its replication")
	f.addIf(s.Version.Major == 5, "there is no way back after the cutover, because MySQL 5.7 cannot replicate from a later series")
	f.addIf(s.Variables["sync_binlog"] != "1", "a crash of the source's host can lose binlog events; set sync_binlog=1, or verify again after one")
	f.addIf(s.EnabledEvents && !s.On("event_scheduler"), "the source's event scheduler is off, so its events are imported disabled")
	f.addIf(!slices.Contains(s.Databases, c.Database),
		"the source has no database %s, so the cluster's own account gets an empty one; spec.bootstrap.initdb.database selects it", c.Database)
	if c.RequiresTLS {
		f.addFor(s.PlainClients, "clients are connected without TLS, which the cluster requires (%s); enable it, or set spec.tls.required to false")
		f.addIf(len(s.PlainClients) == 0 && !s.On("require_secure_transport"),
			"unlike the source, the cluster requires TLS; if a client cannot use it, set spec.tls.required to false")
	}
	f.addIf(missingZone(s, c) != "", "the cluster has another default time zone; until that is corrected, add no generated column "+
		"that uses a TIMESTAMP, because replicas and restores may compute other values")
	return slices.Concat(lockWarnings(s), f, settingWarnings(s, c), parallelismWarnings(s), s.XA.warnings(), accountWarnings(s))
}

func parallelismWarnings(s Source) (f findings) {
	const cause = "the cluster can apply few of the source's transactions in parallel; if it does not catch up, %s on the source"
	tracking, exists := s.Variables["binlog_transaction_dependency_tracking"]
	f.addIf(tracking == "COMMIT_ORDER", cause, "set transaction_write_set_extraction=XXHASH64 and binlog_transaction_dependency_tracking=WRITESET")
	f.addIf(!exists && s.Version.Major == 5, cause, "raise binlog_group_commit_sync_delay")
	return f
}

func accountWarnings(s Source) (f findings) {
	target := accounts.Target{NativePlugin: true} // without it, such accounts are a blocker
	f.addFor(s.logins(func(a accounts.Account) bool { return !target.KeepsPassword(a) }),
		"root and accounts whose authentication plugin the cluster lacks are imported locked (%s); move their clients to other accounts")
	f.addFor(s.logins(func(a accounts.Account) bool { return target.KeepsPassword(a) && a.LosesPrivileges() }),
		"accounts lose SUPER, FILE and other administrative privileges (%s)")
	f.addFor(s.logins(func(a accounts.Account) bool { return target.KeepsPassword(a) && a.Host != "%" }),
		"accounts are limited to certain hosts (%s); check that these match the addresses from which clients will reach the cluster")
	f.addFor(s.logins(func(a accounts.Account) bool { return target.KeepsPassword(a) && a.User == s.User }),
		"the import's account may write, so it keeps its password in the cluster (%s); drop it there if no application uses it")
	f.addFor(s.logins(func(a accounts.Account) bool { return a.HasSecondPassword }), "accounts lose their secondary password (%s)")
	f.addFor(s.logins(func(a accounts.Account) bool {
		return !strings.HasPrefix(a.Options, "REQUIRE NONE") && !strings.HasPrefix(a.Options, "REQUIRE SSL")
	}), "accounts require a client certificate (%s); the cluster must trust its issuer")
	f.addFor(slices.DeleteFunc(slices.Clone(s.Definers), func(name string) bool {
		return slices.ContainsFunc(s.Accounts, func(a accounts.Account) bool { return a.String() == name })
	}), "views or stored programs will fail, because the cluster does not get their definers (%s); change the definers on the source")
	return f
}
