// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// margin is by how many the slow writes must outnumber the others before a volume counts as slow, and vice versa. That
// takes at least ten seconds. Every disk is slow occasionally, and each change is a write to the cluster's status.
const margin = 5

// latency classifies a volume by its recent writes.
type latency struct {
	lead int // slow writes minus other writes, from 0 to margin
	slow bool
}

// after counts one more write.
func (p latency) after(took time.Duration) latency {
	if took > naming.SlowDiskWrite {
		p.lead = min(margin, p.lead+1)
	} else {
		p.lead = max(0, p.lead-1)
	}
	p.slow = p.lead == margin || p.slow && p.lead > 0
	return p
}
