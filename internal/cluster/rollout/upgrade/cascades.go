// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

const nativeForeignKeys = "innodb_native_foreign_keys"

// cascadeFinding names the tables to which the new version cannot cascade an update. MySQL 9.7 enforces foreign keys in
// the SQL layer, unless nativeForeignKeys is set.
func (f Facts) cascadeFinding() Finding {
	native, _ := mycnf.Value(f.Config, nativeForeignKeys)
	if f.To.Series() != "9.7" || len(f.Cascades) == 0 || slices.Contains([]string{"ON", "1", "TRUE"}, strings.ToUpper(native)) {
		return Finding{}
	}
	var names []string
	for _, t := range f.Cascades {
		names = append(names, t.String())
	}
	return Finding{fmt.Sprintf("on MySQL 9.7, an UPDATE that cascades through two foreign keys to %s can fail with error 1452: "+
		"add loose-%s = ON to spec.mysql.myCnf", list(sorted(names)), nativeForeignKeys), sorted(names)}
}
