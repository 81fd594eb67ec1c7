// SPDX-License-Identifier: Apache-2.0

package wire

// AcceptsWrites reports whether the instance is a primary that accepts writes, and has not been told to hand over.
func (x *Snapshot) AcceptsWrites() bool {
	return x.GetServer().GetOpen() && !x.GetServer().GetReadOnly() && !x.GetMarker().GetDrain()
}
