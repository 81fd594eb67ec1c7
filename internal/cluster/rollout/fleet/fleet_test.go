// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestDecideAdmitsUpToTheLimit(t *testing.T) {
	now := time.Unix(1e9, 0)
	none, granted, expired, stopped := Admission{}, Admission{Until: now.Add(Lifetime)}, Admission{Until: now}, Admission{StoppedBy: "a"}
	type changes = map[string]Admission
	for name, test := range map[string]struct {
		clusters []Cluster
		want     changes
	}{
		"by name":                       {[]Cluster{{"b", Queued, none}, {"a", Queued, none}}, changes{"a": granted}},
		"a blocked cluster is passed":   {[]Cluster{{"a", Blocked, none}, {"b", Queued, none}}, changes{"b": granted}},
		"a short wait keeps the place":  {[]Cluster{{"a", Blocked, granted}, {"b", Queued, none}}, changes{}},
		"a long wait loses it":          {[]Cluster{{"a", Blocked, expired}, {"b", Queued, none}}, changes{"b": granted}},
		"an unused admission goes last": {[]Cluster{{"a", Queued, expired}, {"b", Queued, none}}, changes{"b": granted}},
		"a restart keeps its place":     {[]Cluster{{"a", Queued, none}, {"b", Updating, expired}}, changes{"b": granted}},
		"a fresh one is not extended":   {[]Cluster{{"a", Updating, granted}}, changes{}},
		"a rollback stops all":          {[]Cluster{{"a", Failed, none}, {"b", Updating, granted}, {"c", Queued, stopped}}, changes{"b": stopped}},
		"they continue without it":      {[]Cluster{{"b", Queued, stopped}, {"c", Queued, stopped}}, changes{"b": granted, "c": none}},
	} {
		if diff := cmp.Diff(test.want, Decide(now, 1, test.clusters)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
