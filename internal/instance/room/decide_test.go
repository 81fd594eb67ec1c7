// SPDX-License-Identifier: Apache-2.0

package room

import (
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// application returns tables of 22 columns with a foreign key.
func application(tables int64) schema {
	return schema{tables: tables, columns: 22 * tables, text: 450 * tables, indexes: 2 * tables, keyParts: 2 * tables, linked: tables}
}

func TestCloneEstimateCoversTheMeasuredPeaks(t *testing.T) {
	for name, c := range map[string]struct {
		schema
		measured int64
	}{
		"application": {application(20000), 1050},
		"one column":  {schema{tables: 2000, columns: 2000, indexes: 2000, keyParts: 2000}, 25},
		"wide":        {schema{tables: 300, columns: 60300, indexes: 300, keyParts: 300}, 110},
		"defaults":    {schema{tables: 300, columns: 4800, text: 4500 * 4000, indexes: 300, keyParts: 300}, 32},
		"indexes":     {schema{tables: 300, columns: 6300, indexes: 12300, keyParts: 36300}, 39},
		"labels":      {schema{tables: 300, columns: 3300, labels: 300000, text: 3000000, indexes: 300, keyParts: 300}, 45},
		"partitions":  {schema{tables: 30, columns: 180, indexes: 180, keyParts: 180, partitions: 3000, partitionIndexes: 18000}, 24},
		"full text":   {schema{tables: 200, columns: 400, indexes: 400, keyParts: 400, fullText: 200}, 32},
	} {
		if got := c.need(Clone, 0) / miB; got < c.measured || got > c.measured*3/2 {
			t.Errorf("%s: %d MiB are estimated, and %d were measured", name, got, c.measured)
		}
	}
}

func TestDumpEstimateOmitsLoadedAndEvictedTables(t *testing.T) {
	all := application(20000).need(Dump, 0)
	if all < 420*miB || all > 460*miB {
		t.Errorf("%d MiB are estimated, and 430 were measured", all/miB)
	}
	if got := application(20000).need(Dump, all+miB); got != 0 {
		t.Errorf("loaded tables need %d bytes", got)
	}
	unlinked := application(200000)
	unlinked.linked = 0
	if got := unlinked.need(Dump, 0); got > all {
		t.Errorf("tables that InnoDB evicts need %d MiB", got/miB)
	}
	if got := (schema{}).need(Dump, 0); got != 0 {
		t.Errorf("no tables need %d bytes", got)
	}
}

// at1Gi returns a server with 400 MiB besides its pool.
func at1Gi(pool, filled int64) memory {
	return memory{used: 400*miB + mycnf.Resident(filled*miB), limit: giB, pool: pool * miB, filled: filled * miB, unit: 32 * miB, instances: 1}
}

func TestPlanTakesOnlyWhatIsMissingFromThePool(t *testing.T) {
	large := memory{used: 7 * giB, limit: 8 * giB, pool: 6 * giB, filled: 6 * giB, unit: 768 * miB, instances: 6}
	for name, c := range map[string]struct {
		memory
		need, pool int64 // the pool is 0 for a refusal
	}{
		"fits":                             {at1Gi(192, 192), 300, 192},
		"fits beside a smaller pool":       {at1Gi(192, 192), 400, 128},
		"the pool will fill":               {at1Gi(192, 10), 400, 128},
		"fits beside the least pool":       {at1Gi(192, 192), 490, 64},
		"cannot fit":                       {at1Gi(192, 192), 500, 0},
		"free pages may be resident":       {at1Gi(192, 10), 500, 64},
		"free pages were not resident":     {at1Gi(64, 10), 500, 0},
		"a tiny pool does not grow":        {at1Gi(32, 32), 500, 32},
		"several instances keep 1 GiB":     {large, 5500, 1536},
		"several instances cannot give it": {large, 6000, 0},
	} {
		if pool, possible := c.plan(c.need * miB); possible != (c.pool > 0) || possible && pool != c.pool*miB {
			t.Errorf("%s: got %d MiB, %t; want %d", name, pool/miB, possible, c.pool)
		}
	}
}

func TestShortageNamesTheMemoryAndLastsUnlessSessionsCauseIt(t *testing.T) {
	m := at1Gi(192, 192)
	m.sessions = 100 * miB
	got := m.shortage(Request{Work: Clone}, 20000, 1100*miB)
	for _, want := range []string{"a clone of 20000 tables needs about 1100 MiB", "limit of 1024 MiB leaves 492 MiB", "to 2048Mi"} {
		if !strings.Contains(got.Error(), want) || !got.Lasting {
			t.Errorf("got %+v, want a lasting one with %q", got, want)
		}
	}
	if got := m.shortage(Request{Work: Clone}, 10000, 550*miB); got.Lasting {
		t.Errorf("work that fits without the sessions gets %+v", got)
	}
}

func TestPoolYieldsToTheDictionaryAndNotToClients(t *testing.T) {
	const normal = 192 * miB
	var c crowding
	now := time.Now()
	for i, step := range []struct {
		besides, dictionary, pool int64
		after                     time.Duration
	}{
		{besides: 800, dictionary: 10, pool: 192},
		{besides: 500, dictionary: 100, pool: 192},
		{besides: 690, dictionary: 300, pool: 128},
		{besides: 800, dictionary: 400, pool: 64},
		{besides: 500, dictionary: 400, pool: 64, after: regrowAfter / 2},
		{besides: 500, dictionary: 400, pool: 192, after: regrowAfter / 2},
		{besides: 800, dictionary: 40, pool: 152},
		{besides: 800, dictionary: 0, pool: 192},
	} {
		m := at1Gi(192, 192)
		m.used, m.dictionary, now = step.besides*miB+mycnf.Resident(m.filled), step.dictionary*miB, now.Add(step.after)
		if c = c.after(m, now); c.pool(normal) != step.pool*miB {
			t.Errorf("step %d: the pool has %d MiB, want %d", i, c.pool(normal)/miB, step.pool)
		}
	}
}

func TestApplierGetsTheWorkersThatLeaveTheMargin(t *testing.T) {
	for used, want := range map[int64]int64{830: 14, 920: 4, 1000: 1} {
		if got := workersBeside(used*miB, giB); got != want {
			t.Errorf("at %d MiB: %d workers, want %d", used, got, want)
		}
	}
}

func TestWorkIsAbortedOnlyIfItMayCauseALastingShortage(t *testing.T) {
	for name, c := range map[string]struct {
		start   int64
		seconds []int64
		abort   bool
	}{
		"below the margin":    {500, []int64{950, 950, 950, 950}, false},
		"peaks of clients":    {500, []int64{980, 980, 900, 980, 980}, false},
		"lasting":             {500, []int64{970, 975, 980}, true},
		"nearly at the limit": {500, []int64{1010}, true},
		"it was as full":      {975, []int64{980, 980, 980, 980}, false},
	} {
		now, abort := time.Now(), false
		run := course{start: c.start * miB, calm: now}
		for _, used := range c.seconds {
			now = now.Add(time.Second)
			abort = abort || run.observe(used*miB, giB, now)
		}
		if abort != c.abort {
			t.Errorf("%s: abort is %t", name, abort)
		}
	}
}

func TestCloneIsPastItsPeakOnceItHasReleasedTheDefinitions(t *testing.T) {
	run := course{start: 500 * miB}
	for _, step := range []struct {
		used int64
		past bool
	}{{510, false}, {500, false}, {800, false}, {790, false}, {520, true}} {
		if run.observe(step.used*miB, giB, time.Now()); run.isPastPeak(step.used*miB, 330*miB) != step.past {
			t.Errorf("at %d MiB, want %t", step.used, step.past)
		}
	}
}

func TestRecipientMustHoldTheDefinitionsToo(t *testing.T) {
	for _, c := range []struct {
		Request
		need int64
		want string
	}{
		{Request{Work: Clone, RecipientLimit: giB}, 340, ""},
		{Request{Work: Clone, RecipientLimit: 512 * miB}, 100, ""},
		{Request{Work: Clone}, 1100, ""},
		{Request{Work: Dump, RecipientLimit: giB}, 1100, ""},
		{Request{Work: Clone, RecipientLimit: giB}, 1100, "limit of the cluster to 1792Mi"},
		{Request{Work: Clone, RecipientLimit: giB, Backup: true}, 1100, "spec.backup.resources to 1792Mi"},
	} {
		if err := c.checkRecipient(1, c.need*miB); (err == nil) != (c.want == "") || err != nil && !strings.HasSuffix(err.Error(), c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}
