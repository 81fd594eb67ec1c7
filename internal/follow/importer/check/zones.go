// SPDX-License-Identifier: Apache-2.0

package check

import (
	"cmp"
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/timezone"
)

// Clocks are the offsets of the source's SYSTEM zone, and of its global time_zone, whose value is DefaultName.
type Clocks struct {
	System, Default timezone.Samples
	DefaultName     string
}

// Zones are the cluster's names for the Clocks.
type Zones struct{ System, Default string }

// Zones names the clocks. The preferred name, which may be empty, is used if it fits, or if none does.
func (c Clocks) Zones(preferred string) Zones {
	name := func(s timezone.Samples) string {
		closest := s.Closest()
		if closest != timezone.System && (s.Fits(preferred) || !s.Fits(closest)) {
			return cmp.Or(preferred, closest)
		}
		return closest
	}
	system := name(c.System)
	switch {
	case c.DefaultName == timezone.System:
		return Zones{system, system}
	case c.Default.Fits(c.DefaultName) || timezone.Known(c.DefaultName):
		return Zones{system, cmp.Or(c.DefaultName, system)}
	}
	return Zones{system, name(c.Default)}
}

// Zones returns the cluster's names for the source's zones.
func (c Cluster) Zones(s Source) Zones { return s.Clocks.Zones(c.setting(mycnf.TimeZone, "")) }

// missingZone returns the default_time_zone that gives clients the source's times, or "" if the cluster has it.
func missingZone(s Source, c Cluster) string {
	own, want := c.setting(mycnf.TimeZone, timezone.System), c.Zones(s).Default
	if own == want || s.Clocks.Default.Fits(own) {
		return ""
	}
	return want
}

func zoneDifferences(s Source, c Cluster) []Difference {
	zones := c.Zones(s)
	list := inexactZone("system_time_zone", s.Clocks.System, zones.System)
	if s.Clocks.DefaultName != timezone.System {
		list = append(list, inexactZone("time_zone", s.Clocks.Default, zones.Default)...)
	}
	if want := missingZone(s, c); want != "" {
		for _, column := range s.ZonedColumns {
			list = append(list, Difference{
				Object: column,
				Cause:  "its values may differ and an index on it may become corrupt, because MySQL computes them in the cluster's default time zone",
				Remedy: fmt.Sprintf("set %s: %q in spec.mysql.config", mycnf.TimeZone, want),
			})
		}
	}
	return list
}

func inexactZone(variable string, samples timezone.Samples, name string) []Difference {
	wrong := samples.Mismatches(name)
	if len(wrong) == 0 {
		return nil
	}
	year := func(s timezone.Sample) int { return time.Unix(s.At, 0).UTC().Year() }
	return []Difference{{
		Object: []string{variable},
		Cause: fmt.Sprintf("the cluster lacks the rules of this time zone of the source, and uses %s, in which some times from %d to %d "+
			"differ; generated columns, added columns and event schedules may differ for those", name, year(wrong[0]), year(wrong[len(wrong)-1])),
		Remedy: "restart the source with current IANA time zone data",
	}}
}

// SessionTimeZone is the name of the difference that SessionZones returns.
const SessionTimeZone = "session_time_zone"

// SessionZones takes the generated columns that depend on the time zone. They share one name, so that a user who
// accepts the risk still has them compared and repaired.
func SessionZones(columns [][]string) []Difference {
	if len(columns) == 0 {
		return nil
	}
	names := make([]string, len(columns))
	for i, column := range columns {
		names[i] = identifier.Quote(column...)
	}
	return []Difference{{
		Object: []string{SessionTimeZone},
		Cause: "if a client writes with another time_zone than the default, generated columns (" + abridge(names) + ") may differ on " +
			"replicas and after their last comparison, because MySQL does not log the zone of every transaction",
		Remedy: "stop the writes and restore a logical backup of the source instead",
	}}
}
