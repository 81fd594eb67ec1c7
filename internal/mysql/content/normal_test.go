// SPDX-License-Identifier: Apache-2.0

package content

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

func TestDefinitionsDifferOnlyInWhatMatters(t *testing.T) {
	for _, c := range []struct {
		a, b  string
		equal bool
	}{
		{"  `a` int(11) NOT NULL", "  `a` int NOT NULL", true},
		{"  `a` char(1) CHARACTER SET utf8", "  `a` char(1) CHARACTER SET utf8mb3 COLLATE utf8mb3_general_ci", true},
		{") ENGINE=InnoDB AUTO_INCREMENT=7", ") ENGINE=InnoDB", true},
		{"  KEY `a` (`a`),\n  KEY `b` (`b`)", "  KEY `b` (`b`),\n  KEY `a` (`a`)", true},
		{"  `hidden` enum('a','?')", "  `hidden` enum('a',x'f09f918d')", true},
		{"  `hidden` enum('a','?')", "  `hidden` enum('a','?','b')", false},
		{"  `a` enum('a','?')", "  `a` enum('a',x'f09f918d')", false},
		{"  `a` int,\n  `b` int", "  `b` int,\n  `a` int", false},
		{"  `a` int(5) unsigned zerofill", "  `a` int(6) unsigned zerofill", false},
		{"  `a` varchar(5)", "  `a` varchar(6)", false},
		{"  `a` text COMMENT 'int(1)'", "  `a` text COMMENT 'int(2)'", false},
		{"  KEY `a` (`a`)", "  KEY `a` (`a`) /*!80000 INVISIBLE */", false},
	} {
		if got := SameDefinition(describe(t, c.a), describe(t, c.b)); got != c.equal {
			t.Errorf("%+v gives %t", c, got)
		}
	}
}

func describe(t *testing.T, text string) tables.Table {
	t.Helper()
	if strings.HasPrefix(text, " ") {
		text = ",\n" + text + "\n) ENGINE=InnoDB"
	}
	definition, err := tables.ParseDefinition("CREATE TABLE `t` (\n  `id` int"+text, "d")
	if err != nil {
		t.Fatal(err)
	}
	return tables.Table{Name: tables.Name{Database: "d", Table: "t"}, Definition: definition, Limits: []tables.Limit{{Column: "hidden"}}}
}
