// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestLatencyNeedsSeveralWritesToChange(t *testing.T) {
	took := map[rune]time.Duration{'.': naming.SlowDiskWrite, 'S': naming.SlowDiskWrite + 1}
	for writes, want := range map[string]bool{
		"SSSS":            false,
		"S.S.S.S.S.S.S":   false,
		"..........SSSSS": true,
		"SSS.SSS":         true,
		"SSSSS....":       true,
		"SSSSSSSSSS.....": false,
	} {
		var p latency
		for _, write := range writes {
			p = p.after(took[write])
		}
		if p.slow != want {
			t.Errorf("after %s: slow = %v, want %v", writes, p.slow, want)
		}
	}
}
