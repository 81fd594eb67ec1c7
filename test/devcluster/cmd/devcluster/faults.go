// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/cluster"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/network"
)

func partitionCommand(g *global) *cobra.Command {
	var node, direction string
	var cut network.Cut
	var from []string
	var heal bool
	cmd := &cobra.Command{
		Use:   "partition --node N",
		Short: "Partition a node and its pods from the network, or heal the partition",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if heal {
				return g.bare().Heal(cmd.Context(), node)
			}
			var err error
			if cut.Direction, err = network.ParseDirection(direction); err != nil {
				return err
			}
			return g.bare().Partition(cmd.Context(), node, cut, from)
		},
	}
	cmd.Flags().StringVar(&node, "node", "", "the node: 2 or node2")
	cmd.Flags().StringVar(&direction, "direction", string(network.Both), "which packets the node loses: in, out or both")
	cmd.Flags().StringSliceVar(&from, "from", nil, "partition it only from these: node1 …, plane, host, or an IP address (default all)")
	cmd.Flags().IntVar(&cut.Loss, "loss", 100, "percentage of packets to drop")
	cmd.Flags().BoolVar(&heal, "heal", false, "heal the partition")
	_ = cmd.MarkFlagRequired("node")
	return cmd
}

func latencyCommand(g *global) *cobra.Command {
	var node string
	var heal bool
	var latency network.Latency
	cmd := &cobra.Command{
		Use:   "latency --node N",
		Short: "Delay every packet from and to a node and its pods, or remove the delay",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if heal {
				return g.bare().RemoveLatency(cmd.Context(), node)
			}
			return g.bare().Slow(cmd.Context(), node, latency)
		},
	}
	cmd.Flags().StringVar(&node, "node", "", "the node: 2 or node2")
	latencyFlags(cmd, &latency)
	cmd.Flags().BoolVar(&heal, "heal", false, "remove the delay")
	_ = cmd.MarkFlagRequired("node")
	return cmd
}

func latencyFlags(cmd *cobra.Command, l *network.Latency) {
	cmd.Flags().DurationVar(&l.Delay, "delay", 100*time.Millisecond, "delay per packet; a round trip is delayed twice")
	cmd.Flags().DurationVar(&l.Jitter, "jitter", 0, "maximum random deviation from the delay")
}

func killNodeCommand(g *global) *cobra.Command {
	var node string
	var revive bool
	cmd := &cobra.Command{
		Use:   "kill-node --node N",
		Short: "Power a node off, or on again",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !revive {
				return g.bare().KillNode(node)
			}
			m, err := g.manager(cmd.Context())
			if err != nil {
				return err
			}
			return m.Revive(cmd.Context(), node)
		},
	}
	cmd.Flags().StringVar(&node, "node", "", "the node: 2 or node2")
	cmd.Flags().BoolVar(&revive, "revive", false, "start the dead node again")
	_ = cmd.MarkFlagRequired("node")
	return cmd
}

func stopAPICommand(g *global) *cobra.Command {
	var start bool
	cmd := &cobra.Command{
		Use:   "stop-api",
		Short: "Stop the API server, or start it again; everything else keeps running",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if start {
				return g.bare().StartAPI()
			}
			return g.bare().StopAPI()
		},
	}
	cmd.Flags().BoolVar(&start, "start", false, "start it again")
	return cmd
}

func volumeCommand(g *global) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "volume",
		Short: "Fill, freeze, slow or measure a volume of StorageClass keelson-loop while a pod uses it",
	}
	var leave string
	fill := each(g, "fill", "Fill volumes", func(v cluster.Mounted) error {
		rest, err := resource.ParseQuantity(leave)
		if err != nil {
			return fmt.Errorf("parse --leave: %w", err)
		}
		return v.Fill(rest.Value())
	})
	fill.Flags().StringVar(&leave, "leave", "0", "bytes to leave free, for example 10Mi")
	var writes int
	slow := each(g, "slow", "Limit the write rate, to simulate a slow disk", func(v cluster.Mounted) error { return v.Slow(writes) })
	slow.Flags().IntVar(&writes, "writes", 100, "writes per second")
	cmd.AddCommand(
		fill,
		slow,
		each(g, "fast", "End slow", func(v cluster.Mounted) error { return v.Slow(0) }),
		each(g, "empty", "Free the space that fill used", cluster.Mounted.Empty),
		each(g, "freeze", "Block all writes, to simulate a stalled disk", cluster.Mounted.Freeze),
		each(g, "thaw", "End freeze", cluster.Mounted.Thaw),
		each(g, "grow-info", "Show the sizes of disk and file system", func(v cluster.Mounted) error {
			u, err := v.Usage()
			if err != nil {
				return err
			}
			fmt.Printf("%s node=%s disk=%d filesystem=%d free=%d\n", v.ID, v.Node, u.Disk, u.Total, u.Free)
			return nil
		}),
	)
	return cmd
}

// each returns a command that applies an action to the volume of each named PVC.
func each(g *global, use, short string, do func(cluster.Mounted) error) *cobra.Command {
	return &cobra.Command{
		Use:   use + " [NAMESPACE/]CLAIM…",
		Short: short,
		Args:  cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, claims []string) error {
			m, err := g.manager(cmd.Context())
			if err != nil {
				return err
			}
			for _, claim := range claims {
				v, err := m.MountedVolume(cmd.Context(), claim)
				if err != nil {
					return err
				}
				if err := do(v); err != nil {
					return fmt.Errorf("%s %s: %w", use, claim, err)
				}
			}
			return nil
		},
	}
}
