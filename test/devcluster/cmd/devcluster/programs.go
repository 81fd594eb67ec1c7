// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/assets"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/cluster"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/components"
)

// fastest is the value of --kubernetes that selects the source with assets.Builder.Fastest.
const fastest = "fastest"

func (w environment) builder() assets.Builder {
	return assets.Builder{Root: w.root, Cache: w.cache, AptSources: "/etc/apt", Progress: os.Stderr}
}

// kubernetes resolves the value of --kubernetes. An existing cluster keeps its source, because Kubernetes supports
// neither downgrades nor upgrades that skip a minor version.
func (g *global) kubernetes(ctx context.Context, w environment, requested string) (assets.Kubernetes, error) {
	current, err := g.bare().Kubernetes()
	switch {
	case errors.Is(err, cluster.ErrNotRunning) && requested == fastest:
		return w.builder().Fastest(ctx), nil
	case errors.Is(err, cluster.ErrNotRunning):
		return assets.Kubernetes(cmp.Or(requested, string(assets.Pinned))), nil
	case err != nil:
		return "", err
	case requested == "" || requested == fastest || requested == string(current):
		return current, nil
	}
	return "", fmt.Errorf("cluster %s was created with the %s Kubernetes and cannot change to %s: "+
		"delete it with `make cluster-down PURGE=1 DEVCLUSTER_NAME=%[1]s`, or use another name", g.name, current, requested)
}

// checkAddons rejects unknown names in --addons, before anything is built.
func checkAddons(names []string) error {
	for _, name := range names {
		if components.AddonPrograms(name) == nil {
			return fmt.Errorf("unknown add-on %q: use %s, %s or %s", name,
				components.AddonKubeRouter, components.AddonMetricsServer, components.AddonSnapshotter)
		}
	}
	return nil
}

// buildAddons returns the paths of the named optional add-ons. It skips kube-router if the cluster would not run it.
func buildAddons(ctx context.Context, w environment, names []string, choices components.Choices) ([]string, error) {
	var paths []string
	for _, name := range names {
		if name == components.AddonKubeRouter && choices.Open {
			continue
		}
		for _, program := range components.AddonPrograms(name) {
			path, err := w.builder().Program(ctx, program)
			if err != nil {
				return nil, err
			}
			paths = append(paths, path)
		}
	}
	return paths, nil
}

func kubernetesCommand(g *global) *cobra.Command {
	var bin bool
	cmd := &cobra.Command{
		Use:   "kubernetes",
		Short: "Print the source of the cluster's Kubernetes: pinned (also if there is no cluster) or conda-forge",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			w, err := loadEnvironment()
			if err != nil {
				return err
			}
			k, err := g.kubernetes(cmd.Context(), w, "")
			if err != nil {
				return err
			}
			answer := string(k)
			if bin {
				if answer, err = w.builder().Kubernetes(cmd.Context(), k); err != nil {
					return err
				}
			}
			fmt.Println(answer)
			return nil
		},
	}
	cmd.Flags().BoolVar(&bin, "bin", false, "print the directory that contains its kubectl instead")
	return cmd
}
