// SPDX-License-Identifier: Apache-2.0

package schedule

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // Time zones must not depend on the files of an image.

	cronlib "github.com/robfig/cron/v3"
)

// everyHour is the bit set of an hour field that matches all 24 hours.
const everyHour = 1<<24 - 1

// Schedule is a cron schedule in a time zone.
//
// A run whose time is skipped by a daylight-saving change starts at the change. A run whose time occurs twice starts
// the first time only. A schedule that matches every hour keeps its interval.
type Schedule struct {
	// wallClock evaluates the fields in UTC, which stands in for a local clock without daylight saving.
	wallClock cronlib.SpecSchedule
	zone      *time.Location
}

// Parse parses five cron fields or a descriptor such as @daily. An empty time zone is UTC.
func Parse(cron, timeZone string) (Schedule, error) {
	zone, err := ParseTimeZone(timeZone)
	if err != nil {
		return Schedule{}, err
	}
	fields, err := parseCron(strings.TrimSpace(cron))
	if err != nil {
		return Schedule{}, fmt.Errorf("invalid schedule %q: %w", cron, err)
	}
	return Schedule{wallClock: *fields, zone: zone}, nil
}

// ParseTimeZone loads a zone of the IANA database. An empty name is UTC.
func ParseTimeZone(name string) (*time.Location, error) {
	zone, err := time.LoadLocation(name)
	if err != nil || name == "Local" {
		return nil, fmt.Errorf("unknown time zone %q; use an IANA name such as Europe/Berlin", name)
	}
	return zone, nil
}

func parseCron(cron string) (*cronlib.SpecSchedule, error) {
	if strings.Contains(cron, "TZ=") {
		return nil, errors.New("TZ= and CRON_TZ= are not supported; set timeZone")
	}
	parsed, err := cronlib.ParseStandard(withSundayAsZero(cron))
	if err != nil {
		return nil, fmt.Errorf(`%w; write minute, hour, day of month, month and day of week, such as "0 2 * * *"`, err)
	}
	fields, ok := parsed.(*cronlib.SpecSchedule)
	if !ok {
		return nil, errors.New(`@every is not supported; write five fields, such as "0 */6 * * *"`)
	}
	fields.Location = time.UTC
	// The library searches five years, which include a leap day.
	if fields.Next(time.Unix(0, 0)).IsZero() {
		return nil, errors.New("it never fires; check the day of month and the month")
	}
	return fields, nil
}

// withSundayAsZero rewrites the days of the week that end with Sunday as 7 or SUN, as crontab allows. The library knows
// Sunday only as the first day.
func withSundayAsZero(cron string) string {
	const weekdayField = 4
	fields := strings.Fields(cron)
	if len(fields) != weekdayField+1 {
		return cron
	}
	items := strings.Split(fields[weekdayField], ",")
	for i, item := range items {
		items[i] = expandToSunday(item)
	}
	fields[weekdayField] = strings.Join(items, ",")
	return strings.Join(fields, " ")
}

// expandToSunday lists the days of an item such as 7, 5-7 or MON-SUN/2. It returns any other item unchanged.
func expandToSunday(item string) string {
	const sunday = 7
	days, stepText, stepped := strings.Cut(strings.ToLower(item), "/")
	from, to, isRange := strings.Cut(days, "-")
	if !isRange {
		to = from
	}
	first := max(slices.Index(strings.Fields("0 1 2 3 4 5 6 7"), from), slices.Index(strings.Fields("sun mon tue wed thu fri sat"), from))
	step := 1
	if stepped {
		step, _ = strconv.Atoi(stepText) // the library reports an invalid step
	}
	if endsWeek := to == "7" || to == "sun" && first > 0; !endsWeek || first < 0 || step < 1 {
		return item
	}
	var list []string
	for day := first; day <= sunday; day += min(step, sunday+1) {
		list = append(list, strconv.Itoa(day%sunday))
	}
	return strings.Join(list, ",")
}

// Next returns the first scheduled time after the given time, in UTC.
func (s Schedule) Next(after time.Time) time.Time {
	if s.wallClock.Hour&everyHour == everyHour {
		local := s.wallClock
		local.Location = s.zone
		return local.Next(after).UTC()
	}
	wall := after.UTC().Add(s.offset(after))
	for {
		if wall = s.wallClock.Next(wall); wall.IsZero() {
			return wall
		}
		if next := s.instant(wall); next.After(after) {
			return next.UTC()
		}
	}
}

// instant returns the first moment at which the local clock shows the given time or a later one.
func (s Schedule) instant(wall time.Time) time.Time {
	const day = 24 * time.Hour
	before, after := s.offset(wall.Add(-day)), s.offset(wall.Add(day))
	for _, offset := range []time.Duration{before, after} {
		if t := wall.Add(-offset); s.offset(t) == offset {
			return t
		}
	}
	change, _ := wall.Add(-before).In(s.zone).ZoneBounds()
	return change
}

func (s Schedule) offset(t time.Time) time.Duration {
	_, seconds := t.In(s.zone).Zone()
	return time.Duration(seconds) * time.Second
}

// Due reports whether the run that was planned for a time should start now. It is false if there is no such plan, or if
// the schedule has been changed and no longer includes that time. Planning the following run with Next(now) makes up
// for any number of missed runs with one.
func (s Schedule) Due(planned, now time.Time) bool {
	return !planned.IsZero() && !planned.After(now) && s.Next(planned.Add(-time.Second)).Equal(planned)
}

// Latest returns the last scheduled time that is later than after and not later than now, or the zero time.
func (s Schedule) Latest(after, now time.Time) time.Time {
	// Searching a window that doubles avoids stepping through every missed run.
	for window := time.Minute; ; window *= 2 {
		from := now.Add(-window)
		if from.Before(after) {
			from = after
		}
		var latest time.Time
		for t := s.Next(from); !t.IsZero() && !t.After(now); t = s.Next(t) {
			latest = t
		}
		if !latest.IsZero() || from.Equal(after) {
			return latest
		}
	}
}
