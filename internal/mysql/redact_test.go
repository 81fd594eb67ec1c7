// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"strings"
	"testing"
)

func TestMessageLosesOnlyAStatementWithACredential(t *testing.T) {
	for message, shown := range map[string]bool{
		"Error 'syntax near 'AS 'xyz'' at line 1' on query. Query: 'GRANT USAGE ON *.* TO u IDENTIFIED WITH p AS 'xyz''": false,
		"Error 'no row' on query. Query: 'SET PASSWORD FOR u = 'xyz''":                                                   false,
		"Error 'duplicate' on query. Query: 'ALTER TABLE xyz ADD password TEXT'":                                         true,
	} {
		if got := WithoutCredentials(message); strings.Contains(got, "xyz") != shown || !strings.HasPrefix(got, "Error '") {
			t.Errorf("%s becomes %s", message, got)
		}
	}
}
