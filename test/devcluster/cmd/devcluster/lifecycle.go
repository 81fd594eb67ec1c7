// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"syscall"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/bake"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/cluster"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/components"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/host"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/layout"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/mysqlroot"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/packages"
)

// upFlags are the flags of `up`.
type upFlags struct {
	nodes      int
	choices    components.Choices
	kubernetes string
	addons     []string
	mysql      bool
}

func upCommand(g *global) *cobra.Command {
	var f upFlags
	cmd := &cobra.Command{
		Use:   "up",
		Short: "Start the cluster or its stopped machines, and wait until every node is Ready",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := errors.Join(layout.CheckName(g.name), layout.CheckNodes(f.nodes), checkAddons(f.addons)); err != nil {
				return err
			}
			return up(cmd.Context(), g, f)
		},
	}
	cmd.Flags().IntVar(&f.nodes, "nodes", 3, "number of nodes, 1 to 7")
	cmd.Flags().BoolVar(&f.choices.Fast, "fast", false, "detect a dead node in 10 s (default 50) and a resized PVC in 10 s (default 90)")
	cmd.Flags().BoolVar(&f.choices.Strict, "strict", false, "give a new cluster IPv6, another domain, assigned UIDs, owner reference enforcement and injected sidecars")
	cmd.Flags().BoolVar(&f.choices.Open, "open", false, "do not enforce NetworkPolicies, which uses a lot of CPU whenever pod labels change")
	cmd.Flags().DurationVar(&f.choices.ProxySync, "proxy-sync", 0, "minimum interval between kube-proxy syncs (default 1s)")
	cmd.Flags().StringVar(&f.kubernetes, "kubernetes", "",
		"source of Kubernetes: pinned, conda-forge or fastest (default: that of the existing cluster, otherwise pinned)")
	cmd.Flags().StringSliceVar(&f.addons, "addons", []string{components.AddonKubeRouter},
		"optional add-ons to build and enable, also in a running cluster: kube-router, metrics-server, snapshotter")
	cmd.Flags().BoolVar(&f.mysql, "mysql", true, "serve the MySQL test image")
	return cmd
}

func up(ctx context.Context, g *global, f upFlags) error {
	w, err := loadEnvironment()
	if err != nil {
		return err
	}
	if err := packages.Ensure(ctx, w.root, os.Stderr); err != nil && !errors.Is(err, packages.ErrNotDebian) {
		return err
	}
	if err := host.Check(g.bare().Cgroups); err != nil {
		return err // Checked first, so that an unsuitable host is reported before the long build.
	}
	o, err := f.options(ctx, g, w)
	if err != nil {
		return err
	}
	m, err := g.managerWith(ctx, w, o.Kubernetes)
	if err != nil {
		return err
	}
	if err := m.Up(ctx, o); err != nil {
		return err
	}
	c, err := m.Find()
	if err != nil {
		return err
	}
	fmt.Printf("export KUBECONFIG=%s PATH=%s:$PATH\n", c.Kubeconfig(), m.Programs.Bin)
	return nil
}

// options turns the flags into options, and builds the Kubernetes, add-ons and images that they name.
func (f upFlags) options(ctx context.Context, g *global, w environment) (o cluster.Options, err error) {
	o = cluster.Options{Nodes: f.nodes, Choices: f.choices}
	if o.Kubernetes, err = g.kubernetes(ctx, w, f.kubernetes); err != nil {
		return o, err
	}
	if _, err := w.builder().Kubernetes(ctx, o.Kubernetes); err != nil {
		return o, err
	}
	if slices.Contains(f.addons, components.AddonSnapshotter) {
		if o.CRDs, err = w.builder().SnapshotCRDs(ctx); err != nil {
			return o, err
		}
	}
	if o.Addons, err = buildAddons(ctx, w, f.addons, f.choices); err != nil {
		return o, err
	}
	o.Images, err = f.images(ctx, w)
	return o, err
}

// images returns the image archives that the cluster serves from the start.
func (f upFlags) images(ctx context.Context, w environment) ([]string, error) {
	archives := bake.Archives{Root: w.root, Cache: w.cache, Names: w.names, Progress: os.Stderr}
	pause, err := archives.Pause(ctx)
	if err != nil || !f.mysql {
		return []string{pause}, err
	}
	tree, err := mysqlroot.Source{Cache: w.cache, AptSources: "/etc/apt", Progress: os.Stderr}.Ensure(ctx)
	if err != nil {
		return nil, err
	}
	mysql, err := archives.MySQL(tree)
	return []string{pause, mysql}, err
}

func downCommand(g *global) *cobra.Command {
	var purge bool
	cmd := &cobra.Command{
		Use:   "down",
		Short: "Stop the cluster and undo its changes to the host; its data is kept unless --purge is set",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if purge {
				return g.bare().Purge(cmd.Context())
			}
			return g.bare().Down(cmd.Context())
		},
	}
	cmd.Flags().BoolVar(&purge, "purge", false, "remove the cluster's data too")
	return cmd
}

func reapCommand(g *global) *cobra.Command {
	var all bool
	cmd := &cobra.Command{
		Use:   "reap",
		Short: "Stop the processes that a killed run left behind; data is kept",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			names := []string{g.name}
			if all {
				var err error
				if names, err = g.bare().Names(); err != nil {
					return err
				}
			}
			for _, name := range names {
				one := global{name: name, state: g.state}
				if err := one.bare().Down(cmd.Context()); err != nil {
					return fmt.Errorf("reap cluster %s: %w", name, err)
				}
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&all, "all", false, "reap all clusters")
	return cmd
}

func kubeconfigCommand(g *global) *cobra.Command {
	return &cobra.Command{
		Use:   "kubeconfig",
		Short: "Print the path of the cluster's kubeconfig",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			c, err := g.bare().Find()
			if err != nil {
				return err
			}
			fmt.Println(c.Kubeconfig())
			return nil
		},
	}
}

func loadCommand(g *global) *cobra.Command {
	return &cobra.Command{
		Use:   "load IMAGE.tar…",
		Short: "Load OCI archives into the cluster's registry, under the image names that they contain",
		Args:  cobra.MinimumNArgs(1),
		RunE:  func(cmd *cobra.Command, archives []string) error { return g.bare().Load(cmd.Context(), archives) },
	}
}

func statusCommand(g *global) *cobra.Command {
	return &cobra.Command{
		Use:   "status",
		Short: "Show the machines of the cluster",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			s, err := g.bare().Status(cmd.Context())
			if err != nil {
				return err
			}
			fmt.Printf("cluster %s\nkubeconfig %s\nAPI server %s\nregistry %s\n\n", s.Name, s.Kubeconfig, s.APIServer, s.Registry)
			table := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
			_, _ = fmt.Fprintln(table, "MACHINE\tPROCESS\tREADY\tADDRESS\tNETWORK")
			for _, m := range s.Machines {
				pid, network := "dead", "ok"
				if m.PID != 0 {
					pid = strconv.Itoa(m.PID)
				}
				switch {
				case m.Cut:
					network = "partitioned"
				case m.Slow:
					network = "slow"
				}
				_, _ = fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", m.Name, pid, m.Ready, m.Address, network)
			}
			return table.Flush()
		},
	}
}

func shellCommand(g *global) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "shell MACHINE [COMMAND…]",
		Short: "Run a command inside node1 … node7 or plane",
		Args:  cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			pid, err := g.bare().Process(args[0])
			if err != nil {
				return err
			}
			enter, err := exec.LookPath("nsenter")
			if err != nil {
				return fmt.Errorf("find nsenter: %w", err)
			}
			line := []string{"nsenter", "--target", strconv.Itoa(pid), "--mount", "--net", "--pid", "--uts", "--ipc"}
			if len(args) == 1 {
				args = append(args, "/bin/bash")
			}
			return syscall.Exec(enter, append(line, args[1:]...), os.Environ())
		},
	}
	cmd.Flags().SetInterspersed(false) // Arguments after the machine belong to the command.
	return cmd
}
