// SPDX-License-Identifier: Apache-2.0

package inexact

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"strconv"

	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

const xidPart = `\s*(?:[xb]?'[^']*'|"[^"]*"|0[xb]\w*)\s*`

var prepare = regexp.MustCompile(`(?i)XA\s+PREPARE` + xidPart + `(?:,` + xidPart + `(?:,\s*(\w+))?)?[\s;]*$`)

// MixedXAFormats returns the format IDs of the prepared and of recent XA transactions, if there are several. A server
// that starts can roll back prepared transactions whose format IDs differ.
func MixedXAFormats(ctx context.Context, db resultset.Querier) (formats []string, _ error) {
	prepared, errPrepared := resultset.Strings(ctx, db, "XA RECOVER")
	for _, row := range prepared {
		formats = append(formats, row[0])
	}
	// The history of transactions omits those that were prepared.
	recent, errRecent := resultset.Strings(ctx, db, `SELECT SQL_TEXT FROM performance_schema.events_statements_history
		WHERE EVENT_NAME = 'statement/sql/xa_prepare' AND ERRORS = 0 AND SQL_TEXT IS NOT NULL`)
	for _, row := range recent {
		if match := prepare.FindStringSubmatch(row[0]); match != nil {
			format, _ := strconv.ParseUint(cmp.Or(match[1], "1"), 0, 64) // the server has accepted it
			formats = append(formats, strconv.FormatUint(format, 10))
		}
	}
	slices.Sort(formats)
	if formats = slices.Compact(formats); len(formats) == 1 {
		formats = nil
	}
	return formats, errors.Join(errPrepared, errRecent)
}
