// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/mysqlroot"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/packages"
)

func assetsCommand() *cobra.Command {
	var all bool
	cmd := &cobra.Command{
		Use:   "assets",
		Short: "Build what is missing and print the directory with kube-apiserver, etcd and kubectl (KUBEBUILDER_ASSETS)",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			w, err := loadEnvironment()
			if err != nil {
				return err
			}
			builder := w.builder()
			build := builder.Envtest
			if all {
				build = builder.All
			}
			dir, err := build(cmd.Context())
			if err != nil {
				return err
			}
			fmt.Println(dir)
			return nil
		},
	}
	cmd.Flags().BoolVar(&all, "all", false, "build every program of the cluster, not only those for envtest")
	return cmd
}

func packagesCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "packages",
		Short: "Install the Debian packages of " + packages.List + " that are missing (root only)",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			w, err := loadEnvironment()
			if err != nil {
				return err
			}
			return packages.Ensure(cmd.Context(), w.root, os.Stderr)
		},
	}
}

func mysqlRootCommand() *cobra.Command {
	return mysqlCommand("mysql-root", "Build the MySQL tree if it is missing and print its directory", func(t mysqlroot.Tree) string { return t.Root })
}

func mysqlBinCommand() *cobra.Command {
	return mysqlCommand("mysql-bin", "Print the directory with mysqld, mysql, mysqldump and mysqlbinlog that run on this host", func(t mysqlroot.Tree) string { return t.Bin })
}

func mysqlSuiteCommand() *cobra.Command {
	return downloadCommand("mysql-suite", "MySQL's own test suite", mysqlroot.Source.EnsureTestSuite)
}

func mysqlRouterCommand() *cobra.Command {
	return downloadCommand("mysql-router", "MySQL Router", mysqlroot.Source.EnsureRouter)
}

func downloadCommand(use, what string, ensure func(mysqlroot.Source, context.Context) (string, error)) *cobra.Command {
	return &cobra.Command{
		Use:   use,
		Short: "Download " + what + " if it is missing and print its directory",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			w, err := loadEnvironment()
			if err != nil {
				return err
			}
			dir, err := ensure(mysqlroot.Source{Cache: w.cache, AptSources: "/etc/apt", Progress: os.Stderr}, cmd.Context())
			if err != nil {
				return err
			}
			fmt.Println(dir)
			return nil
		},
	}
}

func mysqlCommand(use, short string, pick func(mysqlroot.Tree) string) *cobra.Command {
	var series string
	cmd := &cobra.Command{
		Use:   use,
		Short: short,
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			w, err := loadEnvironment()
			if err != nil {
				return err
			}
			source := mysqlroot.Source{Cache: w.cache, Series: series, AptSources: "/etc/apt", Progress: os.Stderr}
			tree, err := source.Ensure(cmd.Context())
			if err != nil {
				return err
			}
			fmt.Println(pick(tree))
			return nil
		},
	}
	cmd.Flags().StringVar(&series, "series", mysqlroot.Series, mysqlroot.SeriesUsage)
	return cmd
}
