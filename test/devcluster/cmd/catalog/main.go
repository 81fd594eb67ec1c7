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

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/catalog"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	cmd := &cobra.Command{Use: "catalog", Short: "Build the OLM catalog of the operator's releases", SilenceUsage: true, SilenceErrors: true}
	cmd.AddCommand(renderCommand(), promoteCommand())
	if err := cmd.ExecuteContext(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "catalog:", err)
		os.Exit(1)
	}
}

func renderCommand() *cobra.Command {
	var r catalog.Renderer
	var out string
	cmd := &cobra.Command{
		Use:   "render",
		Short: "Write the catalog that a template describes",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			text, err := r.Render(cmd.Context())
			if err != nil {
				return err
			}
			if err := os.MkdirAll(filepath.Dir(out), 0o755); err != nil {
				return fmt.Errorf("create directory: %w", err)
			}
			if err := os.WriteFile(out, text, 0o644); err != nil {
				return fmt.Errorf("write catalog: %w", err)
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&r.OPM, "opm", "", "path of the opm binary")
	cmd.Flags().StringVar(&r.Template, "template", "", "basic template")
	cmd.Flags().StringVar(&r.Icon, "icon", "", "icon of the package, an SVG")
	cmd.Flags().StringVar(&r.Bundle, "bundle", "", "directory with the bundle of the next release (default: only released bundles)")
	cmd.Flags().StringVar(&r.Released, "released", "", "directory with the bundles of all releases")
	cmd.Flags().StringVar(&r.Image, "image", "", "repository in which bundles are published (default: the template's)")
	cmd.Flags().StringSliceVar(&r.Arches, "arch", []string{"amd64", "arm64"}, "architectures of the bundles' images")
	cmd.Flags().BoolVar(&r.Promoted, "promoted", false, "offer every candidate in all channels")
	cmd.Flags().StringVar(&r.Only, "only", "", "offer only this version, from --bundle")
	cmd.Flags().StringVar(&out, "out", "", "catalog to write")
	for _, flag := range []string{"opm", "template", "icon", "released", "out"} {
		_ = cmd.MarkFlagRequired(flag)
	}
	return cmd
}

func promoteCommand() *cobra.Command {
	var template, released, channel, version string
	cmd := &cobra.Command{
		Use:   "promote",
		Short: "Add a release to a channel of the template",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return catalog.Promote(template, released, channel, version)
		},
	}
	cmd.Flags().StringVar(&template, "template", "", "basic template")
	cmd.Flags().StringVar(&released, "released", "", "directory with the bundles of all releases")
	cmd.Flags().StringVar(&channel, "channel", "", "channel, for example fast-v0")
	cmd.Flags().StringVar(&version, "version", "", "release, for example 0.6.0")
	for _, flag := range []string{"template", "released", "channel", "version"} {
		_ = cmd.MarkFlagRequired(flag)
	}
	return cmd
}
