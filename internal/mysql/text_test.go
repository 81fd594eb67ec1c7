// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

func TestQuote(t *testing.T) {
	for text, want := range map[string]string{
		`plain`: `'plain'`, `o'clock`: `'o''clock'`, `back\slash`: `'back\\slash'`, "two\nlines": `'two\nlines'`, `"`: `'"'`,
	} {
		if got := Quote(text); got != want {
			t.Errorf("Quote(%q) = %s, want %s", text, got, want)
		}
	}
	if got := identifier.Quote("a`b"); got != "`a``b`" {
		t.Errorf("identifier.Quote() = %s", got)
	}
}

func TestInitializeFileCreatesAccounts(t *testing.T) {
	text := InitializeFile(InitialData{
		Database:    "my_app",
		ManagerUser: "m", ManagerPassword: "a'b", CloneUser: "c", ClonePassword: "p", CatchupUser: "k", CatchupPassword: "p",
		Owner: "o", OwnerPassword: "p\nq",
	})
	for _, want := range []string{
		"CREATE USER IF NOT EXISTS 'm'@'localhost' IDENTIFIED ", "CREATE DATABASE IF NOT EXISTS `my_app`;\n",
		"GRANT ALL ON `my\\_app`.* TO 'o'@'%';\n", "DROP USER IF EXISTS 'root'@'localhost';\n", ` REQUIRE SSL;`,
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the statements lack %q:\n%s", want, text)
		}
	}
	if strings.Contains(text, "a'b") || strings.Contains(text, "a''b") {
		t.Errorf("a password is in clear text, and so subject to the cluster's password rules:\n%s", text)
	}
	if bare := InitializeFile(InitialData{}); strings.Contains(bare, "DATABASE") || strings.Contains(bare, "REQUIRE SSL") {
		t.Errorf("without database and owner:\n%s", bare)
	}
	if strings.Count(text, "\n") != strings.Count(text, ";\n") {
		t.Errorf("a statement spans lines:\n%s", text)
	}
}

// The server skips everything after a failed statement. If the locks came later, a former primary could admit
// replicas.
func TestInitFileLocksFirst(t *testing.T) {
	text := InitFile(Accounts{
		ManagerUser: "m", ManagerPassword: "secret", CloneUser: "c", ClonePassword: "secret", CatchupUser: "k",
		CatchupPassword: "secret", Members: []string{"r0", "r1"}, Owner: "o", OwnerPassword: "secret",
	})
	const first = "SET SESSION sql_log_bin = 0, SESSION sql_log_off = 1;\nALTER USER IF EXISTS 'k'@'%', 'r0'@'%', 'r1'@'%' ACCOUNT LOCK;\n"
	if !strings.HasPrefix(text, first) {
		t.Errorf("it does not begin with\n%s:\n%s", first, text)
	}
	if strings.Contains(text, "secret") || strings.Contains(text, "UNLOCK") {
		t.Errorf("it contains a password or unlocks an account:\n%s", text)
	}
}

// An account that may log in without TLS exposes its password. Locked accounts count too, because they may be
// unlocked.
func TestNetworkAccountsRequireTLS(t *testing.T) {
	text := InitializeFile(InitialData{ManagerUser: "m", CloneUser: "c", CatchupUser: "k", Members: []string{"r0", "r1"}, Owner: "o"})
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "CREATE USER") && strings.Contains(line, `@'%'`) && !strings.Contains(line, " REQUIRE ") {
			t.Errorf("this account does not need TLS: %s", line)
		}
	}
}

// A wrong hash would block every login. The instance tests check the whole authentication string against a real
// server.
func TestShaCryptMatchesOpenSSL(t *testing.T) {
	// openssl passwd -5 -salt abcdefghijklmnop 'pässword-1'
	if got := shaCrypt("pässword-1", "abcdefghijklmnop", 5000); got != "v09euLo/vZTWvw5BL8e5Mscj2i9Bt66SGAOwdkwq0B4" {
		t.Errorf("shaCrypt() = %s", got)
	}
}
