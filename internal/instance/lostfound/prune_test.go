// SPDX-License-Identifier: Apache-2.0

package lostfound

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
)

// Each failover may leave a copy of the transaction that was in flight.
func TestExpiredLimitsAgeAndSize(t *testing.T) {
	now := time.Unix(1e9, 0)
	days := func(epoch, size int64, ago int) savedTail {
		return savedTail{epoch: epoch, size: size, at: now.AddDate(0, 0, -ago)}
	}
	for name, c := range map[string]struct {
		all  []savedTail
		want []int64
	}{
		"all recent and small":                            {[]savedTail{days(1, 10, 20), days(2, 10, 10)}, nil},
		"older than the retention":                        {[]savedTail{days(1, 10, 40), days(2, 10, 35), days(3, 10, 1)}, []int64{2, 1}},
		"the newest is kept at any age":                   {[]savedTail{days(1, 10, 400), days(2, 10, 300)}, []int64{1}},
		"the oldest is over the size limit":               {[]savedTail{days(1, 40, 3), days(2, 40, 2), days(3, 40, 1)}, []int64{1}},
		"only the newest is kept if it exceeds the limit": {[]savedTail{days(1, 1, 2), days(2, 1000, 1)}, []int64{1}},
	} {
		t.Run(name, func(t *testing.T) {
			var got []int64
			for _, one := range expired(c.all, now, 100) {
				got = append(got, one.epoch)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("expired() = %v, want %v", got, c.want)
			}
		})
	}
}

// The files saved before a re-clone may hold the only copy of acknowledged writes.
func TestPruneDeletesOnlyRewindTails(t *testing.T) {
	dir := layout.Paths{Data: t.TempDir()}.LostAndFound()
	if err := os.MkdirAll(dir, dirMode); err != nil {
		t.Fatal(err)
	}
	longAgo := time.Now().Add(-2 * retention)
	for _, name := range []string{"3.binlog", "4.binlog", "3-i-binlog.000001", "3-i-relay.000002", "3.binlog.mine", "notes.binlog"} {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte("x"), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(path, longAgo, longAgo); err != nil {
			t.Fatal(err)
		}
	}
	prune(dir, volumeShare, logr.Discard())
	left, err := filepath.Glob(filepath.Join(dir, "*"))
	if err != nil {
		t.Fatal(err)
	}
	if len(left) != 5 || layout.Exists(filepath.Join(dir, "3.binlog")) {
		t.Errorf("remaining files are %q, want all but 3.binlog", left)
	}
}
