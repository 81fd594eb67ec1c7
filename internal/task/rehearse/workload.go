// SPDX-License-Identifier: Apache-2.0

package rehearse

import (
	"cmp"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
)

// workload is what one step leaves for the next.
type workload struct {
	// Time is the value of NOW() in every run, in seconds since 1970.
	Time int64 `json:"time"`
	// Trials begins with the most frequent statement.
	Trials    []trial `json:"trials"`
	Unsampled int64   `json:"unsampled"`
}

// trial is one statement, and what the baseline has learned about it.
type trial struct {
	Sample statements.Sample `json:"sample"`
	// Lenient is true if it runs only without the checks of the server's sql_mode.
	Lenient bool `json:"lenient"`
	// Probe is a form of it whose result the data determines, or "" if there is none.
	Probe string `json:"probe"`
	// CountsRows is true if the number of rows that it reads depends on the application's data.
	CountsRows bool `json:"countsRows"`
	// Before is nil if it did not run on the old version.
	Before *outcome `json:"before"`
}

// add merges the samples of an instance.
func (w *workload) add(samples []statements.Sample, unsampled int64) {
	w.Unsampled += unsampled
	known := map[statements.Key]int{}
	for i, t := range w.Trials {
		known[t.Sample.Key] = i
	}
	for _, s := range samples {
		if i, found := known[s.Key]; found {
			w.Trials[i].Sample.Executions += s.Executions
		} else if classOf(s.Text) != classControl {
			w.Trials = append(w.Trials, trial{Sample: s})
		}
	}
	slices.SortStableFunc(w.Trials, func(a, b trial) int { return cmp.Compare(b.Sample.Executions, a.Sample.Executions) })
}
