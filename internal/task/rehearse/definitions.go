// SPDX-License-Identifier: Apache-2.0

package rehearse

import (
	"context"
	"fmt"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

const definitionsQuery = `SELECT TABLE_NAME, VIEW_DEFINITION FROM information_schema.VIEWS WHERE TABLE_SCHEMA <> 'sys'
	UNION ALL SELECT ROUTINE_NAME, COALESCE(ROUTINE_DEFINITION, '') FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA <> 'sys'`

// definitions has what the views and routines hide from the statements that use them, by their names in lower case.
// A name stands for the objects of all schemas, which at worst keeps a result from being compared.
type definitions map[string]traits

func readDefinitions(ctx context.Context, db resultset.Querier) (definitions, error) {
	objects, err := resultset.Strings(ctx, db, definitionsQuery)
	if err != nil {
		return nil, fmt.Errorf("read the views and routines of the copy: %w", err)
	}
	return resolve(objects), nil
}

// resolve takes pairs of a name and a text. It repeats until nothing changes, because they use each other.
func resolve(objects [][]string) definitions {
	d := definitions{}
	for changed := true; changed; {
		changed = false
		for _, object := range objects {
			name, s := strings.ToLower(object[0]), d.shapeOf(object[1], lexer.Mode{})
			found := d[name].with(s.traits).with(traits{undetermined: s.limit > 0})
			changed, d[name] = changed || found != d[name], found
		}
	}
	return d
}
