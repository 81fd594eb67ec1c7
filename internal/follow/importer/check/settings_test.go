// SPDX-License-Identifier: Apache-2.0

package check

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/accounts"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/timezone"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

func systemClocks(t *testing.T, location *time.Location) Clocks {
	t.Helper()
	probes, err := timezone.Probes()
	if err != nil {
		t.Fatal(err)
	}
	samples := make(timezone.Samples, len(probes))
	for i, at := range probes {
		_, offset := time.Unix(at, 0).In(location).Zone()
		samples[i] = timezone.Sample{At: at, Offset: offset}
	}
	return Clocks{System: samples, Default: samples, DefaultName: timezone.System}
}

func TestFindingsAboutTheZoneEndOnceTheyAreFollowed(t *testing.T) {
	for _, name := range []string{"Asia/Tokyo", "Europe/Berlin", "America/Chicago", "Asia/Shanghai", "Asia/Kolkata", "-03:17"} {
		location, err := time.LoadLocation(name)
		if err != nil {
			location = time.FixedZone("", -197*60)
		}
		s, c := fit()
		s.Clocks, s.ZonedColumns = systemClocks(t, location), [][]string{{"shop", "sales", "day"}}
		if got := fmt.Sprint(Differences(s, c), Warnings(s, c)); strings.Count(got, `default_time_zone: "`+name+`"`) != 2 {
			t.Errorf("for %s, the findings are %s", name, got)
		}
		c.Config = map[string]string{mycnf.TimeZone: name}
		if got := fmt.Sprint(zoneDifferences(s, c), settingWarnings(s, c)); got != "[] []" {
			t.Errorf("with %s, the findings are %s", name, got)
		}
	}
}

func TestEveryDifferingSettingIsListedUntilItIsSet(t *testing.T) {
	s, c := fit()
	c.Version = version.MySQL{Major: 9, Minor: 7}
	for name := range comparedDefaults() {
		s.Variables[name] = "7"
		if mycnf.Lookup("9.7", name) == mycnf.PresenceUnknown {
			t.Errorf("%s is no variable", name)
		}
	}
	if got := fmt.Sprint(settingWarnings(s, c)); strings.Count(got, `: "7"`) != len(comparedDefaults()) {
		t.Errorf("the warnings are %s", got)
	}
	s.Variables = map[string]string{"autocommit": "OFF", "group_concat_max_len": "1048576", "sql_mode": "ANSI_QUOTES,NO_ZERO_DATE"}
	c.Config = map[string]string{"autocommit": "0", "group_concat_max_len": "1M", "sql_mode": "no_zero_date,ansi_quotes"}
	if got := settingWarnings(s, c); len(got) > 0 {
		t.Errorf("other spellings give %s", got)
	}
}

func TestOnlyASourceWithCachingSHA2IsToldToUseIt(t *testing.T) {
	for major, told := range map[int]bool{5: false, 8: true} {
		s, c := fit()
		s.Version.Major, c.Version.Major, s.Accounts[0].Plugin = major, 9, accounts.NativePlugin
		if got := fmt.Sprint(Blockers(s, c)); strings.Contains(got, "caching_sha2_password") != told || !strings.Contains(got, "MySQL 8.4") {
			t.Errorf("MySQL %d gets %s", major, got)
		}
	}
}

func TestSourceWithoutWriteSetsGetsARemedy(t *testing.T) {
	const name = "binlog_transaction_dependency_tracking"
	for _, c := range []struct {
		major     int
		variables map[string]string
		want      string
	}{
		{5, nil, "sync_delay"}, {8, map[string]string{name: "COMMIT_ORDER"}, "WRITESET"}, {5, map[string]string{name: "WRITESET"}, "[]"}, {8, nil, "[]"},
	} {
		s := Source{Version: version.MySQL{Major: c.major}, Variables: c.variables}
		if got := fmt.Sprint(parallelismWarnings(s)); !strings.Contains(got, c.want) {
			t.Errorf("%+v gets %s", c, got)
		}
	}
}
