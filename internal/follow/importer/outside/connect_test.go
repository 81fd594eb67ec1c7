// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func TestSourceWithoutTLSIsReadOnlyIfTheModeAllowsIt(t *testing.T) {
	from := legacy.Start(t, legacy.Options{Bin: mysqld.Bin(t), Flags: []string{"--tls-version="}})
	for mode, allowed := range map[string]bool{"REQUIRED": false, "PREFERRED": true, "DISABLED": true} {
		s, err := Connect(t.Context(), task.External{Host: from.Host, Port: from.Port, SSLMode: mode}, Credentials{user: legacy.User, password: legacy.Password})
		if allowed {
			must(t, err)
			must(t, s.DB.Close())
		} else if err == nil || !strings.Contains(err.Error(), "set spec.import.source.tls.mode to Disabled") {
			t.Errorf("%s: got %v, want a refusal with the remedy", mode, err)
		}
	}
}
