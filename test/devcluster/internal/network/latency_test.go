// SPDX-License-Identifier: Apache-2.0

package network

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/layout"
)

// The rules follow those of a partition, and no packet is lost while the queue has no reader.
func TestLatencyRulesCoverBothDirections(t *testing.T) {
	t.Parallel()
	want := []string{
		"-t raw -N KEELSON-LATENCY",
		"-t raw -A KEELSON-LATENCY -j NFQUEUE --queue-num 1 --queue-bypass",
		"-t raw -A PREROUTING -i eth0 -j KEELSON-LATENCY",
		"-t mangle -N KEELSON-LATENCY",
		"-t mangle -A KEELSON-LATENCY -j NFQUEUE --queue-num 1 --queue-bypass",
		"-t mangle -A POSTROUTING -o eth0 -j KEELSON-LATENCY",
	}
	if diff := cmp.Diff(want, joined(latencyRules())); diff != "" {
		t.Errorf("latencyRules() mismatch (-want +got):\n%s", diff)
	}
}

func TestRemovingLatencyKeepsPartition(t *testing.T) {
	t.Parallel()
	const saved = `*raw
:PREROUTING ACCEPT [0:0]
:KEELSON-LATENCY - [0:0]
:KEELSON-PARTITION - [0:0]
-A PREROUTING -i eth0 -j KEELSON-PARTITION
-A PREROUTING -i eth0 -j KEELSON-LATENCY
-A KEELSON-LATENCY -j NFQUEUE --queue-num 1 --queue-bypass
-A KEELSON-PARTITION -j DROP
COMMIT
`
	want := []string{
		"-t raw -D PREROUTING -i eth0 -j KEELSON-LATENCY",
		"-t raw -F KEELSON-LATENCY",
		"-t raw -X KEELSON-LATENCY",
	}
	if diff := cmp.Diff(want, joined(removalRules(saved, slowChain))); diff != "" {
		t.Errorf("removalRules() mismatch (-want +got):\n%s", diff)
	}
}

func TestLatencyDue(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	tests := map[string]struct {
		latency Latency
		last    time.Duration // release time of the previous packet
		random  float64
		want    time.Duration
	}{
		"without jitter the delay is constant": {latency: Latency{Delay: 200 * time.Millisecond}, random: 1, want: 200 * time.Millisecond},
		"the earliest":                         {latency: Latency{Delay: 200 * time.Millisecond, Jitter: 50 * time.Millisecond}, random: 0, want: 150 * time.Millisecond},
		"the latest":                           {latency: Latency{Delay: 200 * time.Millisecond, Jitter: 50 * time.Millisecond}, random: 1, want: 250 * time.Millisecond},
		"no packet overtakes the last one": {
			latency: Latency{Delay: 200 * time.Millisecond, Jitter: 50 * time.Millisecond}, last: 240 * time.Millisecond, random: 0, want: 240 * time.Millisecond,
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := tt.latency.due(now, now.Add(tt.last), tt.random).Sub(now); got != tt.want {
				t.Errorf("due() = %s from now, want %s", got, tt.want)
			}
		})
	}
}

func TestLatencyCheck(t *testing.T) {
	t.Parallel()
	for text, ok := range map[string]bool{"200ms 0s": true, "10s 10s": true, "0s 0s": false, "11s 0s": false, "1s 2s": false, "1s -1s": false} {
		delay, jitter, _ := strings.Cut(text, " ")
		err := Latency{Delay: duration(t, delay), Jitter: duration(t, jitter)}.Check()
		if ok != (err == nil) || !ok && !errors.Is(err, layout.ErrArgument) {
			t.Errorf("Check() of %s = %v", text, err)
		}
	}
}

func duration(t *testing.T, text string) time.Duration {
	t.Helper()
	d, err := time.ParseDuration(text)
	if err != nil {
		t.Fatal(err)
	}
	return d
}
