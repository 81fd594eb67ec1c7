// SPDX-License-Identifier: Apache-2.0

package accounts

import (
	"fmt"
	"strings"
	"testing"
)

func TestPrivilegesAreRevokedOnlyIfTheSourceHasRevokedOne(t *testing.T) {
	with := func(privileges string) []Account {
		return []Account{{User: "web", Host: "%", Grants: []string{"GRANT " + privileges + " ON `shop`.* TO `web`@`%`"}}}
	}
	recorded := Target{}.Records(with("SELECT, UPDATE"))
	for privileges, revokes := range map[string]bool{"SELECT, INSERT, UPDATE": false, all: false, "SELECT": true, "SELECT, UPDATE (`a`)": true} {
		got := fmt.Sprint(Target{}.Changes(recorded, with(privileges)))
		if strings.Contains(got, "REVOKE") != revokes || !strings.Contains(got, "GRANT "+privileges) {
			t.Errorf("for %s, the statements are %s", privileges, got)
		}
	}
}

func TestAccountOfTheImportKeepsItsPasswordOnlyIfItMayWrite(t *testing.T) {
	for privilege, keeps := range map[string]bool{"SELECT": false, "INSERT": true} {
		a := Account{User: "u", Plugin: "caching_sha2_password", Hash: "ABCDEF", Grants: []string{"GRANT " + privilege + " ON *.* TO u"}}
		if got := fmt.Sprint(Target{}.Changes(nil, []Account{a.WithoutLoginOf("u")})); strings.Contains(got, a.Hash) != keeps {
			t.Errorf("with %s, the statements are %s", privilege, got)
		}
	}
}
