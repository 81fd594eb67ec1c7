// SPDX-License-Identifier: Apache-2.0

package network

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netns"
	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/layout"
)

// inside is the name of the machine's end of its veth pair.
const inside = "eth0"

// EnsureBridge creates the bridge and the host's routes to pods and Services.
func EnsureBridge(c layout.Cluster) error {
	attrs := netlink.NewLinkAttrs()
	attrs.Name = c.Bridge()
	if err := netlink.LinkAdd(&netlink.Bridge{LinkAttrs: attrs}); err != nil && !errors.Is(err, unix.EEXIST) {
		return fmt.Errorf("create bridge: %w", err)
	}
	link, err := netlink.LinkByName(c.Bridge())
	if err != nil {
		return fmt.Errorf("find bridge: %w", err)
	}
	if err := disableForwarding(c); err != nil {
		return err
	}
	address := linkAddress(c, c.HostAddress())
	if err := netlink.AddrReplace(link, address); err != nil {
		return fmt.Errorf("set address of bridge: %w", err)
	}
	if err := netlink.LinkSetUp(link); err != nil {
		return fmt.Errorf("set bridge up: %w", err)
	}
	host, err := netlink.NewHandle()
	if err != nil {
		return fmt.Errorf("open netlink: %w", err)
	}
	defer host.Close()
	if err := replaceRoute(host, link, c.Services(), c.PlaneAddress()); err != nil {
		return err
	}
	return routePods(host, link, c, "")
}

// Attach connects the machine whose init process is pid to the bridge, and configures its addresses and routes.
func Attach(c layout.Cluster, machine string, pid int) error {
	bridge, err := netlink.LinkByName(c.Bridge())
	if err != nil {
		return fmt.Errorf("find bridge: %w", err)
	}
	if err := removeLink(c.Link(machine)); err != nil {
		return err
	}
	attrs := netlink.NewLinkAttrs()
	attrs.Name = c.Link(machine)
	attrs.MasterIndex = bridge.Attrs().Index
	veth := &netlink.Veth{LinkAttrs: attrs, PeerName: inside, PeerNamespace: netlink.NsPid(pid)}
	if err := netlink.LinkAdd(veth); err != nil {
		return fmt.Errorf("create link of %s: %w", machine, err)
	}
	if err := netlink.LinkSetUp(veth); err != nil {
		return fmt.Errorf("set link of %s up: %w", machine, err)
	}
	return within(pid, func(ns *netlink.Handle) error { return configure(ns, c, machine) })
}

func configure(ns *netlink.Handle, c layout.Cluster, machine string) error {
	for _, name := range []string{"lo", inside} {
		link, err := ns.LinkByName(name)
		if err != nil {
			return fmt.Errorf("find %s of %s: %w", name, machine, err)
		}
		if name == inside {
			address := linkAddress(c, c.Address(machine))
			if err := ns.AddrReplace(link, address); err != nil {
				return fmt.Errorf("set address of %s: %w", machine, err)
			}
		}
		if err := ns.LinkSetUp(link); err != nil {
			return fmt.Errorf("set %s of %s up: %w", name, machine, err)
		}
	}
	link, err := ns.LinkByName(inside)
	if err != nil {
		return fmt.Errorf("find link of %s: %w", machine, err)
	}
	if err := replaceRoute(ns, link, c.Anywhere(), c.HostAddress()); err != nil {
		return err
	}
	return routePods(ns, link, c, machine)
}

// routePods adds routes to the pods of every possible node except the machine itself.
func routePods(h *netlink.Handle, link netlink.Link, c layout.Cluster, self string) error {
	for n := 1; n <= layout.MaxNodes; n++ {
		if layout.NodeName(n) == self {
			continue
		}
		if err := replaceRoute(h, link, c.NodePods(n), c.NodeAddress(n)); err != nil {
			return err
		}
	}
	return nil
}

func replaceRoute(h *netlink.Handle, link netlink.Link, to netip.Prefix, via netip.Addr) error {
	route := &netlink.Route{LinkIndex: link.Attrs().Index, Dst: ipnet(to.Addr(), to.Bits()), Gw: via.AsSlice()}
	if err := h.RouteReplace(route); err != nil {
		return fmt.Errorf("set route to %s: %w", to, err)
	}
	return nil
}

// Unplug sets the host's end of a machine's link down. Attach creates a new link when the machine restarts.
func Unplug(c layout.Cluster, machine string) error {
	link, err := netlink.LinkByName(c.Link(machine))
	if err != nil {
		return fmt.Errorf("find link of %s: %w", machine, err)
	}
	if err := netlink.LinkSetDown(link); err != nil {
		return fmt.Errorf("unplug %s: %w", machine, err)
	}
	return nil
}

// Remove deletes the bridge, the host's routes and any remaining links.
func Remove(c layout.Cluster) error {
	links, err := netlink.LinkList()
	if err != nil {
		return fmt.Errorf("list links: %w", err)
	}
	for _, link := range links {
		name := link.Attrs().Name
		if name == c.Link(layout.Plane) || strings.HasPrefix(name, c.Bridge()+"n") {
			if err := removeLink(name); err != nil {
				return err
			}
		}
	}
	return removeLink(c.Bridge())
}

// Taken reports whether the host has an unrelated address or route in one of the cluster's ranges.
func Taken(c layout.Cluster) (bool, error) {
	routes, err := netlink.RouteList(nil, unix.AF_INET)
	if err != nil {
		return false, fmt.Errorf("list routes: %w", err)
	}
	own := -1
	if link, err := netlink.LinkByName(c.Bridge()); err == nil {
		own = link.Attrs().Index
	}
	for _, route := range routes {
		if route.Dst == nil || route.LinkIndex == own {
			continue
		}
		address, _ := netip.AddrFromSlice(route.Dst.IP.To4())
		bits, _ := route.Dst.Mask.Size()
		to := netip.PrefixFrom(address, bits)
		if bits > 0 && (to.Overlaps(c.Network()) || to.Overlaps(c.Pods()) || to.Overlaps(c.Services())) {
			return true, nil
		}
	}
	return false, nil
}

func removeLink(name string) error {
	link, err := netlink.LinkByName(name)
	if _, missing := errors.AsType[netlink.LinkNotFoundError](err); missing {
		return nil
	}
	if err != nil {
		return fmt.Errorf("find link %s: %w", name, err)
	}
	if err := netlink.LinkDel(link); err != nil && !errors.Is(err, unix.ENODEV) {
		return fmt.Errorf("remove link %s: %w", name, err)
	}
	return nil
}

func within(pid int, do func(*netlink.Handle) error) error {
	ns, err := netns.GetFromPid(pid)
	if err != nil {
		return fmt.Errorf("open network of process %d: %w", pid, err)
	}
	defer func() { _ = ns.Close() }()
	h, err := netlink.NewHandleAt(ns)
	if err != nil {
		return fmt.Errorf("open netlink: %w", err)
	}
	defer h.Close()
	return do(h)
}

// linkAddress skips duplicate address detection, during which an IPv6 address cannot be used.
func linkAddress(c layout.Cluster, address netip.Addr) *netlink.Addr {
	return &netlink.Addr{IPNet: ipnet(address, c.Network().Bits()), Flags: unix.IFA_F_NODAD}
}

func ipnet(address netip.Addr, bits int) *net.IPNet {
	return &net.IPNet{IP: address.AsSlice(), Mask: net.CIDRMask(bits, address.BitLen())}
}
