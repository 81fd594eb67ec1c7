// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"fmt"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// prepareDump returns the statements for the objects that mysqldump omits although tables depend on them.
func (d donor) prepareDump(ctx context.Context, manifest *plan.Manifest) (preamble string, err error) {
	tablespaces, err := d.tablespaces(ctx)
	if err != nil {
		return "", err
	}
	systems, err := d.referenceSystems(ctx)
	if err != nil {
		return "", err
	}
	definers, err := d.definers(ctx)
	if err != nil {
		return "", err
	}
	return tablespaces + systems + definers, d.recordRowFormat(ctx, manifest)
}

// definers creates a locked stand-in for each definer of a view or a function. The dump then replaces the tables of
// accounts, which the server reads only at its next start. Without the stand-ins, it would refuse a view that calls a
// function, and mark a view of another view as invalid. USE lets mysql --one-database skip them.
func (d donor) definers(ctx context.Context) (string, error) {
	// With IN, the server would read all views again for each account.
	accounts, err := queryRows(ctx, d.db, `SELECT User, Host FROM mysql.user JOIN (
		SELECT CAST(DEFINER AS BINARY) AS account FROM information_schema.VIEWS WHERE TABLE_SCHEMA <> 'sys' UNION
		SELECT CAST(DEFINER AS BINARY) FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA <> 'sys' AND ROUTINE_TYPE = 'FUNCTION'
		) definers ON account = CAST(CONCAT(User, '@', Host) AS BINARY) ORDER BY 1, 2`)
	var b strings.Builder
	for _, account := range accounts {
		fmt.Fprintf(&b, "USE `mysql`;\nCREATE USER IF NOT EXISTS %[1]s IDENTIFIED BY RANDOM PASSWORD ACCOUNT LOCK;\nGRANT SELECT, EXECUTE ON *.* TO %[1]s;\n",
			identifier.Quote(account[0])+"@"+identifier.Quote(account[1]))
	}
	return b.String(), err
}

func (d donor) tablespaces(ctx context.Context) (string, error) {
	rows, err := queryRows(ctx, d.db, `SELECT NAME, IF(ZIP_PAGE_SIZE > 0, ZIP_PAGE_SIZE, PAGE_SIZE), AUTOEXTEND_SIZE
		FROM information_schema.INNODB_TABLESPACES WHERE SPACE_TYPE = 'General' AND NAME <> 'mysql' ORDER BY NAME`)
	var b strings.Builder
	for _, row := range rows {
		fmt.Fprintf(&b, "CREATE TABLESPACE %s FILE_BLOCK_SIZE = %s AUTOEXTEND_SIZE = %s;\n", identifier.Quote(row[0]), row[1], row[2])
	}
	return b.String(), err
}

// referenceSystems creates the spatial reference systems that users have defined. Those that MySQL ships are EPSG's and
// have IDs below 32768. A user's system that looks like one of them is included if a column names it.
func (d donor) referenceSystems(ctx context.Context) (string, error) {
	statements, err := queryStrings(ctx, d.db, `SELECT CONCAT('CREATE SPATIAL REFERENCE SYSTEM IF NOT EXISTS ', SRS_ID,
			' NAME ', QUOTE(SRS_NAME), ' DEFINITION ', QUOTE(DEFINITION),
			IF(ORGANIZATION IS NULL, '', CONCAT(' ORGANIZATION ', QUOTE(ORGANIZATION), ' IDENTIFIED BY ', ORGANIZATION_COORDSYS_ID)),
			IF(DESCRIPTION IS NULL, '', CONCAT(' DESCRIPTION ', QUOTE(DESCRIPTION))), ';\n')
		FROM information_schema.ST_SPATIAL_REFERENCE_SYSTEMS
		WHERE SRS_ID > 0 AND (SRS_ID > 32767 OR NOT ORGANIZATION <=> 'EPSG'
			OR SRS_ID IN (SELECT SRS_ID FROM information_schema.ST_GEOMETRY_COLUMNS)) ORDER BY SRS_ID`)
	return strings.Join(statements, ""), err
}

// recordRowFormat records DYNAMIC as the default row format if a table still has it from an earlier default. The dump
// does not state that format, and the table's indexes may not fit another.
func (d donor) recordRowFormat(ctx context.Context, manifest *plan.Manifest) error {
	const variable = "innodb_default_row_format"
	if strings.EqualFold(manifest.Variables[variable], "dynamic") {
		return nil
	}
	tables, err := queryStrings(ctx, d.db, `SELECT TABLE_NAME FROM information_schema.TABLES WHERE ROW_FORMAT = 'Dynamic'
		AND CREATE_OPTIONS NOT LIKE '%row_format=%' AND TABLE_SCHEMA `+userSchemas+` LIMIT 1`)
	if len(tables) > 0 {
		manifest.Variables[variable] = "dynamic"
	}
	return err
}
