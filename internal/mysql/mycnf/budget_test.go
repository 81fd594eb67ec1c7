// SPDX-License-Identifier: Apache-2.0

package mycnf

import "testing"

func TestBudgetFitsTheLimitAndTheServersRounding(t *testing.T) {
	var last Budget
	for limit := 640 * miB; limit < 300*giB; limit += 61 * miB {
		b := DivideMemory(limit, nil)
		unit := b.chunk * b.instances
		switch needed, _ := NeededMemory(limit, nil); {
		case b.work() < b.applier():
			t.Fatalf("the applier does not fit into %+v", b)
		case b.Pool%unit != 0, b.reducedPool()%unit != 0:
			t.Fatalf("the server would round up the pool of %+v", b)
		case b.Pool+2*unit < last.Pool, b.RowChange < last.RowChange:
			t.Fatalf("%+v is smaller than with less memory: %+v", b, last)
		case limit >= giB && needed != limit:
			t.Fatalf("the defaults cause a warning: %+v", b)
		}
		last = b
	}
}

// docs/sizing.md has these sizes.
func TestBudgetOfCommonLimits(t *testing.T) {
	for limit, want := range map[int64][3]int64{
		512: {32, 8, 1}, 1024: {192, 33, 5}, 2048: {672, 66, 10}, 4096: {1792, 132, 18}, 8192: {5120, 132, 26}, 16384: {11264, 256, 42},
	} {
		b := DivideMemory(limit*miB, nil)
		text := DocumentMemory(limit*miB, nil)
		if got := [3]int64{b.Pool / miB, b.RowChange / miB, text / miB}; got != want {
			t.Errorf("at %dMi, the pool, a row change and JSON text have %v MiB, want %v", limit, got, want)
		}
	}
}

func TestBudgetYieldsToSettings(t *testing.T) {
	if b := DivideMemory(4*giB, map[string]string{keyPool: "3G"}); b.Pool != 3*giB || b.Workers != leastWorkers {
		t.Errorf("with a large pool: %+v", b)
	}
	if b := DivideMemory(4*giB, map[string]string{keyWorkers: "64"}); b.Workers != 64 || b.work() < b.applier() {
		t.Errorf("with many workers: %+v", b)
	}
	for _, config := range []map[string]string{{keyPool: "3G"}, {"max_allowed_packet": "1G"}, {keyWorkers: "9999999999"}, {"max_connections": "5000"}} {
		needed, causes := NeededMemory(giB, config)
		if again, _ := NeededMemory(needed, config); needed <= 4*giB || again != needed || len(causes) != 1 || config[causes[0]] == "" {
			t.Errorf("%v needs %d MiB because of %v", config, needed/miB, causes)
		}
	}
}

func TestBudgetCountsWorkersOfRunningServer(t *testing.T) {
	in := Input{MemoryLimit: giB, Running: map[string]string{keyWorkers: "20"}}
	if b := in.budget(); in.NeedsRestart() || b.Pool >= DivideMemory(giB, nil).Pool {
		t.Errorf("a smaller pool does not pay for the workers: %+v", b)
	}
	if in.MemoryLimit = 512 * miB; !in.NeedsRestart() {
		t.Error("20 workers are kept at 512Mi")
	}
}

func TestRenderLimitsRowsOnlyUnderAnEnforcedLimit(t *testing.T) {
	own := Settings{Config: map[string]string{"global_connection_memory_limit": "100M", keyPool: "512M"}}
	for _, c := range []struct {
		in        Input
		row, pool string
	}{
		{Input{}, "33M", "192M"},
		{Input{Unenforced: true}, "", "192M"},
		{Input{Headroom: giB}, "66M", "192M"},
		{Input{Settings: own}, "", "512M"},
		{Input{Settings: own, Shortage: true}, "", "64M"},
	} {
		c.in.Version, c.in.MemoryLimit = v97(), giB
		text, err := Render(c.in)
		if got := RenderedOptions(text); err != nil || got["connection_memory_limit"] != c.row || got[keyPool] != c.pool {
			t.Errorf("Render(%+v) = %v\n%s", c.in, err, text)
		}
	}
}
