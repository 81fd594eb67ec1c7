// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/assets"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/bake"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/image"
)

func bundleCommand() *cobra.Command {
	var dir string
	cmd := filesCommand("bundle", "Write the image of an OLM bundle and print its digest", func(arches []string) (bake.Files, error) {
		return bake.Bundle(dir, arches)
	})
	cmd.Flags().StringVar(&dir, "dir", "", "directory of the bundle")
	_ = cmd.MarkFlagRequired("dir")
	return cmd
}

func catalogCommand() *cobra.Command {
	var dir string
	cmd := filesCommand("catalog", "Write the image of a file-based catalog and print its digest", func(arches []string) (bake.Files, error) {
		return bake.Catalog(dir, arches)
	})
	cmd.Flags().StringVar(&dir, "dir", "", "directory of the catalog")
	_ = cmd.MarkFlagRequired("dir")
	return cmd
}

func toolboxCommand() *cobra.Command {
	var name, out string
	var programs map[string]string
	cmd := &cobra.Command{
		Use:   "toolbox",
		Short: "Write an image with BusyBox and other programs for this machine's architecture, and print its digest",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			archives, err := newArchives()
			if err != nil {
				return err
			}
			builder := assets.Builder{Root: archives.Root, Cache: archives.Cache, AptSources: "/etc/apt", Progress: os.Stderr}
			busybox, err := builder.Program(cmd.Context(), "busybox")
			if err != nil {
				return err
			}
			digest, err := writeFiles(bake.Toolbox(busybox, programs, runtime.GOARCH), name, out)
			if err != nil {
				return err
			}
			fmt.Println(name, digest, out)
			return nil
		},
	}
	cmd.Flags().StringToStringVar(&programs, "program", nil, "a statically linked program, as NAME=FILE")
	cmd.Flags().StringVar(&name, "image", "", "full name of the image, with its tag")
	cmd.Flags().StringVar(&out, "out", "", "archive to write")
	_ = cmd.MarkFlagRequired("image")
	_ = cmd.MarkFlagRequired("out")
	return cmd
}

// filesCommand returns a command that writes a bake.Files image.
func filesCommand(use, short string, files func(arches []string) (bake.Files, error)) *cobra.Command {
	var name, out string
	var arches []string
	cmd := &cobra.Command{
		Use: use, Short: short, Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			f, err := files(arches)
			if err != nil {
				return err
			}
			digest, err := writeFiles(f, name, out)
			if err != nil {
				return err
			}
			fmt.Println(name, digest, out)
			return nil
		},
	}
	cmd.Flags().StringVar(&name, "image", "", "full name of the image, with its tag")
	cmd.Flags().StringSliceVar(&arches, "arch", []string{"amd64", "arm64"}, "architectures")
	cmd.Flags().StringVar(&out, "out", "", "archive to write")
	_ = cmd.MarkFlagRequired("image")
	_ = cmd.MarkFlagRequired("out")
	return cmd
}

func writeFiles(files bake.Files, name, out string) (digest string, err error) {
	if err := os.MkdirAll(filepath.Dir(out), 0o755); err != nil {
		return "", fmt.Errorf("create directory: %w", err)
	}
	work, err := os.MkdirTemp("", "images-")
	if err != nil {
		return "", fmt.Errorf("create work directory: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(work)) }()
	index, err := files.Index(work)
	if err != nil {
		return "", err
	}
	if err := image.WriteArchive(out, name, index); err != nil {
		return "", err
	}
	hash, err := index.Digest()
	if err != nil {
		return "", fmt.Errorf("read digest: %w", err)
	}
	return hash.String(), nil
}
