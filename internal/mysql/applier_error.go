// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
)

var (
	// workerError matches the transaction and the cause. The coordinator repeats a worker's message without the cause.
	workerError = regexp.MustCompile(`(?s)^(?:Coordinator stopped [^']*)?Worker \d+ failed executing transaction '([^']*)'[^;]*(?:; (.*))?`)
	rowError    = regexp.MustCompile(`(?s)^Could not execute \w+ event on table (.*?); (.*)`)
	quotedError = regexp.MustCompile(`(?s)^Error (?:'(.*?)' on query\. |executing row event: '(.*)'$)`)
)

// DescribeApplierError returns the number, the transaction, the table and the cause of an applier's error. The server's
// message also has the statement or values of the row, which must not reach a status. It returns "" for no error.
func DescribeApplierError(number int, message string) string {
	if message == "" {
		return ""
	}
	text, cause := fmt.Sprintf("error %d", number), message
	if worker := workerError.FindStringSubmatch(message); worker != nil {
		text, cause = text+" in transaction "+worker[1], worker[2]
	}
	if row := rowError.FindStringSubmatch(cause); row != nil {
		// Warnings about other columns may precede the error, so its number does not tell what is quoted.
		text, cause, number = text+" on table "+row[1], row[2], 0
	} else if quoted := quotedError.FindStringSubmatch(cause); quoted != nil {
		cause = cmp.Or(quoted[1], quoted[2])
	}
	if cause == "" {
		return text
	}
	return text + ": " + MessageWithoutValues(number, strings.TrimSpace(cause))
}
