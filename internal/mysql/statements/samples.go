// SPDX-License-Identifier: Apache-2.0

package statements

import (
	"context"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

const (
	// A statement that has always failed can be one that its user has no privilege for.
	samplesQuery = Select + `COALESCE(SCHEMA_NAME, ''), COALESCE(LEFT(DIGEST, 16), '` + Overflow + `'), COALESCE(DIGEST_TEXT, ''),
		COALESCE(QUERY_SAMPLE_TEXT, ''), COUNT_STAR FROM performance_schema.events_statements_summary_by_digest
		WHERE LAST_SEEN > NOW() - INTERVAL 7 DAY AND SUM_ERRORS < COUNT_STAR`
	executionsQuery = Select + `COALESCE(USER, ''), COUNT_STAR FROM performance_schema.events_statements_summary_by_user_by_event_name
		WHERE EVENT_NAME = 'statement/com/Execute'`
)

// Sample is a statement that clients have run in the last seven days.
type Sample struct {
	Key
	// Text has no literals. SQL is one execution with its literals, and can be truncated.
	Text, SQL  string
	Executions int64
}

// ReadSamples returns the samples of one server, and the number of its clients' executions that have none.
func ReadSamples(ctx context.Context, db resultset.Querier) (samples []Sample, unsampled int64, _ error) {
	mode, err := readMode(ctx, db)
	if err != nil {
		return nil, 0, err
	}
	var s Sample
	err = resultset.Each(ctx, db, samplesQuery, []any{&s.Schema, &s.Digest, &s.Text, &s.SQL, &s.Executions}, func() {
		if s.Text, _ = preparedText(s.Text); s.Digest == Overflow {
			unsampled += s.Executions
		} else if isClientDigest(s.Schema, s.Text, mode) {
			samples = append(samples, s)
		}
	})
	if err == nil && !mode.digestsPrepared {
		var (
			user  string
			count int64
		)
		err = resultset.Each(ctx, db, executionsQuery, []any{&user, &count}, func() {
			if IsClient(user) {
				unsampled += count
			}
		})
	}
	if err != nil {
		return nil, 0, fmt.Errorf("read the sample statements: %w", err)
	}
	return samples, unsampled, nil
}
