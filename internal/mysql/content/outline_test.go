// SPDX-License-Identifier: Apache-2.0

package content

import (
	"slices"
	"strings"
	"testing"
)

func TestOutlineOmitsOnlyExpressionsAndLiterals(t *testing.T) {
	const table = "CREATE TABLE `t` (\n  `a` int NOT NULL DEFAULT (rand()),\n  `e` enum('?',')') DEFAULT '?',\n" +
		"  `g` int GENERATED ALWAYS AS ((`a` + 1)) STORED,\n  KEY `k` (`a`,(abs(`a`)),`e`),\n  CONSTRAINT `c` CHECK ((`a` > 2))\n" +
		") ENGINE=InnoDB\n/*!50100 PARTITION BY RANGE (floor(`a`))\n(PARTITION `p0` VALUES LESS THAN (10) ENGINE = InnoDB) */"
	for change, same := range map[[2]string]bool{
		{"rand()", "rand(1)"}: true, {"'?'", "x'F09F9880'"}: true, {"(`a` + 1)", "`a` + 1"}: true, {"abs(", "ABS2("}: true,
		{"> 2", ">= 3"}: true, {"floor", "ceil"}: true,
		{"int NOT", "bigint NOT"}: false, {" NOT NULL", ""}: false, {",')'", ""}: false, {"STORED", "VIRTUAL"}: false,
		{",`e`)", ")"}: false, {"KEY", "UNIQUE KEY"}: false, {"`c`", "`d`"}: false, {"`p0`", "`p1`"}: false, {"RANGE", "LIST"}: false,
	} {
		changed := strings.ReplaceAll(table, change[0], change[1])
		if a, b := outlineTable(table), outlineTable(changed); changed == table || slices.Equal(a, b) != same {
			t.Errorf("with %q, the outlines are\n%q\n%q", change, a, b)
		}
	}
}

func TestOutlineIgnoresRolePrivilegesThatAnUpgradeGrants(t *testing.T) {
	for creates, want := range map[string]string{"Y": "Y", "N": "N"} {
		row := map[string]string{"Create_user_priv": creates, "Create_role_priv": "N", "Drop_role_priv": "N"}
		if outlineGrant("user", row); row["Create_role_priv"] != want || row["Drop_role_priv"] != want {
			t.Errorf("the outline is %v, want %s for both role privileges", row, want)
		}
	}
}
