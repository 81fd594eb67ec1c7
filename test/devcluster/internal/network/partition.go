// SPDX-License-Identifier: Apache-2.0

package network

import (
	"context"
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/command"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/layout"
)

// cutChain holds a node's partition rules, so that healing does not touch other rules.
const cutChain = "KEELSON-PARTITION"

// Direction selects which packets a partitioned node loses.
type Direction string

// The directions, as the node sees them.
const (
	In   Direction = "in"
	Out  Direction = "out"
	Both Direction = "both"
)

// Cut is one partition: node loses packets from or to the peers.
type Cut struct {
	Direction Direction
	Peers     []netip.Prefix // empty means all peers
	Loss      int            // percentage of packets to drop
}

// ErrLoss means that the loss percentage is out of range.
var ErrLoss = fmt.Errorf("%w: packets lost must be 1 to 100 percent", layout.ErrArgument)

// ParseDirection reads a direction from the command line.
func ParseDirection(text string) (Direction, error) {
	switch d := Direction(text); d {
	case In, Out, Both:
		return d, nil
	default:
		return "", fmt.Errorf("%w: direction %q: use in, out or both", layout.ErrArgument, text)
	}
}

// Peers converts names (node2, plane, host) to the address ranges of those machines and their pods. An IP address
// stands for itself.
func Peers(c layout.Cluster, names []string) ([]netip.Prefix, error) {
	var peers []netip.Prefix
	for _, name := range names {
		switch name {
		case layout.Plane:
			peers = append(peers, single(c.PlaneAddress()))
		case "host":
			peers = append(peers, single(c.HostAddress()))
		default:
			if address, err := netip.ParseAddr(name); err == nil {
				peers = append(peers, single(address))
				continue
			}
			n, err := layout.ParseNode(name, layout.MaxNodes)
			if err != nil {
				return nil, err
			}
			peers = append(peers, single(c.NodeAddress(n)), c.NodePods(n))
		}
	}
	return peers, nil
}

func single(address netip.Addr) netip.Prefix { return netip.PrefixFrom(address, address.BitLen()) }

// Partition isolates the machine whose init process is pid. The rules apply to the node's and its pods' packets before
// connection tracking, so they also block established connections.
func Partition(ctx context.Context, pid int, cut Cut) error {
	if cut.Loss < 1 || cut.Loss > 100 {
		return ErrLoss
	}
	if err := Heal(ctx, pid); err != nil {
		return err
	}
	return iptables(ctx, pid, rules(cut))
}

// Heal removes every partition of the machine.
func Heal(ctx context.Context, pid int) error { return remove(ctx, pid, cutChain) }

// remove deletes one of this package's chains, and the jumps to it.
func remove(ctx context.Context, pid int, chain string) error {
	saved, err := command.Output(ctx, "nsenter", "--net=/proc/"+strconv.Itoa(pid)+"/ns/net", "iptables-save")
	if err != nil {
		return fmt.Errorf("read rules of node: %w", err)
	}
	return iptables(ctx, pid, removalRules(saved, chain))
}

// IsCut reports whether the machine whose init process is pid is partitioned.
func IsCut(ctx context.Context, pid int) bool {
	saved, err := command.Output(ctx, "nsenter", "--net=/proc/"+strconv.Itoa(pid)+"/ns/net", "iptables-save")
	return err == nil && len(removalRules(saved, cutChain)) > 0
}

// rules returns the iptables arguments that create a partition.
func rules(cut Cut) [][]string {
	var lines [][]string
	drop := []string{"-j", "DROP"}
	if cut.Loss < 100 {
		drop = []string{"-m", "statistic", "--mode", "random", "--probability", fmt.Sprintf("%.2f", float64(cut.Loss)/100), "-j", "DROP"}
	}
	add := func(table, hook, device, peer string) {
		lines = append(lines, []string{"-t", table, "-N", cutChain})
		if len(cut.Peers) == 0 {
			lines = append(lines, append([]string{"-t", table, "-A", cutChain}, drop...))
		}
		for _, p := range cut.Peers {
			lines = append(lines, append([]string{"-t", table, "-A", cutChain, peer, p.String()}, drop...))
		}
		lines = append(lines, []string{"-t", table, "-I", hook, "1", device, inside, "-j", cutChain})
	}
	if cut.Direction != Out {
		add("raw", "PREROUTING", "-i", "-s")
	}
	if cut.Direction != In {
		add("mangle", "POSTROUTING", "-o", "-d")
	}
	return lines
}

// removalRules returns the iptables arguments that remove a chain found in the output of iptables-save.
func removalRules(saved, chain string) [][]string {
	var jumps, chains [][]string
	table := ""
	for line := range strings.Lines(saved) {
		line = strings.TrimSpace(line)
		switch {
		case strings.HasPrefix(line, "*"):
			table = line[1:]
		case strings.HasPrefix(line, ":"+chain+" "):
			chains = append(chains, []string{"-t", table, "-F", chain}, []string{"-t", table, "-X", chain})
		case strings.HasPrefix(line, "-A ") && strings.HasSuffix(line, "-j "+chain):
			jumps = append(jumps, append([]string{"-t", table, "-D"}, strings.Fields(line)[1:]...))
		}
	}
	return append(jumps, chains...)
}

func iptables(ctx context.Context, pid int, lines [][]string) error {
	return changeRules(ctx, pid, "iptables", lines)
}

func changeRules(ctx context.Context, pid int, program string, lines [][]string) error {
	for _, line := range lines {
		args := append([]string{"--net=/proc/" + strconv.Itoa(pid) + "/ns/net", program, "-w"}, line...)
		if err := command.Run(ctx, "nsenter", args...); err != nil {
			return fmt.Errorf("change rules of node: %w", err)
		}
	}
	return nil
}
