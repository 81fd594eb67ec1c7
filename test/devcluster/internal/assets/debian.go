// SPDX-License-Identifier: Apache-2.0

package assets

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/command"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/packages"
)

// debianPackage is a package of Debian sid whose programs need only the C library.
type debianPackage struct {
	name string
	// check is a command of the package that succeeds if its programs run on this machine.
	check []string
}

// inDebian returns the package that contains a program.
func inDebian(program string) (debianPackage, bool) {
	containerd := debianPackage{"containerd", []string{"containerd", "--version"}}
	p, found := map[string]debianPackage{
		"containerd": containerd, "containerd-shim-runc-v2": containerd, "ctr": containerd,
		"etcd":    {"etcd-server", []string{"etcd", "--version"}},
		"busybox": {"busybox-static", []string{"busybox", "true"}},
	}[program]
	return p, found
}

// Program returns the path of a program in the cache. A missing one is taken from Debian, which saves minutes of
// compiling. It is built from source if Debian does not have it, or if its build does not run on this machine.
func (b Builder) Program(ctx context.Context, name string) (string, error) {
	p, found := inDebian(name)
	if !found {
		return b.build(ctx, name)
	}
	dir := filepath.Join(b.Cache, "components", "debian-"+p.name)
	_, built, unbuildable := b.locate(name)
	if unbuildable == nil && exists(built) && !exists(dir) {
		return built, nil
	}
	err := b.createOnce("debian-"+p.name, dir, func() error { return b.download(ctx, p, dir) })
	switch {
	case err == nil:
		return filepath.Join(dir, name), nil
	case unbuildable != nil || ctx.Err() != nil:
		return "", err
	}
	_, _ = fmt.Fprintf(b.Progress, "falling back to the source of %s: %v\n", name, err)
	return b.build(ctx, name)
}

// download unpacks a package in a work directory, and moves its programs to dir if they run.
func (b Builder) download(ctx context.Context, p debianPackage, dir string) error {
	work := dir + ".building"
	if err := os.RemoveAll(work); err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(work) }()
	_, _ = fmt.Fprintf(b.Progress, "installing %s from Debian sid into the cache (once)\n", p.name)
	root, err := packages.Unpack(ctx, b.AptSources, p.name, work)
	if err != nil {
		return err
	}
	programs := filepath.Join(root, "usr", "bin")
	if err := command.Run(ctx, filepath.Join(programs, p.check[0]), p.check[1:]...); err != nil {
		return err
	}
	return os.Rename(programs, dir)
}
