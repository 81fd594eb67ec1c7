// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

func TestCascadesAreFoundUnlessInnoDBEnforcesThem(t *testing.T) {
	hosts := Table{"app", "hosts"}
	for _, c := range []struct{ to, native, want string }{
		{"9.7.4", "OFF", "to " + hosts.String() + " can fail"}, {"9.7.4", "on", ""}, {"8.4.2", "OFF", ""},
	} {
		to, err := version.ParseMySQL(c.to)
		if err != nil {
			t.Fatal(err)
		}
		f := Facts{To: to, Config: map[string]string{"loose_" + nativeForeignKeys: c.native}, Cascades: []Table{hosts, hosts}}
		mustContain(t, c.to+" with "+c.native, f.cascadeFinding().Message, c.want)
	}
}
