// SPDX-License-Identifier: Apache-2.0

package network

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/command"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/layout"
)

// egressChain holds the rules that keep a machine's packets inside the cluster.
const egressChain = "KEELSON-EGRESS"

// Confine makes the machine whose init process is pid drop what it and its pods send beyond the cluster's networks.
// Without it, a default endpoint or an address in a test could reach a real server. It leaves a confined machine
// unchanged.
func Confine(ctx context.Context, c layout.Cluster, pid int) error {
	used, unused := "iptables", "ip6tables"
	if c.Strict() {
		used, unused = unused, used
	}
	namespace := "--net=/proc/" + strconv.Itoa(pid) + "/ns/net"
	saved, err := command.Output(ctx, "nsenter", namespace, used+"-save")
	if err != nil {
		return fmt.Errorf("read rules of node: %w", err)
	}
	if strings.Contains(saved, "-j "+egressChain) {
		return nil
	}
	// The cluster has one IP family, but its links can get link-local addresses of the other.
	if err := command.Run(ctx, "nsenter", namespace, unused, "-w", "-t", "mangle", "-A", "POSTROUTING", "-o", inside, "-j", "DROP"); err != nil {
		return fmt.Errorf("change rules of node: %w", err)
	}
	// An interrupted call may have left the chain without its jump.
	return changeRules(ctx, pid, used, append(removalRules(saved, egressChain), egressRules(c)...))
}

// egressRules returns the iptables arguments of Confine. POSTROUTING sees the endpoint that kube-proxy has chosen for a
// Service. The jump precedes the latency rules, because a queued packet skips the remaining rules.
func egressRules(c layout.Cluster) [][]string {
	allowed := []string{c.Pods().String(), c.Network().String(), c.Services().String()}
	if c.Strict() { // neighbor discovery, which does not leave the bridge
		allowed = append(allowed, "fe80::/10", "ff02::/16")
	} else { // two clusters reach each other through relays, which listen on the bridge of their target
		for slot := range layout.Slots {
			allowed = append(allowed, layout.Cluster{Slot: slot}.HostAddress().String())
		}
	}
	return [][]string{
		{"-t", "mangle", "-N", egressChain},
		{"-t", "mangle", "-A", egressChain, "-d", strings.Join(allowed, ","), "-j", "RETURN"},
		{"-t", "mangle", "-A", egressChain, "-j", "DROP"},
		{"-t", "mangle", "-I", "POSTROUTING", "1", "-o", inside, "-j", egressChain},
	}
}

// disableForwarding keeps the host from routing the cluster's packets. Otherwise those for an allowed address that is
// not in use, such as the bridge of an empty slot, would take the host's default route.
func disableForwarding(c layout.Cluster) error {
	if err := os.WriteFile(filepath.Join("/proc/sys/net/ipv4/conf", c.Bridge(), "forwarding"), []byte("0"), 0o644); err != nil {
		return fmt.Errorf("disable forwarding of bridge: %w", err)
	}
	return nil
}
