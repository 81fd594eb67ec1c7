// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// margin is by how many writes the slow ones must outnumber the others until a volume is called slow, and the other way round: ten seconds
// at least. Every disk is slow for a moment now and then, and each change of mind is a write to the cluster's status.
const margin = 5

// latency is what the last writes say of a volume.
type latency struct {
	lead int // of slow writes over others, from 0 to margin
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
