// SPDX-License-Identifier: Apache-2.0

package advice

import (
	"slices"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// maxHistory is the API's limit.
const maxHistory = 10

// TrimHistory drops the oldest records, except the last one of each job, on which its cooldown's meaning depends.
func TrimHistory(history []mysqlv1.AutopilotRecord) []mysqlv1.AutopilotRecord {
	for n := 0; len(history) > maxHistory && n < len(history); {
		job := history[n].Job
		if slices.ContainsFunc(history[n+1:], func(r mysqlv1.AutopilotRecord) bool { return r.Job == job }) {
			history = slices.Delete(history, n, n+1)
		} else {
			n++
		}
	}
	return history[max(len(history)-maxHistory, 0):]
}
