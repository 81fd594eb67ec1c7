// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/inexact"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// recheck runs once when a cutover is requested. It has the tables compared again that row events can make differ: the
// source shows a hidden label once a row uses it, and the cluster computes generated columns itself.
func (v *verifier) recheck(ctx context.Context, r control.Request) error {
	if !r.WantsCutover || v.rechecked {
		v.rechecked = r.WantsCutover
		return nil
	}
	db, cluster := v.stream.primary.Pool(), v.repairer.Cluster
	zoned, errZoned := inexact.ZonedColumns(ctx, db)
	others, errOthers := tables.Query(ctx, db, `SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.COLUMNS
		WHERE (GENERATION_EXPRESSION REGEXP ' / |(aes_..crypt|date_format|dayname|monthname|week)[(]' OR ? AND DATA_TYPE IN ('enum', 'set')
		AND (INSTR(COLUMN_TYPE, ?) OR LENGTH(COLUMN_TYPE) > CHAR_LENGTH(COLUMN_TYPE) OR IFNULL(CHARACTER_SET_NAME, 'binary') = 'binary'))
		AND TABLE_SCHEMA`+content.UserSchemas, len(cluster.Accepted) > 0, "?")
	owners, errOwners := tables.Query(ctx, v.stream.source.DB, "SELECT 1 FROM mysql.user WHERE User = ?", cluster.Owner)
	if err := errors.Join(errZoned, errOthers, errOwners); err != nil {
		return err
	}
	// The check has refused these, unless they were created later.
	if len(owners) > 0 {
		return lastingError{fmt.Errorf("the source's account %s would be merged with the cluster's own; rename it", cluster.Owner)}
	}
	if err := v.checkZones(ctx, zoned); err != nil {
		return err
	}
	for _, row := range slices.Concat(zoned, others) {
		v.results.Note("ALTER TABLE", tables.Name{Database: row[0], Table: row[1]})
	}
	v.rechecked = true
	return nil
}

func (v *verifier) checkZones(ctx context.Context, zoned [][]string) error {
	if len(zoned) == 0 {
		return nil
	}
	clocks, errClocks := v.stream.source.Clocks(ctx)
	own, errOwn := tables.QueryRow(ctx, v.stream.primary.Pool(), "SELECT @@GLOBAL.time_zone")
	if err := errors.Join(errClocks, errOwn); err != nil {
		return err
	}
	cluster := v.repairer.Cluster
	cluster.Config = map[string]string{mycnf.TimeZone: own[0]}
	if blockers, _ := cluster.Review(check.Differences(check.Source{Clocks: clocks, ZonedColumns: zoned}, cluster)...); len(blockers) > 0 {
		return lastingError{errors.New(strings.Join(blockers, "; "))}
	}
	return nil
}
