// SPDX-License-Identifier: Apache-2.0

package binloghold

import (
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/positions"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const source = "3e11fa47-71ca-11e1-9e33-c80aa9429562"

func TestDecidePurgesNeededFilesOnlyFromNearlyFullVolume(t *testing.T) {
	set := func(numbers string) gtid.Set { return gtid.MustParse(source + ":" + numbers) }
	contents := map[string]gtid.Set{"1": set("1-10"), "2": set("11-20"), "3": set("21-30"), "4": set("31-40")}
	expired := func(f *facts) { f.expiry = time.Hour }
	small := func(f *facts) { f.sizeBytes, f.freeBytes = 400, 201 }
	full := func(f *facts) { f.freeBytes = 10 }
	behind := func(f *facts) { f.peers[1].executed = set("1-15") }
	young := func(f *facts) { f.files[1].age = time.Second }
	lastYoung := func(f *facts) { f.files[0].size, f.files[1].size, f.files[2].age = 1, 1, time.Second }
	legacy := func(f *facts) { f.limitShare = false }
	off := func(f *facts) { f.purgeConfigured = false }
	large := func(f *facts) { f.sizeBytes, f.freeBytes, f.files[0].size = 1000<<30, 50<<30, 1<<30 }
	consumer := func(f *facts) { f.consumers = positions.Book{"cdc": {Kept: set("1-15")}} }
	volume := func(size, free int64) func(*facts) { return func(f *facts) { f.sizeBytes, f.freeBytes = size, free } }
	type changes = []func(*facts)
	for name, c := range map[string]struct {
		changes changes
		want    string
	}{
		"within all limits":           {nil, ""},
		"expired":                     {changes{expired}, "1 2"},
		"the current file is kept":    {changes{func(f *facts) { f.expiry = time.Second }}, "1 2 3"},
		"expired, partly archived":    {changes{expired, func(f *facts) { f.archived = set("1-19") }}, "1"},
		"expired, gap in the archive": {changes{expired, func(f *facts) { f.archived = set("2-40") }}, ""},
		"expired, no archive":         {changes{expired, func(f *facts) { f.hold = hold{} }}, "1 2"},
		"expired, a replica behind":   {changes{expired, behind}, "1"},
		"expired, a replica unknown":  {changes{expired, func(f *facts) { f.peers[0].executed = gtid.Set{} }}, ""},
		"expired, unreadable":         {changes{expired, func(f *facts) { f.files[1].name = "damaged" }}, "1"},
		"over the share":              {changes{small}, "1 2"},
		"over it, a replica behind":   {changes{small, behind}, "1"},
		"over it, just closed":        {changes{small, young}, "1"},
		"just closed, little room":    {changes{small, young, func(f *facts) { f.freeBytes = 100 }}, "1 2"},
		"over it, defaults of 0.2.0":  {changes{small, legacy}, ""},
		"full, defaults of 0.2.0":     {changes{full, legacy}, "1 2"},
		"full, a replica behind":      {changes{full, behind}, "1 2(db-2)"},
		"full, nothing archived":      {changes{full, func(f *facts) { f.archived = gtid.Set{} }}, "1(the archive) 2(the archive)"},
		"nearly full, just closed":    {changes{behind, lastYoung, func(f *facts) { f.freeBytes = 60 }}, "1 2(db-2)"},
		"no room, just closed":        {changes{behind, lastYoung, full}, "1 2(db-2) 3(db-2)"},
		"full of data":                {changes{full, behind, func(f *facts) { f.sizeBytes = 100_000 }}, ""},
		"full, purging off":           {changes{full, expired, off}, ""},
		"large volume at 95%":         {changes{large, behind}, ""},
		"large volume, expired":       {changes{large, behind, expired}, "1 2(db-2)"},
		"volume not measured":         {changes{func(f *facts) { f.sizeBytes, f.freeBytes = 0, 0 }}, ""},
		"expired, a consumer behind":  {changes{expired, consumer}, "1"},
		"a consumer, 15% free":        {changes{expired, consumer, volume(1000, 150)}, "1"},
		"a consumer, over the share":  {changes{consumer, small}, "1"},
		"a consumer, over its bound":  {changes{consumer, volume(200, 50)}, "1 2"},
		"a consumer, little room":     {changes{consumer, volume(400, 45)}, "1 2"},
		"a consumer, full":            {changes{consumer, full}, "1 2"},
		"no files":                    {changes{full, func(f *facts) { f.files = nil }}, ""},
	} {
		f := facts{
			enabled: true, archived: set("1-40"), peers: []peer{{"db-1", set("1-40")}, {"db-2", set("1-40")}},
			purgeConfigured: true, limitShare: true, sizeBytes: 1000, freeBytes: 600,
			files: []file{{"1", 50, 3 * time.Hour}, {"2", 50, 2 * time.Hour}, {"3", 50, time.Hour}, {"4", 50, time.Minute}},
			transactions: func(one file) (gtid.Set, bool) {
				found, ok := contents[one.name]
				return found, ok
			},
		}
		for _, change := range c.changes {
			change(&f)
		}
		var got []string
		for _, one := range decide(f) {
			got = append(got, strings.TrimSuffix(one.name+"("+one.neededBy+")", "()"))
		}
		if text := strings.Join(got, " "); text != c.want {
			t.Errorf("%s: purged %q, want %q", name, text, c.want)
		}
	}
}

func TestConsumerIsOverdueBeforeItsFileIsPurged(t *testing.T) {
	for size, want := range map[int64]int{50: 0, 80: 1} {
		f := facts{
			purgeConfigured: true, limitShare: true, sizeBytes: 1000, freeBytes: 240, consumers: positions.Book{"cdc": {}},
			files:        []file{{"1", size, time.Hour}, {"2", size, 0}},
			transactions: func(file) (gtid.Set, bool) { return gtid.MustParse(source + ":1"), true },
		}
		if len(overdue(f)) != want || len(decide(f)) > 0 {
			t.Errorf("files of %d: %q are overdue, and %v are purged", size, overdue(f), decide(f))
		}
	}
}
