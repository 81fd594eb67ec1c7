// SPDX-License-Identifier: Apache-2.0

package layout

import (
	"net/netip"
)

// Strict reports whether the cluster has the strict profile, and with it only IPv6 addresses.
func (c Cluster) Strict() bool { return c.Slot == StrictSlot }

// Domain is the cluster's DNS domain.
func (c Cluster) Domain() string {
	if c.Strict() {
		return "strict.test"
	}
	return "cluster.local"
}

// Anywhere is the destination of the default route.
func (c Cluster) Anywhere() netip.Prefix { return netip.PrefixFrom(c.address(0), 0).Masked() }

// strictAddress returns an address in fd6b:6565:6c73::/48. The blocks are the machines, the pods and the Services.
func strictAddress(block, node, last byte) netip.Addr {
	return netip.AddrFrom16([16]byte{0xfd, 0x6b, 0x65, 0x65, 0x6c, 0x73, block, node, 15: last})
}
