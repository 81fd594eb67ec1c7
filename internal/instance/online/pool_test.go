// SPDX-License-Identifier: Apache-2.0

package online

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

func TestPoolTarget(t *testing.T) {
	single := pool{size: 512 * miB, unit: 128 * miB, instances: 1}
	several := pool{size: 8 * giB, unit: 512 * miB, instances: 4}
	const (
		applied = wire.SettingsState_SETTINGS_STATE_APPLIED
		refused = wire.SettingsState_SETTINGS_STATE_REFUSED
		restart = wire.SettingsState_SETTINGS_STATE_NEEDS_RESTART
	)
	for name, c := range map[string]struct {
		pool  pool
		want  poolWant
		size  int64
		state wire.SettingsState
	}{
		"a default is rounded down":     {several, poolWant{value: "2688M", derived: true}, 2560 * miB, applied},
		"a user's value is rounded up":  {single, poolWant{value: "200M"}, 256 * miB, applied},
		"below one chunk":               {single, poolWant{value: "64M", derived: true}, 0, restart},
		"several instances below 1 GiB": {several, poolWant{value: "512M"}, 0, restart},
		"rounded up beyond the limit":   {single, poolWant{value: "1000M", limit: giB}, 0, refused},
		"not a size":                    {single, poolWant{value: "50%"}, 0, refused},
	} {
		size, err := c.pool.target(c.want)
		if state := replyFor(err).GetState(); size != c.size || state != c.state {
			t.Errorf("%s: target = %d, %s, want %d, %s", name, size, state, c.size, c.state)
		}
	}
}

func TestPoolIsResizedInSteps(t *testing.T) {
	p := pool{size: 8 * giB, unit: 512 * miB, instances: 4}
	for target, want := range map[int64]int64{64 * giB: 9 * giB, 2 * giB: 7 * giB, 8*giB + 512*miB: 8*giB + 512*miB} {
		if got := p.next(target); got != want {
			t.Errorf("next(%d) = %d, want %d", target, got, want)
		}
	}
}

func TestPoolIsReducedOnlyIfItsSettingIsValid(t *testing.T) {
	p := pool{size: 256 * miB, unit: 32 * miB, instances: 1}
	room := func(normal int64) int64 { return min(normal, 100*miB) }
	for value, want := range map[string]int64{"64M": 64 * miB, "256M": 96 * miB, "2G": 0, "large": 0} {
		if got, _ := p.target(p.within(poolWant{value: value, limit: giB}, room)); got != want {
			t.Errorf("%s becomes %d MiB, want %d", value, got/miB, want/miB)
		}
	}
}
