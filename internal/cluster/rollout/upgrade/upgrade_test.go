// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

var (
	v8032 = version.MySQL{Major: 8, Patch: 32}
	v8033 = version.MySQL{Major: 8, Patch: 33}
	v84   = version.MySQL{Major: 8, Minor: 4, Patch: 2}
	v97   = version.MySQL{Major: 9, Minor: 7, Patch: 4}
)

func running(v version.MySQL) Instance { return Instance{Server: v, Data: v, Running: true} }

func TestNextUpgradesAndDiscardsOnlyWhenSafe(t *testing.T) {
	canary := Instance{Server: v84, Data: v8032, Approved: true}
	reverted := Instance{Server: v8032, Data: v84}
	for name, c := range map[string]struct {
		data      version.MySQL
		instances []Instance // the first is the primary
		closed    bool
		alone     bool // the closed primary lacks replicas
		want      Command
	}{
		"the canary":                        {data: v8032, instances: []Instance{running(v8032), canary}, want: Upgrade},
		"an image that nothing approved":    {data: v8032, instances: []Instance{running(v8032), {Server: v84, Data: v8032}}},
		"adopted data of an earlier series": {instances: []Instance{canary}},
		"a canary without a primary":        {data: v8032, instances: []Instance{{}, canary}},
		"a primary that can be replaced":    {data: v8032, instances: []Instance{canary, running(v8032)}},
		"a single instance":                 {data: v8032, instances: []Instance{canary}, want: Upgrade},
		"the former primary":                {data: v84, instances: []Instance{{}, {Server: v84, Data: v8032}}, want: Upgrade},
		"a rollback":                        {data: v8032, instances: []Instance{running(v8032), reverted}, want: Discard},
		"a rollback of a patch":             {data: v8032, instances: []Instance{running(v8032), {Server: v8032, Data: v8033}}, want: Discard},
		"an instance two series behind":     {data: v97, instances: []Instance{running(v97), {Server: v97, Data: v8032}}, want: Discard},
		"a rollback without a primary":      {data: v8032, instances: []Instance{{}, reverted}},
		"a rollback during a failover":      {data: v8032, instances: []Instance{running(v8032), reverted}, closed: true},
		"a primary that cannot open":        {data: v8032, instances: []Instance{running(v8032), reverted}, closed: true, alone: true, want: Discard},
		"a rollback of the primary":         {data: v8032, instances: []Instance{reverted, running(v8032)}},
		"a rollback after the switchover":   {data: v84, instances: []Instance{running(v84), reverted}},
		"a rollback of protected data":      {data: v8032, instances: []Instance{running(v8032), {Server: v8032, Data: v84, Protected: true}}},
		"a rollback during another clone":   {data: v8032, instances: []Instance{running(v8032), reverted, {Server: v8032, Provisioning: true}}},
	} {
		for i := range c.instances {
			c.instances[i].Name = string(rune('a' + i))
		}
		if got, _ := (View{Data: c.data, Primary: "a", Opened: !c.closed, LacksReplicas: c.alone, Instances: c.instances}).Next(); got != c.want {
			t.Errorf("%s: Next() = %d, want %d", name, got, c.want)
		}
	}
}

func TestFloorRisesEarlyOnlyForASingleInstance(t *testing.T) {
	upgrading := Instance{Server: v84, Data: v84}
	if got := (View{Data: v8032, Instances: []Instance{upgrading}}).Floor(); got != v84 {
		t.Errorf("one instance: Floor() = %s", got)
	}
	if got := (View{Data: v8032, Instances: []Instance{running(v8032), upgrading}}).Floor(); got != v8032 {
		t.Errorf("two instances: Floor() = %s", got)
	}
}

func TestBlockersListEachCauseWithItsRemedy(t *testing.T) {
	removed := func(_, key string) bool { return key == "expire_logs_days" }
	f := Facts{
		To: v84, Removed: removed, Config: map[string]string{"expire_logs_days": "3", "max_connections": "50"},
		NativeAccounts: strings.Fields("a b c d e f g"), PreparedXA: true,
	}
	got := strings.Join(Blockers(f), "; ")
	for _, want := range []string{"removed expire_logs_days: delete", "(a, b, c, d, e and 2 more)", "ALTER USER", "XA COMMIT"} {
		if !strings.Contains(got, want) {
			t.Errorf("Blockers() = %q, want %q in it", got, want)
		}
	}
	f.Config, f.PreparedXA = map[string]string{nativePlugin: "on"}, false
	if got := Blockers(f); len(got) > 0 {
		t.Errorf("8.4 with the plugin enabled: Blockers() = %q", got)
	}
	f.To = v97
	if got := Blockers(f); len(got) != 1 || strings.Contains(got[0], "spec.mysql.config") {
		t.Errorf("9.7 lacks the plugin: Blockers() = %q", got)
	}
}

func TestLacksDonorOnlyIfNoInstanceOfTheNewVersionWorks(t *testing.T) {
	broken := func(v version.MySQL) Instance { return Instance{Name: "c-1", Server: v, Data: v, Broken: "error 1524"} }
	const cannot = "c-1 cannot replicate with MySQL 8.4.2: error 1524"
	for name, c := range map[string]struct {
		data          version.MySQL
		first, second Instance
		want          string
	}{
		"a broken canary":                     {v8032, broken(v84), running(v8032), cannot},
		"all upgraded replicas are broken":    {v8032, broken(v84), broken(v84), cannot},
		"one is broken and the other empty":   {v8032, broken(v84), Instance{Server: v84, Provisioning: true}, cannot},
		"one is empty and the other broken":   {v8032, Instance{Server: v84, Provisioning: true}, broken(v84), cannot},
		"another upgraded replica works":      {v8032, broken(v84), running(v84), ""},
		"another replica is unreachable":      {v8032, broken(v84), Instance{}, ""},
		"a broken replica of the old version": {v8032, broken(v8032), running(v84), ""},
		"after the switchover":                {v84, broken(v84), broken(v84), ""},
	} {
		primary := running(c.data)
		primary.Name = "c-0"
		v := View{Data: c.data, Primary: primary.Name, Instances: []Instance{primary, c.first, c.second}}
		if got := v.LacksDonor(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
