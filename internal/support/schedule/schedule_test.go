// SPDX-License-Identifier: Apache-2.0

package schedule

import (
	"strings"
	"testing"
	"time"
)

func TestParseRefusesInvalidInput(t *testing.T) {
	for _, test := range []struct{ cron, zone, want string }{
		{"", "", "write minute, hour"},
		{"0 0 2 * * *", "", "write minute, hour"},
		{"61 2 * * *", "", "above maximum"},
		{"0 2 30 2 *", "", "never fires"},
		{", 2 * * *", "", "never fires"},
		{"0 2 * * 8", "", "above maximum"},
		{"0 2 * * 5-7/0", "", "above maximum"},
		{"@every 1h", "", "@every is not supported"},
		{"TZ=UTC", "", "set timeZone"},
		{"CRON_TZ=UTC 0 2 * * *", "", "set timeZone"},
		{"0 2 * * *", "Berlin", "unknown time zone"},
		{"0 2 * * *", "Local", "unknown time zone"},
	} {
		if _, err := Parse(test.cron, test.zone); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("Parse(%q, %q) = %v; want an error with %q", test.cron, test.zone, err, test.want)
		}
	}
}

func mustSchedule(t *testing.T, cron, zone string) Schedule {
	t.Helper()
	schedule, err := Parse(cron, zone)
	if err != nil {
		t.Fatal(err)
	}
	return schedule
}

// at parses a time in UTC. The empty string is the zero time.
func at(text string) time.Time {
	t, _ := time.Parse("2006-01-02 15:04", text)
	return t
}

func TestScheduleNextNeitherSkipsNorRepeatsARun(t *testing.T) {
	for name, test := range map[string]struct {
		cron, zone string
		times      []string
	}{
		"UTC":      {"@daily", "", []string{"2026-01-01 12:00", "2026-01-02 00:00", "2026-01-03 00:00"}},
		"leap day": {"0 0 29 2 *", "", []string{"2026-01-01 00:00", "2028-02-29 00:00"}},
		"skipped time": {"30 2 * * *", "Europe/Berlin", []string{
			"2026-03-28 01:30", "2026-03-29 01:00", "2026-03-30 00:30",
		}},
		"repeated time": {"30 2 * * *", "Europe/Berlin", []string{
			"2026-10-24 00:30", "2026-10-25 00:30", "2026-10-26 01:30",
		}},
		"start in the repeated hour": {"30 2 * * *", "Europe/Berlin", []string{"2026-10-25 01:10", "2026-10-26 01:30"}},
		"skipped midnight": {"0 0 * * *", "America/Santiago", []string{
			"2026-09-05 04:00", "2026-09-06 04:00", "2026-09-07 03:00",
		}},
		"hourly in autumn": {"30 * * * *", "Europe/Berlin", []string{
			"2026-10-24 23:30", "2026-10-25 00:30", "2026-10-25 01:30", "2026-10-25 02:30",
		}},
		"hourly in spring": {"30 * * * *", "Europe/Berlin", []string{"2026-03-29 00:30", "2026-03-29 01:30"}},
	} {
		schedule := mustSchedule(t, test.cron, test.zone)
		for i, want := range test.times[1:] {
			got := schedule.Next(at(test.times[i]))
			if !got.Equal(at(want)) || !schedule.Due(got, got) {
				t.Errorf("%s: Next(%s) = %s, due %t; want %s", name, test.times[i], got, schedule.Due(got, got), want)
			}
		}
	}
}

func TestScheduleDueOnlyForAPastScheduledTime(t *testing.T) {
	schedule, now := mustSchedule(t, "0 2 * * *", ""), at("2026-01-10 03:00")
	for planned, want := range map[string]bool{
		"": false, "2026-01-10 02:00": true, "2026-01-03 02:00": true, "2026-01-11 02:00": false, "2026-01-10 01:00": false,
	} {
		if got := schedule.Due(at(planned), now); got != want {
			t.Errorf("Due(%q) = %t; want %t", planned, got, want)
		}
	}
}

func TestScheduleLatestReturnsTheLastMissedRun(t *testing.T) {
	schedule, now := mustSchedule(t, "0 2 * * *", ""), at("2026-01-10 03:00")
	for after, want := range map[string]string{
		"": "2026-01-10 02:00", "2026-01-10 01:59": "2026-01-10 02:00", "2026-01-10 02:00": "", "2026-02-01 00:00": "",
	} {
		if got := schedule.Latest(at(after), now); !got.Equal(at(want)) {
			t.Errorf("Latest(%q) = %s; want %q", after, got, want)
		}
	}
}

func TestParseAcceptsSundayAsTheLastDay(t *testing.T) {
	for days, same := range map[string]string{
		"7": "0", "1,7": "0,1", "5-7": "0,5,6", "0-7": "0-6", "1-7/2": "0,1,3,5", "2-7/2": "2,4,6", "7-7": "0",
		"SAT-SUN": "0,6", "fri-7": "0,5,6", "sun-sun": "0", "*/7": "0",
	} {
		got, want := mustSchedule(t, "7 7 * 7 "+days, ""), mustSchedule(t, "7 7 * jul "+same, "")
		if got.wallClock != want.wallClock {
			t.Errorf("the days %s are not %s", days, same)
		}
	}
}
