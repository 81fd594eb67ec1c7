// SPDX-License-Identifier: Apache-2.0

package source

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

type rowQuerier interface {
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// Variables returns a server's variables that affect stored data, by the names of their options.
func Variables(ctx context.Context, db *sql.DB) (variables map[string]string, err error) {
	expression, err := variablesExpression(ctx, db)
	if err != nil {
		return nil, err
	}
	var text []byte
	if err = db.QueryRowContext(ctx, `SELECT `+expression).Scan(&text); err == nil {
		err = json.Unmarshal(text, &variables)
	}
	if err != nil {
		return nil, fmt.Errorf("read the variables: %w", err)
	}
	return variables, nil
}

// variablesExpression returns an SQL expression for a JSON object of those recorded variables that the server has. It
// is cheap enough for every poll, whereas performance_schema would evaluate all variables each time.
func variablesExpression(ctx context.Context, db rowQuerier) (string, error) {
	var text []byte
	var present []string
	err := db.QueryRowContext(ctx, `SELECT JSON_ARRAYAGG(VARIABLE_NAME) FROM performance_schema.global_variables`).Scan(&text)
	if err == nil {
		err = json.Unmarshal(text, &present)
	}
	if err != nil {
		return "", fmt.Errorf("list the variables: %w", err)
	}
	var members []string
	for _, option := range mycnf.RecordedNames() {
		variable := option
		if option == mycnf.TimeZone {
			variable = "time_zone"
		}
		if slices.Contains(present, variable) {
			members = append(members, fmt.Sprintf(`'%s', COALESCE(CAST(@@GLOBAL.%s AS CHAR), '')`, option, variable))
		}
	}
	return `JSON_OBJECT(` + strings.Join(members, ", ") + `)`, nil
}
