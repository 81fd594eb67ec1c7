// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

func TestOrderChangesOnlyTheDataThatItNames(t *testing.T) {
	const upgraded, discarded, unchanged, refused = "upgraded", "discarded", "unchanged", "refused"
	discard := func(o *wire.VersionOrder) { o.Discard = true }
	for name, c := range map[string]struct {
		data, server string
		change       func(*wire.VersionOrder)
		want         string
	}{
		"the next series":        {"8.0.32", "8.4.2", nil, upgraded},
		"a repeated order":       {"8.4.2", "8.4.2", nil, unchanged},
		"a skipped series":       {"8.0.32", "9.7.4", nil, refused},
		"an earlier series":      {"8.4.2", "8.0.32", nil, refused},
		"other data":             {"8.0.32", "8.4.2", func(o *wire.VersionOrder) { o.Incarnation = "old" }, refused},
		"another mysqld":         {"8.0.32", "8.4.2", func(o *wire.VersionOrder) { o.Version = "8.4.0" }, refused},
		"another cluster":        {"8.0.32", "8.4.2", func(o *wire.VersionOrder) { o.Order.ClusterUid = "other" }, refused},
		"an earlier epoch":       {"8.4.2", "8.0.32", func(o *wire.VersionOrder) { o.Discard, o.Order.Epoch = true, 1 }, refused},
		"a rollback":             {"8.4.2", "8.0.32", discard, discarded},
		"a rollback of a patch":  {"8.0.33", "8.0.32", discard, discarded},
		"discarding usable data": {"8.4.2", "8.4.0", discard, unchanged},
		"discarding the primary": {"8.4.2", "8.0.32", func(o *wire.VersionOrder) { o.Discard, o.Order.Epoch, o.Order.Primary = true, 3, "db-1" }, refused},
	} {
		before := marker.Record{
			ClusterUID: "uid", Incarnation: "i", Initialized: true, Series: c.data[:3], Version: c.data,
			Order: marker.Order{Epoch: 2, Primary: "db-0"},
		}
		order := &wire.VersionOrder{Order: &wire.Order{ClusterUid: "uid", Epoch: 2, Primary: "db-0"}, Incarnation: "i", Version: c.server}
		if c.change != nil {
			c.change(order)
		}
		server, err := version.ParseMySQL(c.server)
		if err != nil {
			t.Fatal(err)
		}
		after, err := apply(before, order, "db-1", server)
		got := unchanged
		switch {
		case err != nil:
			got = refused
		case !after.Initialized:
			got = discarded
		case after.Series != before.Series && after.Upgrading:
			got = upgraded
		}
		if got != c.want || err == nil && Check(after, server) != nil {
			t.Errorf("%s: %s (%v) and then %v, want %s", name, got, err, Check(after, server), c.want)
		}
	}
}

func TestMarkerOfRelease020AllowsItsWholeSeries(t *testing.T) {
	r := marker.Record{Initialized: true, Series: "8.4"}
	if err := Check(r, version.MySQL{Major: 8, Minor: 4}); err != nil {
		t.Error(err)
	}
	if Check(r, version.MySQL{Major: 9, Minor: 7, Patch: 4}) == nil {
		t.Error("the next series may start without a command")
	}
}
