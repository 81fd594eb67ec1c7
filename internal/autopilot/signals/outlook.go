// SPDX-License-Identifier: Apache-2.0

package signals

import (
	"time"
)

const (
	day = 24 * time.Hour
	// reach goes past the start of a peak, where the use was limited by a container that was still growing.
	reach = 3 * time.Hour
	// lead covers the wait for another action, and the resize of all instances.
	lead = 45 * time.Minute
)

// Days has the highest CPU use in cores during one period of each earlier day, yesterday first. An entry is zero if
// that period has no summary.
type Days [7]float64

// Outlook says what followed this time of day before.
type Outlook struct {
	// Soon covers the next 45 minutes, and Later the next three hours.
	Soon  Days `json:"soon"`
	Later Days `json:"later"`
}

// OutlookAt finds the outlook in the summaries of one instance.
func OutlookAt(summaries []Sample, now time.Time) Outlook {
	return Outlook{Soon: peaks(summaries, now, lead), Later: peaks(summaries, now, reach)}
}

func peaks(summaries []Sample, from time.Time, length time.Duration) (d Days) {
	end := from.Add(length)
	for k := range summaries {
		s := &summaries[k]
		before := end.Sub(s.Time)
		if n := int(before / day); s.CPUKnown && n >= 1 && n <= len(d) && before%day < length {
			d[n-1] = max(d[n-1], s.CPU())
		}
	}
	return d
}
