// SPDX-License-Identifier: Apache-2.0

package scheduler

import (
	"reflect"
	"testing"
)

func TestDecideRestoresOnlyRecordedVersions(t *testing.T) {
	const own, now = "shop/db", 100
	id := eventID{"app", "purge"}
	is := func(status string, altered int64) []event {
		return []event{{eventID: id, status: status, lastAltered: altered}}
	}
	replicated, old := is("REPLICA_SIDE_DISABLED", 50), is("SLAVESIDE_DISABLED", 50)
	enabled, disabled := []record{{id, true, 50, own}}, []record{{id, false, 50, own}}
	foreign := []record{{id, true, 50, "shop/other"}}
	for name, c := range map[string]struct {
		events  []event
		records []record
		want    plan
	}{
		"new":                      {is(statusEnabled, 50), nil, plan{store: enabled}},
		"changed in this second":   {is(statusEnabled, now), nil, plan{}},
		"unchanged":                {is(statusEnabled, 50), enabled, plan{}},
		"dropped":                  {nil, enabled, plan{remove: []eventID{id}}},
		"schedule ended":           {is(statusDisabled, 50), enabled, plan{store: disabled}},
		"ended on another primary": {is(statusEnabled, 50), disabled, plan{disable: is(statusEnabled, 50)}},
		"promoted, was enabled":    {replicated, enabled, plan{enable: replicated}},
		"promoted on MySQL 8.0":    {old, enabled, plan{enable: old}},
		"promoted, was disabled":   {replicated, disabled, plan{disable: replicated}},
		"changed after the record": {is("REPLICA_SIDE_DISABLED", 51), enabled, plan{unrecorded: []eventID{id}}},
		"never recorded":           {replicated, nil, plan{unrecorded: []eventID{id}}},
		"copy of a replica":        {replicated, foreign, plan{disable: replicated}},
		"copy of a primary":        {is(statusEnabled, 50), foreign, plan{disable: is(statusEnabled, 50)}},
		"copy of a site":           {replicated, []record{{id, true, 50, "shop/other orders"}}, plan{disable: replicated}},
		"no longer a site":         {is(statusEnabled, 50), []record{{id, true, 50, own + " orders"}}, plan{store: enabled}},
		"enabled in the copy":      {is(statusEnabled, 60), foreign, plan{store: []record{{id, true, 60, own}}}},
	} {
		if got := decide(c.events, c.records, own, now); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
