// SPDX-License-Identifier: Apache-2.0

package numbering

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/mysql/autonumber"
)

const checks = autonumber.Checks

const createChecks = `CREATE TABLE IF NOT EXISTS ` + checks + ` (gtid VARCHAR(100) NOT NULL,
	table_name VARCHAR(300) NOT NULL, checksum_of_primary VARCHAR(64) NOT NULL, PRIMARY KEY (gtid, table_name))
	ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin`

// compare commits a transaction that a replica can apply only if its rows of the table equal the primary's. Writes to
// the table wait while it is read. The connection must not be reused.
func compare(ctx context.Context, conn *sql.Conn, t autonumber.Table) error {
	if err := checkWritable(ctx, conn); err != nil {
		return err
	}
	if _, err := conn.ExecContext(ctx, `DO (SELECT 1 FROM `+checks+` LIMIT 1)`); autonumber.IsMissing(err) {
		if _, err := conn.ExecContext(ctx, createChecks); err != nil {
			return fmt.Errorf("create %s: %w", checks, err)
		}
	}
	for _, statement := range []string{
		// Each replica must compute the checksum from its own rows.
		`SET SESSION binlog_format = STATEMENT, SESSION transaction_isolation = 'REPEATABLE-READ',
			SESSION sql_mode = 'STRICT_ALL_TABLES', SESSION group_concat_max_len = 1048576`,
		`START TRANSACTION`,
		`DO (SELECT 1 FROM ` + t.Quoted() + ` LIMIT 1)`, // the metadata lock keeps the columns as they are
	} {
		if _, err := conn.ExecContext(ctx, statement); err != nil {
			return fmt.Errorf("begin the comparison: %w", err)
		}
	}
	sum, err := storeChecksum(ctx, conn, t)
	if err != nil {
		return fmt.Errorf("compute the checksum: %w", err)
	}
	// A server without a binlog is restoring a backup. It must not fail, because it has no primary to clone.
	_, err = conn.ExecContext(ctx, `UPDATE /* fails if the rows of this table differ from those of the primary */ `+checks+
		` SET checksum_of_primary = IF(checksum_of_primary = ?, ?, IF(@@GLOBAL.log_bin, NULL, ?)) WHERE gtid = ? AND table_name = ?`,
		sum, autonumber.Equal+sum, autonumber.Differs, t.GTID, t.Quoted())
	if err == nil {
		err = checkWritable(ctx, conn)
	}
	if err == nil {
		_, err = conn.ExecContext(ctx, `COMMIT`)
	}
	if err != nil {
		return fmt.Errorf("commit the comparison: %w", err)
	}
	return nil
}

// checkWritable fails on a closed server. The manager lifts super_read_only there briefly, and its account could then
// create an errant transaction. read_only stays on meanwhile.
func checkWritable(ctx context.Context, conn *sql.Conn) error {
	var readOnly bool
	if err := conn.QueryRowContext(ctx, `SELECT @@GLOBAL.read_only`).Scan(&readOnly); err != nil {
		return fmt.Errorf("read read_only: %w", err)
	}
	if readOnly {
		return errors.New("the server is read-only")
	}
	return nil
}

func storeChecksum(ctx context.Context, conn *sql.Conn, t autonumber.Table) (sum string, err error) {
	var columns string
	err = conn.QueryRowContext(ctx, `SELECT GROUP_CONCAT(
			'COALESCE(CRC32(CAST(', sys.quote_identifier(COLUMN_NAME), ' AS BINARY)), -1)' ORDER BY ORDINAL_POSITION)
		FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ? AND GENERATION_EXPRESSION = ''`,
		t.Schema, t.Name).Scan(&columns)
	if err != nil {
		return "", err
	}
	// The outer hash is not CRC32, which is linear: two rows that exchange their numbers would cancel out. The values
	// are hexadecimal literals, because the driver would take a question mark in a name for a placeholder.
	_, err = conn.ExecContext(ctx, fmt.Sprintf(`INSERT INTO %s SELECT _utf8mb4 x'%x', _utf8mb4 x'%x', CONCAT(COUNT(*), ':',
		BIT_XOR(CAST(CONV(LEFT(SHA2(CONCAT_WS(',', %s), 256), 16), 16, 10) AS UNSIGNED))) FROM %s`,
		checks, t.GTID, t.Quoted(), columns, t.Quoted()))
	if err != nil {
		return "", err
	}
	err = conn.QueryRowContext(ctx, `SELECT checksum_of_primary FROM `+checks+` WHERE gtid = ? AND table_name = ?`,
		t.GTID, t.Quoted()).Scan(&sum)
	return sum, err
}
