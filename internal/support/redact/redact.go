// SPDX-License-Identifier: Apache-2.0

package redact

import (
	"regexp"
	"strings"
	"unicode"
)

const (
	// Mark replaces the rest of a message.
	Mark = "[redacted]"
	// MaxLength is how many bytes of a message are kept.
	MaxLength = 500
)

var (
	// harmless matches quotes that hold no data: an apostrophe, a file of the server, a channel, an error of the system,
	// or the name of a bad option.
	harmless = regexp.MustCompile(`(?i)\b(?:can|couldn|didn|doesn|don|hasn|isn|wasn|won)'t\b|` +
		`\b(?:file|directory|tablespace|log|to|open|of|writing):? '(?:\./|/var/lib/mysql/|/run/keelson/|/etc/keelson/)[\w./#-]*'|` +
		`\bfor channel '\w*'|\berror number \d+ means '[\w /-]+'|\bunknown (?:variable|option) '[\w.-]+['=]`)
	// introducer matches the words that are followed by a statement, a row or a credential.
	introducer = regexp.MustCompile(`(?i)\bquery \(\w+\):|\b(?:query|statement):|\b(?:hex|asc) |\(info_bits=|` +
		`\bevent scheduler:(?: \[[^\]]*\]\.?\[[^\]]*\])?|` +
		`\bfor value |\bidentified |\bunknown variable '[\w.-]+=|password is generated|` +
		`(?:password|passwd|pwd|secret|token|key)\w*\s*[=:]|://[^\s/]*:`)
	// data matches a quote or the beginning of a statement.
	data = regexp.MustCompile(`(?i)['"]|\bselect\b|\b(?:insert|replace)\s+(?:into|ignore)\b|\bdelete\s+from\b|` +
		`\bupdate\s+\S+\s+set\b|\bvalues\s*\(|\bcall\s+\S+\(|\bset\s+\S+\s*=|\bwhere\s+\S+\s*[=<>]`)
)

// Text returns the first line of a message up to the first place where data may follow. It does not try to find where
// the data ends: mysqld truncates values and does not escape the quotes in them.
func Text(text string) string {
	text = strings.TrimSpace(text)
	end := min(len(text), MaxLength)
	if at := strings.IndexFunc(text, func(r rune) bool { return unicode.IsControl(r) && r != '\t' }); at >= 0 {
		end = min(end, at)
	}
	if at := introducer.FindStringIndex(text); at != nil {
		end = min(end, at[1])
	}
	masked := harmless.ReplaceAllStringFunc(text, func(s string) string { return strings.Repeat("_", len(s)) })
	if at := data.FindStringIndex(masked); at != nil {
		end = min(end, at[0])
	}
	if end == len(text) {
		return text
	}
	return strings.ToValidUTF8(text[:end], "") + Mark
}

// crashOutput matches the lines of mysqld's crash handler that hold no data. Its other lines include the statement
// that was running, which may span several lines.
var crashOutput = regexp.MustCompile(`^(?:\S+ UTC - mysqld got signal \d+|Signal SIG[A-Z]+ |InnoDB: (?:Failing assertion|Assertion failure)|` +
	`terminate called |\s*#\d+ 0x[0-9a-f]+ |(?:/|\S*mysqld)\S*\(.*\) \[0x[0-9a-f]+\]$|\S*mysqld: (?:\[ERROR\]|Can't|File|error while))`)

// IsCrashOutput reports whether a line of mysqld that has no error code is known to be free of data.
func IsCrashOutput(line string) bool { return crashOutput.MatchString(line) }
