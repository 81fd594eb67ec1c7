// SPDX-License-Identifier: Apache-2.0

package anomaly

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

const (
	// maxStatements bounds the memory and the file. The statements that take the most time are kept.
	maxStatements = 200
	// maxFindings bounds each list in a report.
	maxFindings = 10
)

// Usage is the work of one statement in one sample.
type Usage struct {
	Query   signals.Query
	Calls   int64
	Seconds float64
	// Rows counts the rows returned or changed.
	RowsExamined, Rows int64
}

// Detector holds the baselines of one instance. The zero value is ready to use. Its JSON form is stored on the volume,
// and contains the baselines but not the current findings.
type Detector struct {
	// Observed is the total duration of all samples, up to seven days.
	Observed   time.Duration         `json:"observed"`
	Statements map[string]*statement `json:"statements,omitempty"`
}

// Observe adds one sample, in which the given statements ran.
func (d *Detector) Observe(sample signals.Sample, usage []Usage, window time.Duration) {
	now := sample.Time
	d.Observed = min(d.Observed+sample.Duration, retention)
	if d.Statements == nil {
		d.Statements = map[string]*statement{}
	}
	for _, u := range usage {
		if u.Calls <= 0 {
			continue
		}
		key := u.Query.Digest + "/" + u.Query.Schema
		if d.Statements[key] == nil {
			d.Statements[key] = &statement{Query: u.Query, First: now}
		}
		d.Statements[key].observe(u, now, window)
	}
	d.evict(now)
	for _, s := range d.Statements {
		s.evaluate(now, window)
	}
}

func (d *Detector) evict(now time.Time) {
	maps.DeleteFunc(d.Statements, func(_ string, s *statement) bool { return s == nil || now.Sub(s.Last) > retention })
	if len(d.Statements) <= maxStatements {
		return
	}
	keys := slices.SortedFunc(maps.Keys(d.Statements), func(a, b string) int {
		return cmp.Or(cmp.Compare(d.Statements[b].weight(now), d.Statements[a].weight(now)), cmp.Compare(a, b))
	})
	for _, key := range keys[maxStatements:] {
		delete(d.Statements, key)
	}
}

// Report adds the findings to a report.
func (d *Detector) Report(r *signals.Report, window time.Duration) {
	r.Learned, r.History = d.Observed >= learnWindows*window, d.Observed
	for _, key := range slices.Sorted(maps.Keys(d.Statements)) {
		s := d.Statements[key]
		if s != nil && s.anomaly != nil {
			r.Anomalies = append(r.Anomalies, *s.anomaly)
		}
		if s != nil && s.costly != nil {
			r.Costly = append(r.Costly, *s.costly)
		}
	}
	slices.SortStableFunc(r.Anomalies, func(a, b signals.Anomaly) int { return cmp.Compare(b.ExcessLoad, a.ExcessLoad) })
	slices.SortStableFunc(r.Costly, func(a, b signals.CostlyQuery) int { return cmp.Compare(b.Load, a.Load) })
	r.Anomalies, r.Costly = r.Anomalies[:min(len(r.Anomalies), maxFindings)], r.Costly[:min(len(r.Costly), maxFindings)]
}
