// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/bake"
)

func s3Command() *cobra.Command {
	var binary, name, out string
	cmd := &cobra.Command{
		Use:   "s3",
		Short: "Write the image of the S3 test server for this machine's architecture and print its digest",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			digest, err := writeFiles(bake.S3Server(binary, runtime.GOARCH), name, out)
			if err != nil {
				return err
			}
			fmt.Println(name, digest, out)
			return nil
		},
	}
	cmd.Flags().StringVar(&binary, "binary", "", "statically linked versitygw binary")
	cmd.Flags().StringVar(&name, "image", "", "full name of the image, with its tag")
	cmd.Flags().StringVar(&out, "out", "", "archive to write")
	for _, flag := range []string{"binary", "image", "out"} {
		_ = cmd.MarkFlagRequired(flag)
	}
	return cmd
}
