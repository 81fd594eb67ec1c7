// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// Account is what decides whether an account can log in and reach its databases. See wire.LoginAccount.
type Account struct {
	Name, Plugin, Cipher                   string
	PasswordAge                            time.Duration
	Locked, PatternGrant, Proxy, OnlyRoles bool
}

// SettingsChange is a change between two results of mycnf.Merge.
type SettingsChange struct {
	// Series is the MySQL series. It is empty if that changes too, for which Blockers checks mysql_native_password.
	Series   string
	From, To map[string]string
}

// Logins is what a running instance reports about its accounts.
type Logins struct {
	Accounts []Account
	// InitConnectError is why the result of SettingsChange.InitConnect cannot be prepared.
	InitConnectError string
}

// lockout is one way in which settings keep an account from logging in or from reaching its databases.
type lockout struct {
	// keys are the variables that it depends on.
	keys    []string
	applies func(config map[string]string, a Account) bool
	// message has one verb, for the accounts.
	message string
}

// lockouts omits the variables that the operator owns, and mysql_native_password; see DisablesNativePlugin.
func lockouts() []lockout {
	return []lockout{
		{
			[]string{"default_password_lifetime"},
			passwordExpired,
			"default_password_lifetime would expire the passwords of %s at once: change each password first, " +
				"or run ALTER USER ... PASSWORD EXPIRE NEVER",
		},
		{
			[]string{"partial_revokes"},
			func(config map[string]string, a Account) bool {
				return a.PatternGrant && isOn(config, "partial_revokes")
			},
			`partial_revokes would void the grants of %s that have %% or \_ in the name of the database: ` +
				"replace each with grants on plain names, or leave it off",
		},
		{
			[]string{"activate_all_roles_on_login"},
			func(config map[string]string, a Account) bool {
				return a.OnlyRoles && !a.Locked && !isOn(config, "activate_all_roles_on_login")
			},
			"without activate_all_roles_on_login, %s would log in without any role: run SET DEFAULT ROLE ALL TO each",
		},
		{
			[]string{"check_proxy_users", "mysql_native_password_proxy_users", "sha256_password_proxy_users", "caching_sha2_password_proxy_users"},
			func(config map[string]string, a Account) bool {
				return a.Proxy && (!isOn(config, "check_proxy_users") || !isOn(config, a.Plugin+"_proxy_users"))
			},
			"without check_proxy_users and the *_proxy_users variable of their plugin, %s would lose the privileges of the proxied account: " +
				"grant the privileges directly and run REVOKE PROXY",
		},
		{
			[]string{"tls_version", "tls_ciphersuites"},
			lacksCipher,
			"tls_version and tls_ciphersuites would offer no cipher that %s may use: allow one, or run ALTER USER ... REQUIRE SSL " +
				"for an account with REQUIRE CIPHER",
		},
	}
}

func isOn(config map[string]string, key string) bool {
	_, set := mycnf.Value(config, key)
	return set && mycnf.Settings{Config: config}.LeavesOn(key)
}

func passwordExpired(config map[string]string, a Account) bool {
	value, _ := mycnf.Value(config, "default_password_lifetime")
	days, _ := mycnf.ParseNumber(value)
	return !a.Locked && days > 0 && int64(a.PasswordAge/(24*time.Hour)) >= days
}

func lacksCipher(config map[string]string, a Account) bool {
	versions, limited := mycnf.Value(config, "tls_version")
	offers := func(protocol string) bool { return !limited || strings.Contains(strings.ToUpper(versions), protocol) }
	switch suites, listed := mycnf.Value(config, "tls_ciphersuites"); {
	case a.Locked:
		return false
	case a.Cipher == "":
		return !offers("TLSV1")
	case strings.HasPrefix(a.Cipher, "TLS_"):
		return !offers("TLSV1.3") || listed && !slices.Contains(strings.Split(suites, ":"), a.Cipher)
	}
	return !offers("TLSV1.2")
}

func (c SettingsChange) changes(key string) bool {
	before, was := mycnf.Value(c.From, key)
	after, is := mycnf.Value(c.To, key)
	return was != is || before != after
}

// DisablesNativePlugin reports whether the change turns off mysql_native_password, which only MySQL 8.4 can.
func (c SettingsChange) DisablesNativePlugin() bool {
	return c.Series == "8.4" && EnablesNativePlugin(c.From) && !EnablesNativePlugin(c.To)
}

// NativeLockout returns the message for the accounts that DisablesNativePlugin locks out.
func NativeLockout(accounts []string) string {
	return fmt.Sprintf("without %[1]s, %[2]s could not log in: change each with ALTER USER ... IDENTIFIED WITH "+
		`caching_sha2_password BY '<password>', or keep %[1]s: "ON" in spec.mysql.config`, nativePlugin, list(accounts))
}

// InitConnect returns a new value of init_connect, or "". It cannot be checked for another series.
func (c SettingsChange) InitConnect() string {
	if value, _ := mycnf.Value(c.To, "init_connect"); c.changes("init_connect") && c.Series != "" {
		return value
	}
	return ""
}

// disabledPlugins returns the options that newly turn off an authentication plugin that the user has installed. Such
// an option has the name of its plugin.
func (c SettingsChange) disabledPlugins() (names []string) {
	for _, key := range slices.Sorted(maps.Keys(c.To)) {
		name := strings.TrimPrefix(key, "loose_")
		isPlugin := name == "auth_socket" || strings.HasPrefix(name, "authentication_") && name != "authentication_policy"
		if isPlugin && c.changes(name) && slices.Contains([]string{"OFF", "0", "FALSE"}, strings.ToUpper(c.To[key])) {
			names = append(names, name)
		}
	}
	return names
}

// AffectsLogins reports whether Lockouts could find anything. Other changes must not wait for a running instance,
// because they may be what it needs to start.
func (c SettingsChange) AffectsLogins() bool {
	return c.InitConnect() != "" || len(c.disabledPlugins()) > 0 ||
		slices.ContainsFunc(lockouts(), func(l lockout) bool { return slices.ContainsFunc(l.keys, c.changes) })
}

// Lockouts returns the ways in which the change would lock out accounts that work now, each with its remedy.
func (c SettingsChange) Lockouts(found Logins) (out []string) {
	add := func(message string, affected func(Account) bool) {
		var names []string
		for _, a := range found.Accounts {
			if affected(a) {
				names = append(names, a.Name)
			}
		}
		if len(names) > 0 {
			out = append(out, fmt.Sprintf(message, list(names)))
		}
	}
	for _, l := range lockouts() {
		add(l.message, func(a Account) bool { return l.applies(c.To, a) && !l.applies(c.From, a) })
	}
	disabled := c.disabledPlugins()
	add("the authentication plugin of %s would be turned off: change each with ALTER USER ... IDENTIFIED WITH, or leave it on",
		func(a Account) bool { return !a.Locked && slices.Contains(disabled, a.Plugin) })
	if found.InitConnectError != "" {
		out = append(out, "init_connect would fail, and disconnect every account without CONNECTION_ADMIN: correct it: "+found.InitConnectError)
	}
	return out
}
