// SPDX-License-Identifier: Apache-2.0

package bake

import (
	"fmt"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/image"
)

// S3Server returns the image of the S3 test server, given a statically linked versitygw binary for arch.
func S3Server(binary, arch string) Files {
	return Files{
		Entries:    append(nonrootEntries(), image.Entry{Name: "versitygw", Mode: 0o755, Source: binary}),
		Config:     v1.Config{User: fmt.Sprintf("%d:%d", Nonroot, Nonroot), Entrypoint: []string{"/versitygw"}},
		Arches:     []string{arch},
		Compressor: image.Zstd,
	}
}
