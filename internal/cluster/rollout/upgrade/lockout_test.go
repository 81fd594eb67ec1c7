// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

func change(from, to string) SettingsChange {
	return SettingsChange{Series: "8.4", From: mycnf.Merge(nil, from), To: mycnf.Merge(nil, to)}
}

func TestLockoutsNameOnlyNewlyAffectedAccounts(t *testing.T) {
	const day, proxying = 24 * time.Hour, "check_proxy_users\nsha256_password_proxy_users"
	found := Logins{Accounts: []Account{
		{Name: "new", PasswordAge: day},
		{Name: "old", PasswordAge: 100 * day},
		{Name: "role", Locked: true, PatternGrant: true, PasswordAge: 100 * day},
		{Name: "member", OnlyRoles: true},
		{Name: "proxy", Proxy: true, Plugin: "sha256_password"},
		{Name: "tls12", Cipher: "ECDHE-RSA-AES128-GCM-SHA256"},
		{Name: "tls13", Cipher: "TLS_AES_256_GCM_SHA384"},
		{Name: "socket", Plugin: "auth_socket"},
	}}
	for _, c := range []struct{ from, to, want string }{
		{"", "default_password_lifetime=90", "passwords of old at once"},
		{"default_password_lifetime=95", "default_password_lifetime=90", ""},
		{"", "default_password_lifetime=0", ""},
		{"", "partial_revokes", "grants of role that"},
		{"partial_revokes", "", ""},
		{"activate_all_roles_on_login=1", "", ", member would log in"},
		{proxying, "check_proxy_users", ", proxy would lose"},
		{"", proxying, ""},
		{"", "tls_version=TLSv1.3", "that tls12 may use"},
		{"", "tls_ciphersuites=TLS_AES_128_GCM_SHA256", "that tls13 may use"},
		{"", "tls_version=", "that new, old, member, proxy, tls12 and 2 more may use"},
		{"", "loose-skip-auth-socket", "plugin of socket would"},
	} {
		settings := change(c.from, c.to)
		if !settings.AffectsLogins() {
			t.Errorf("from %q to %q: no instance is asked", c.from, c.to)
		}
		mustContain(t, c.from+" to "+c.to, strings.Join(settings.Lockouts(found), "; "), c.want)
	}
	if change("partial_revokes\ninit_connect=a", "partial_revokes\ninit_connect=a\nback_log=9").AffectsLogins() {
		t.Error("an unrelated change waits for a running instance")
	}
}

func TestEverySpellingDisablesNativePlugin(t *testing.T) {
	for to, want := range map[string]bool{
		"": true, "mysql_native_password=OFF": true, "skip-mysql-native-password": true, "loose_mysql_native_password=0": true,
		"loose-mysql-native-password": false, "mysql_native_password=force": false,
	} {
		if got := change("mysql_native_password=ON", to).DisablesNativePlugin(); got != want {
			t.Errorf("%q: DisablesNativePlugin() = %t", to, got)
		}
	}
}
