// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/imagescan"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/registry"
)

func scanCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "scan IMAGE.tar DIRECTORY",
		Short: "Check the user, files and modes of the operator's image, and write its executables to a directory",
		Args:  cobra.ExactArgs(2),
		RunE: func(_ *cobra.Command, args []string) error {
			work, err := os.MkdirTemp("", "scan-")
			if err != nil {
				return fmt.Errorf("create work directory: %w", err)
			}
			defer func() { _ = os.RemoveAll(work) }()
			archive, content, err := registry.Open(args[0], work)
			if err != nil {
				return err
			}
			index, err := archive.ImageIndex(content.Digest)
			if err != nil {
				return fmt.Errorf("read index: %w", err)
			}
			return imagescan.Scan(index, args[1])
		},
	}
}
