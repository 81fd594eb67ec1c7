// SPDX-License-Identifier: Apache-2.0

package timezone

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"
	"time"
)

// System is the name of a server's own zone, which in the cluster is UTC.
const System = "SYSTEM"

var cachedZones = sync.OnceValues(zones) //nolint:gochecknoglobals // derived from constant data

// Sample is a zone's offset from UTC at a Unix time, in seconds.
type Sample struct {
	At     int64
	Offset int
}

// Samples describe a zone whose name is unknown. MySQL reports only an abbreviation such as CST, which several have.
type Samples []Sample

// Probes returns the times at which the offsets tell all zones apart: the seconds before and after each transition.
func Probes() (times []int64, _ error) {
	const margin = 2 * 24 * 60 * 60 // MySQL 5.7 does not convert the ends of the range
	all, err := cachedZones()
	for _, z := range all {
		for _, t := range z.transitions {
			if t.at > margin && t.at < lastSecond-margin {
				times = append(times, t.at-1, t.at)
			}
		}
	}
	slices.Sort(times)
	return slices.Compact(times), err
}

// Fits reports whether a value of time_zone has these offsets in the cluster.
func (s Samples) Fits(name string) bool { return len(s.Mismatches(name)) == 0 }

// Mismatches returns the samples that a value of time_zone does not have in the cluster.
func (s Samples) Mismatches(name string) (list Samples) {
	z := lookup(name)
	if z == nil {
		return s
	}
	z.compare(s, func(one Sample) { list = append(list, one) })
	return list
}

// Closest returns the value of time_zone that has most of these offsets. The samples must be in order.
func (s Samples) Closest() string {
	if s.Fits(System) {
		return System
	}
	all, _ := cachedZones() // Probes has returned the error
	best := time.Unix(0, 0).In(time.FixedZone("", s[0].Offset)).Format("-07:00")
	fewest := len(s.Mismatches(best))
	for _, z := range all {
		count := 0
		z.compare(s, func(Sample) { count++ })
		for _, name := range z.names {
			if count < fewest || count == fewest && familiarity(name) > familiarity(best) {
				best, fewest = name, count
			}
		}
	}
	return best
}

// familiarity chooses between names with equal offsets, such as Europe/Berlin and Arctic/Longyearbyen.
func familiarity(name string) int {
	const cities = `Amsterdam Auckland Bangkok Belgrade Berlin Dubai Ho_Chi_Minh Johannesburg Kathmandu Kolkata Kyiv Lagos London
		Nairobi Paris Phoenix Prague Riyadh Shanghai Singapore Sydney Tokyo Toronto Zurich`
	switch region, city := path.Split(name); {
	case !slices.Contains([]string{"Africa/", "America/", "Asia/", "Australia/", "Europe/", "Pacific/"}, region):
		return 0
	case slices.Contains(strings.Fields(cities), city):
		return 2
	}
	return 1
}

// lookup returns nil for an unknown zone.
func lookup(name string) *zone {
	if strings.EqualFold(name, System) {
		name = "UTC"
	}
	var sign rune
	var hours, minutes int
	if _, err := fmt.Sscanf(name, "%c%d:%d", &sign, &hours, &minutes); err == nil {
		offset := (hours*60 + minutes) * 60
		if sign == '-' {
			offset = -offset
		}
		return &zone{kinds: []localTime{{offset: offset}}}
	}
	all, _ := cachedZones() // Probes has returned the error
	for _, z := range all {
		if slices.ContainsFunc(z.names, func(known string) bool { return strings.EqualFold(known, name) }) {
			return z
		}
	}
	return nil
}

func (z *zone) compare(samples Samples, differs func(Sample)) {
	kind, later := 0, z.transitions
	for _, s := range samples {
		for len(later) > 0 && later[0].at <= s.At {
			kind, later = later[0].kind, later[1:]
		}
		if z.kinds[kind].offset != s.Offset {
			differs(s)
		}
	}
}
