// SPDX-License-Identifier: Apache-2.0

package mysql

import "regexp"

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
