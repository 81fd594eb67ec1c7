// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"errors"
	"regexp"
	"slices"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/support/redact"
)

var (
	quotedStatement = regexp.MustCompile(` near '| Query: '`)
	// credential matches what precedes a password, and the hashes themselves, where a quotation may begin.
	credential = regexp.MustCompile(`(?i)\bIDENTIFIED\b|PASSWORD\s*(?:FOR\b|[=('"])|authentication_string|\bCONNECTION\s*=?\s*['"]|` +
		`\*[0-9A-F]{40}|\$[A-Z5]\$`)
)

// WithoutCredentials ends an error message before the statement that it quotes, if that may have a password or a hash.
func WithoutCredentials(message string) string {
	at := quotedStatement.FindStringIndex(message)
	if at == nil || !credential.MatchString(message[at[0]:]) {
		return message
	}
	return message[:at[0]] + " (the statement is not shown, because it may contain a credential)"
}

// WithoutValues removes what may be a value of a row from the server's answer. It changes and returns err.
func WithoutValues(err error) error {
	if answer, ok := errors.AsType[*mysql.MySQLError](err); ok {
		answer.Message = MessageWithoutValues(int(answer.Number), answer.Message)
	}
	return err
}

// MessageWithoutValues keeps the message of an error that quotes only the names of objects.
func MessageWithoutValues(number int, message string) string {
	if slices.Contains([]int{
		1007, 1008, 1044, 1048, 1049, 1050, 1051, 1054, 1060, 1061, 1091, 1114, 1142, 1146, 1153, 1197, 1264, 1304, 1305, 1356, 1406,
		1449, 1451, 1452, 1524, 1537, 1539, 3102, 3161, 3170, 3763, 3819, 13146,
	}, number) {
		return message
	}
	return redact.Text(message)
}
