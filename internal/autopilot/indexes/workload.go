// SPDX-License-Identifier: Apache-2.0

package indexes

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// Queries of the operator and of monitoring tools name system schemas, and a sample of a query that always fails could
// be one that its user has no privilege for.
const digestQuery = `SELECT COALESCE(SCHEMA_NAME, ''), LEFT(DIGEST, 16), DIGEST_TEXT, COALESCE(QUERY_SAMPLE_TEXT, ''),
	COUNT_STAR, SUM_ROWS_EXAMINED, SUM_ROWS_SENT + SUM_ROWS_AFFECTED, SUM_TIMER_WAIT / 1e12, @@GLOBAL.sql_mode
	FROM performance_schema.events_statements_summary_by_digest
	WHERE LAST_SEEN > NOW() - INTERVAL 7 DAY AND SUM_ERRORS < COUNT_STAR
	AND REGEXP_LIKE(DIGEST_TEXT, '^(EXECUTE )?[( ]*(UPDATE |DELETE |(SELECT|WITH) .* FROM )', 'c')
	AND NOT REGEXP_LIKE(DIGEST_TEXT, '.(performance_schema|information_schema|mysql|sys). [.] ', 'i')`

type key struct{ schema, digest string }

type query struct {
	key
	// text is the digest's, and sample is one execution.
	text, sample                     string
	calls, examined, needed, seconds float64
	// mode is the sql_mode of the instance.
	mode string
}

// Workload is what the digest tables of the instances hold.
type Workload struct{ instances map[string]map[key]query }

// ReadWorkload reads the instances that answer.
func ReadWorkload(ctx context.Context, instances map[string]*sql.DB) (Workload, error) {
	w := Workload{instances: map[string]map[key]query{}}
	var failures []error
	for name, db := range instances {
		var q query
		found := map[key]query{}
		limited, cancel := context.WithTimeout(ctx, time.Minute)
		err := resultset.Each(limited, db, digestQuery,
			[]any{&q.schema, &q.digest, &q.text, &q.sample, &q.calls, &q.examined, &q.needed, &q.seconds, &q.mode},
			func() { found[q.key] = q })
		cancel()
		if err == nil {
			w.instances[name] = found
		}
		failures = append(failures, err)
	}
	if len(w.instances) == 0 {
		return w, fmt.Errorf("read the queries of the instances: %w", errors.Join(failures...))
	}
	return w, nil
}

// since adds up the executions after an earlier reading, or all of them for the zero Workload.
func (w Workload) since(earlier Workload) map[key]query {
	sum := map[key]query{}
	for name, queries := range w.instances {
		before, read := earlier.instances[name]
		if !read && earlier.instances != nil {
			continue
		}
		for k, q := range queries {
			if b, s := before[k], sum[k]; q.calls > b.calls && q.examined >= b.examined {
				q.calls, q.examined, q.needed = s.calls+q.calls-b.calls, s.examined+q.examined-b.examined, s.needed+q.needed-b.needed
				q.seconds += s.seconds - b.seconds
				sum[k] = q
			}
		}
	}
	return sum
}

// costliest returns the queries in the order of the rows that they have examined.
func (w Workload) costliest() []query {
	return slices.SortedFunc(maps.Values(w.since(Workload{})), func(a, b query) int {
		return cmp.Or(cmp.Compare(b.examined, a.examined), cmp.Compare(a.digest, b.digest))
	})
}
