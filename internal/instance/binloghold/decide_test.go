// SPDX-License-Identifier: Apache-2.0

package binloghold

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
)

const source = "3e11fa47-71ca-11e1-9e33-c80aa9429562"

func TestDecidePurgesOnlyExpiredAndArchivedFiles(t *testing.T) {
	set := func(numbers string) gtid.Set { return gtid.MustParse(source + ":" + numbers) }
	for name, c := range map[string]struct {
		change func(*facts)
		want   decision
	}{
		"expired and archived":      {func(*facts) {}, decision{purgeTo: "3"}},
		"partly archived":           {func(f *facts) { f.archived = set("1-19") }, decision{purgeTo: "2"}},
		"gap in the oldest file":    {func(f *facts) { f.archived = set("2-40") }, decision{}},
		"nothing archived":          {func(f *facts) { f.archived = gtid.Set{} }, decision{}},
		"unreadable file":           {func(f *facts) { f.files[1].transactions = nil }, decision{purgeTo: "2"}},
		"the current file is kept":  {func(f *facts) { f.expiry = time.Second }, decision{purgeTo: "4"}},
		"no files":                  {func(f *facts) { f.files = nil }, decision{}},
		"no expiry":                 {func(f *facts) { f.expiry = 0 }, decision{}},
		"volume not measured":       {func(f *facts) { f.archived, f.usedBytes, f.sizeBytes = gtid.Set{}, 0, 0 }, decision{}},
		"volume about to fill":      {func(f *facts) { f.archived, f.usedBytes = gtid.Set{}, 90 }, decision{true, "3"}},
		"released":                  {func(f *facts) { f.enabled = false }, decision{autoPurge: true}},
		"purging off, and released": {func(f *facts) { f.purgeConfigured, f.enabled = false, false }, decision{}},
		"purging off, and full":     {func(f *facts) { f.purgeConfigured, f.usedBytes = false, 100 }, decision{}},
	} {
		f := facts{
			hold: hold{enabled: true, archived: set("1-40")}, purgeConfigured: true, expiry: time.Hour,
			usedBytes: 89, sizeBytes: 100,
			files: []file{
				{"1", 3 * time.Hour, new(set("1-10"))},
				{"2", 2 * time.Hour, new(set("11-20"))},
				{"3", time.Hour, new(set("21-30"))},
				{"4", time.Minute, new(set("31-40"))},
			},
		}
		c.change(&f)
		if got := decide(f); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
