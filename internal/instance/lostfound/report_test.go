// SPDX-License-Identifier: Apache-2.0

package lostfound

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
)

func TestReportNamesOnlyWhatARecloneDiscarded(t *testing.T) {
	p, hub := layout.Paths{Data: t.TempDir()}, server.NewHub(nil)
	if Report(p, hub); OnlyCopy(hub, marker.Lost{}) != "" || OnlyCopy(hub, marker.Lost{Name: "7-i"}) == "" {
		t.Error("without the directory, only transactions that are not saved yet must count")
	}
	if err := os.MkdirAll(p.LostAndFound(), dirMode); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ added, want string }{
		{"7.binlog", ""},
		{"7-\xff", ""},
		{"7-i-binlog.000001", "/lost+found/7-i-binlog.000001"},
		{"8-j-relay.000002", "/lost+found/7-i-binlog.000001 and 1 more"},
	} {
		if err := os.WriteFile(filepath.Join(p.LostAndFound(), c.added), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		Report(p, hub)
		if got := OnlyCopy(hub, marker.Lost{}); !strings.HasSuffix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("with %q, OnlyCopy() = %q, want %q", c.added, got, c.want)
		}
	}
}
