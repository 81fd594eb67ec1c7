// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"maps"
	"strconv"
	"time"
)

// The variables that spec.monitoring.slowQueryTime sets.
const (
	KeySlowLog  = "slow_query_log"
	KeySlowTime = "long_query_time"
)

// WithSlowLog returns a result of Merge with the slow query log enabled for statements that exceed threshold.
func WithSlowLog(merged map[string]string, threshold time.Duration) map[string]string {
	const microseconds = 6 // decimal places of long_query_time
	out := map[string]string{}
	maps.Copy(out, merged)
	delete(out, loosePrefix+KeySlowLog)
	delete(out, loosePrefix+KeySlowTime)
	out[KeySlowLog], out[KeySlowTime] = "ON", strconv.FormatFloat(threshold.Seconds(), 'f', microseconds, 64)
	return out
}
