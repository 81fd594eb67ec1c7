// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/assets"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/checkout"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/cluster"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/components"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/host"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/imagenames"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := root().ExecuteContext(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "devcluster:", err)
		os.Exit(1)
	}
}

// global holds the flags that all commands share.
type global struct {
	name  string
	state string
}

func root() *cobra.Command {
	g := &global{}
	cmd := &cobra.Command{
		Use:           "devcluster",
		Short:         "A real Kubernetes on one Debian machine, without Docker",
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	cmd.PersistentFlags().StringVar(&g.name, "name", "dev", "name of the cluster; clusters of different names run side by side")
	cmd.PersistentFlags().StringVar(&g.state, "state", cluster.DefaultState, "directory with the data of all clusters")
	cmd.AddCommand(
		assetsCommand(), packagesCommand(), mysqlRootCommand(), mysqlBinCommand(), mysqlSuiteCommand(), mysqlRouterCommand(),
		upCommand(g), downCommand(g), reapCommand(g), statusCommand(g), kubeconfigCommand(g), kubernetesCommand(g), loadCommand(g),
		partitionCommand(g), latencyCommand(g), killNodeCommand(g), stopAPICommand(g), shellCommand(g), volumeCommand(g),
		initCommand(), registryCommand(), csiControllerCommand(), csiNodeCommand(), holdPacketsCommand(),
	)
	return cmd
}

// environment holds the paths and image names that most commands need.
type environment struct {
	root  string // of the checkout
	cache string
	names imagenames.Names
}

func loadEnvironment() (environment, error) {
	dir, err := os.Getwd()
	if err != nil {
		return environment{}, fmt.Errorf("find working directory: %w", err)
	}
	top, err := checkout.Root(dir)
	if err != nil {
		return environment{}, err
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return environment{}, fmt.Errorf("find home directory: %w", err)
	}
	names, err := imagenames.Read(top, map[string]string{"MYSQL_IMAGE": os.Getenv("MYSQL_IMAGE"), "PAUSE_IMAGE": os.Getenv("PAUSE_IMAGE")})
	if err != nil {
		return environment{}, err
	}
	return environment{root: top, cache: checkout.Cache(os.Getenv("XDG_CACHE_HOME"), home), names: names}, nil
}

// manager returns a Manager for an existing cluster, with the programs that it needs to start machines.
func (g *global) manager(ctx context.Context) (*cluster.Manager, error) {
	w, err := loadEnvironment()
	if err != nil {
		return nil, err
	}
	k, err := g.bare().Kubernetes()
	if err != nil {
		return nil, err
	}
	return g.managerWith(ctx, w, k)
}

// managerWith returns a Manager that uses the given Kubernetes, and builds the programs that are missing.
func (g *global) managerWith(ctx context.Context, w environment, k assets.Kubernetes) (*cluster.Manager, error) {
	bin, err := w.builder().Cluster(ctx, k)
	if err != nil {
		return nil, err
	}
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find own executable: %w", err)
	}
	m := g.bare()
	m.Programs = components.Programs{Bin: bin, Self: self, Pause: w.names.Pause}
	return m, nil
}

// bare returns a Manager that can stop a cluster or inject faults. It needs no checkout and builds nothing.
func (g *global) bare() *cluster.Manager {
	return &cluster.Manager{
		State: filepath.Clean(g.state), Name: g.name, Cgroups: host.Cgroups{Mount: "/sys/fs/cgroup"}, Progress: os.Stderr,
	}
}
