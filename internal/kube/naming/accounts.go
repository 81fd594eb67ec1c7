// SPDX-License-Identifier: Apache-2.0

package naming

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// AccountPrefix is reserved for the operator's own MySQL accounts.
const AccountPrefix = "keelson_"

// MySQL accounts. Each network account requires TLS with a client certificate of the cluster's CA.
const (
	// AccountManager is the instance manager's account, usable only through the Unix socket ('keelson'@'localhost').
	AccountManager = "keelson"
	// AccountClone is the account with which a clone recipient logs in to its donor.
	AccountClone = AccountPrefix + "clone"
	// AccountCatchup is the replication account of instances that are not on the member list. It never acknowledges: an
	// ACK from a replica that is catching up would release a commit that a member lacks (HA rules A4, M11).
	AccountCatchup = AccountPrefix + "catchup"
	// AccountSecret is a locked account whose password records the last value that the application's account got from its
	// Secret.
	AccountSecret = AccountPrefix + "secret"
)

// The accounts of `kubectl mysql shell`, usable only through the Unix socket. They lack AccountPrefix so that an
// instance treats their sessions as those of clients, and kills them when it is demoted.
const (
	// AccountShell manages data and accounts, but cannot bypass the binlog, read_only or offline_mode.
	AccountShell = "keelson-admin"
	// AccountShellReader can only read.
	AccountShellReader = "keelson-reader"
)

// IsOwnAccount reports whether a user name is the operator's. Instances change such accounts without a binlog.
func IsOwnAccount(user string) bool {
	return strings.HasPrefix(user, AccountPrefix) ||
		slices.Contains([]string{AccountManager, AccountShell, AccountShellReader, AccountImporter, AccountLoader}, user)
}

// AccountReplication returns the replication account of the member with that ordinal. Its password belongs to one
// incarnation, so an old incarnation of the same ordinal cannot log in and acknowledge (HA rule F4).
func AccountReplication(ordinal int) string { return accountReplication + strconv.Itoa(ordinal) }

const accountReplication = AccountPrefix + "repl_"

// ReplicationOrdinal returns the ordinal of a replication account; ok is false for any other account.
func ReplicationOrdinal(account string) (ordinal int, ok bool) {
	rest, found := strings.CutPrefix(account, accountReplication)
	if !found {
		return 0, false
	}
	n, err := strconv.Atoi(rest)
	return n, err == nil && AccountReplication(n) == account
}

// Keys of the Secret SecretInternal.
const (
	KeyManagerPassword = "manager-password"
	KeyClonePassword   = "clone-password"
	KeyCatchupPassword = "catchup-password"
	KeyReplicationKey  = "replication-key"
)

// MaxPassword is the maximum length of the application's password in bytes. MySQL refuses every login with a longer
// one, even if it is correct.
const MaxPassword = 256

// Keys of the Secret SecretApp.
const (
	KeyAppHost     = "host"
	KeyAppPort     = "port"
	KeyAppDatabase = "database"
	KeyAppUsername = "username"
	KeyAppPassword = "password"
	KeyAppURI      = "uri"
	KeyAppJDBCURI  = "jdbc-uri"
	KeyAppNodeURI  = "node-uri"
	KeyAppGoDSN    = "go-dsn"
	KeyAppSSLMode  = "ssl-mode"
	KeyCACert      = "ca.crt"
	KeyCAKey       = "ca.key"
)

// Values of KeyAppSSLMode, named as for MySQL's --ssl-mode. The instances read spec.tls.required from this key.
const (
	SSLModeRequired  = "REQUIRED"
	SSLModePreferred = "PREFERRED"
)

// Roles in certificate identities.
const (
	IdentityOperator = "operator"
	IdentityInstance = "instance"
	IdentityBackup   = "backup"
	IdentityMetrics  = "metrics"
	IdentityRouter   = "router"
)

// Identity returns the URI SAN of a certificate: keelson://<namespace>/<cluster>/<role>[/<instance>].
func Identity(namespace, cluster, role, instance string) string {
	id := fmt.Sprintf("keelson://%s/%s/%s", namespace, cluster, role)
	if instance != "" {
		id += "/" + instance
	}
	return id
}
