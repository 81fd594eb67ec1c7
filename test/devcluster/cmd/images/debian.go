// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/bake"
)

func toolkitCommand() *cobra.Command {
	var name, out string
	cmd := &cobra.Command{
		Use:   "percona-toolkit",
		Short: "Write a test image with Debian's percona-toolkit, and print its digest",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			work, err := os.MkdirTemp("", "percona-toolkit-image-")
			if err != nil {
				return fmt.Errorf("create work directory: %w", err)
			}
			defer func() { _ = os.RemoveAll(work) }()
			files, err := bake.PerconaToolkit(cmd.Context(), work)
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
