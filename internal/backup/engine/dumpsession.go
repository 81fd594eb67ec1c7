// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"bytes"
	"context"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// clientSession names the character set, because MySQL 5.7 ignores the collation with which later clients connect.
const clientSession = mycnf.DumpSession + ", NAMES utf8mb4"

// query runs statements with the mysql program, in a session like that of mysqldump, and returns the escaped fields of
// each row. Unlike a driver, it connects to any server that mysqldump can.
func (r Runner) query(ctx context.Context, as login, statements string) ([][]string, error) {
	cmd, output := as.command(ctx, r.Programs, "mysql", "--batch", "--skip-column-names", "--binary-mode", "--connect-timeout=20",
		"--init-command="+clientSession)
	cmd.Stdin = strings.NewReader(statements)
	text, err := cmd.Output()
	if err != nil {
		return nil, output.Explain("mysql failed", err)
	}
	var rows [][]string
	for line := range strings.Lines(string(text)) {
		rows = append(rows, strings.Split(strings.TrimSuffix(line, "\n"), "\t"))
	}
	return rows, nil
}

// queryHex is query for results in which every column is HEX of a text.
func (r Runner) queryHex(ctx context.Context, as login, statements string) ([][]string, error) {
	rows, err := r.query(ctx, as, statements)
	for _, row := range rows {
		for i, field := range row {
			value, err := hex.DecodeString(strings.TrimPrefix(field, "NULL"))
			if err != nil {
				return nil, fmt.Errorf("read the output of mysql: %w", err)
			}
			row[i] = string(value)
		}
	}
	return rows, err
}

// sessionOptions returns the option that keeps the server's settings from breaking mysqldump. That of MySQL 8.0 has no
// such option, so a server whose settings would make it lose rows without an error is refused.
func (r Runner) sessionOptions(ctx context.Context, as login) ([]string, error) {
	cmd, output := r.Programs.Command(ctx, "mysqldump", "--no-defaults", "--help")
	help, err := cmd.Output()
	if err != nil {
		return nil, output.Explain("read the options of mysqldump", err)
	}
	if bytes.Contains(help, []byte("--init-command")) {
		return []string{"--init-command=" + clientSession}, nil
	}
	limited, err := r.query(ctx, as, `SELECT 1 FROM DUAL WHERE @@GLOBAL.sql_select_limit < 18446744073709551615`)
	if len(limited) > 0 {
		err = task.Permanent(fmt.Errorf("the server has an sql_select_limit, with which the dump would lack rows; %s", oldDumpAdvice))
	}
	return nil, err
}

const oldDumpAdvice = "the mysqldump of MySQL 8.0 cannot override that setting, so remove it, use the method Physical, " +
	"or dump an external server with a newer image"

// explainSetting adds the remedy to the error of a mysqldump that one of the server's limits has stopped.
func explainSetting(err error, output string) error {
	for code, variable := range map[string]string{"3024": "max_execution_time", "1104": "max_join_size"} {
		if strings.Contains(output, "Error "+code+":") || strings.Contains(output, "("+code+")") {
			return task.Permanent(fmt.Errorf("%w; the cause is the server's %s: %s", err, variable, oldDumpAdvice))
		}
	}
	return err
}
