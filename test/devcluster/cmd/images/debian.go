// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/bake"
)

func haproxyCommand() *cobra.Command {
	return debianCommand("haproxy", "Write the router's test image, made from Debian's haproxy, and print its digest", bake.HAProxy)
}

func toolkitCommand() *cobra.Command {
	return debianCommand("percona-toolkit", "Write a test image with Debian's percona-toolkit, and print its digest", bake.PerconaToolkit)
}

// debianCommand returns a command for an image that build makes from Debian's packages in a temporary directory.
func debianCommand(use, short string, build func(ctx context.Context, work string) (bake.Files, error)) *cobra.Command {
	var name, out string
	cmd := &cobra.Command{
		Use:   use,
		Short: short,
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			work, err := os.MkdirTemp("", use+"-image-")
			if err != nil {
				return fmt.Errorf("create work directory: %w", err)
			}
			defer func() { _ = os.RemoveAll(work) }()
			files, err := build(cmd.Context(), work)
			if err != nil {
				return err
			}
			digest, err := writeFiles(files, name, out)
			if err != nil {
				return err
			}
			fmt.Println(name, digest, out)
			return nil
		},
	}
	cmd.Flags().StringVar(&name, "image", "", "full name of the image, with its tag")
	cmd.Flags().StringVar(&out, "out", "", "archive to write")
	_ = cmd.MarkFlagRequired("image")
	_ = cmd.MarkFlagRequired("out")
	return cmd
}
