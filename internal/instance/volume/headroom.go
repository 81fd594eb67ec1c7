// SPDX-License-Identifier: Apache-2.0

package volume

// lowPercent is below the free space at which storage.maxSize expands a volume, so that an expansion comes first.
const lowPercent = 15

// Headroom tracks the free space while something keeps consuming it. The zero value is ready to use.
type Headroom struct{ mostFree int64 }

// Observe reports whether space is low, and whether half of that is gone too. Both limits depend on what was free
// before, because a volume that is nearly full could otherwise never be backed up.
func (h *Headroom) Observe(s Space) (low, exhausted bool) {
	h.mostFree = max(h.mostFree, s.Free)
	limit := min(s.Size/100*lowPercent, h.mostFree/2)
	return s.Free < limit, s.Free < limit/2
}
