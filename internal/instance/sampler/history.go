// SPDX-License-Identifier: Apache-2.0

package sampler

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals/anomaly"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals/guard"
)

const (
	// A report holds the samples of sampleWindows windows, and the summaries of summaryWindows.
	sampleWindows  = 15
	summaryWindows = 300
	// staleWindows is how long findings are reported after the last sample.
	staleWindows = 2
	// Summaries are kept for retention. maxSummaries is that many default windows, and bounds a shorter window's.
	retention    = 7 * 24 * time.Hour
	maxSummaries = int(retention / signals.DefaultWindow)
	maxSamples   = sampleWindows * signals.SamplesPerWindow
)

// history is everything that the instance has measured and learned. The exported fields are stored as JSON.
type history struct {
	Off      bool             `json:"off,omitempty"`
	Window   time.Duration    `json:"window"`
	Detector anomaly.Detector `json:"detector"`
	Guard    guard.State      `json:"guard"`

	samples, summaries []signals.Sample
	// pending holds the samples of the next summary.
	pending []signals.Sample
	schema  *signals.Schema
	// urgent is true if the file should be written without waiting for the next summary.
	urgent bool
}

// add appends a sample, and a summary after each window.
func (h *history) add(s signals.Sample, usage []anomaly.Usage) {
	h.samples = appendBounded(h.samples, s, maxSamples)
	h.Detector.Observe(s, usage, h.Window)
	// A summary, like a sample, covers no gap.
	halfSample := h.Window / signals.SamplesPerWindow / 2
	if n := len(h.pending); n > 0 && (s.Time.Sub(h.pending[n-1].Time)-s.Duration).Abs() > halfSample {
		h.summarize()
	}
	h.pending = append(h.pending, s)
	if signals.Merge(h.pending).Duration >= h.Window-halfSample {
		h.summarize()
	}
}

func (h *history) summarize() {
	h.summaries = appendBounded(h.summaries, signals.Merge(h.pending), maxSummaries)
	h.pending = nil
}

// appendBounded also drops the entries that have expired, and those from before the clock was set back.
func appendBounded(list []signals.Sample, s signals.Sample, limit int) []signals.Sample {
	list = slices.DeleteFunc(list, func(old signals.Sample) bool { return !old.Time.Before(s.Time) || s.Time.Sub(old.Time) > retention })
	return append(slices.Delete(list, 0, max(len(list)+1-limit, 0)), s)
}

// report shares no memory with the history that is later modified.
func (h *history) report(now time.Time) signals.Report {
	var r signals.Report
	h.Guard.Report(&r, h.Window, now)
	if h.Off {
		return signals.Report{Kills: r.Kills}
	}
	r.Samples = since(h.samples, now.Add(-sampleWindows*h.Window))
	r.Summaries = since(h.summaries, now.Add(-summaryWindows*h.Window))
	r.Schema, r.Outlook = h.schema, signals.OutlookAt(h.summaries, now)
	h.Detector.Report(&r, h.Window)
	// Only a sample can withdraw a finding, so those of a fenced instance would otherwise last as long as it is fenced.
	if n := len(r.Samples); n == 0 || now.Sub(r.Samples[n-1].Time) > staleWindows*h.Window {
		r.Anomalies, r.Costly, r.Schema = nil, nil, nil
	}
	return r
}

func since(list []signals.Sample, start time.Time) []signals.Sample {
	i, _ := slices.BinarySearchFunc(list, start, func(s signals.Sample, t time.Time) int { return s.Time.Compare(t) })
	return slices.Clone(list[i:])
}
