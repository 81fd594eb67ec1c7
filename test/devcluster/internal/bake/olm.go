// SPDX-License-Identifier: Apache-2.0

package bake

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"go.yaml.in/yaml/v3"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/image"
)

// Files is an image made from existing files, such as an OLM bundle or a catalog.
type Files struct {
	Entries    []image.Entry
	Config     v1.Config
	Arches     []string
	Compressor image.Compressor
}

// Bundle returns the image of the bundle in dir, equivalent to the one from bundle.Dockerfile.
func Bundle(dir string, arches []string) (Files, error) {
	text, err := os.ReadFile(filepath.Join(dir, "metadata", "annotations.yaml"))
	if err != nil {
		return Files{}, fmt.Errorf("read annotations: %w", err)
	}
	var metadata struct {
		Annotations map[string]string `yaml:"annotations"`
	}
	if err := yaml.Unmarshal(text, &metadata); err != nil {
		return Files{}, fmt.Errorf("parse annotations: %w", err)
	}
	// Catalogs refer to a bundle by digest and the image is rebuilt for each catalog, so it must be reproducible.
	f := Files{Config: v1.Config{Labels: metadata.Annotations}, Arches: arches, Compressor: image.Stored}
	for _, part := range []string{"manifests", "metadata", "tests"} {
		entries, err := readable(filepath.Join(dir, part), part)
		if errors.Is(err, fs.ErrNotExist) && part == "tests" {
			continue
		}
		if err != nil {
			return Files{}, fmt.Errorf("list %s: %w", part, err)
		}
		f.Entries = append(f.Entries, entries...)
	}
	return f, nil
}

// catalogLabel holds the path of the catalog. OLM, mirroring tools and `operator-sdk run bundle` read it.
const catalogLabel = "operators.operatorframework.io.index.configs.v1"

// Catalog returns the image of the catalog in dir. It has no program: the consumer provides opm (extractContent of a
// CatalogSource, or OLM v1).
func Catalog(dir string, arches []string) (Files, error) {
	entries, err := readable(dir, "configs")
	if err != nil {
		return Files{}, fmt.Errorf("list catalog: %w", err)
	}
	return Files{Entries: entries, Arches: arches, Compressor: image.Gzip, Config: v1.Config{Labels: map[string]string{catalogLabel: "/configs"}}}, nil
}

// Toolbox returns an image with BusyBox and other statically linked programs in /bin, for OLM and its tools on the
// development cluster. programs maps the name of each to its file.
func Toolbox(busybox string, programs map[string]string, arch string) Files {
	entries := withProgram(nonrootEntries(), "bin/busybox", busybox)
	for _, applet := range []string{"sh", "cat", "cp", "gzip", "ls", "mkdir", "rm", "tar"} {
		entries = append(entries, image.Entry{Name: "bin/" + applet, Mode: 0o777, Link: "busybox"})
	}
	for name, file := range programs {
		entries = withProgram(entries, "bin/"+name, file)
	}
	return Files{
		Entries: entries, Arches: []string{arch}, Compressor: image.Zstd,
		// operator-sdk takes the opm image for an empty file-based catalog, and checks the label.
		Config: v1.Config{User: "1001", Env: []string{searchPath, "HOME=/tmp"}, Labels: map[string]string{catalogLabel: "/configs"}},
	}
}

// Index builds the image, with the same content for each architecture. The directory work must exist until the image is
// written.
func (f Files) Index(work string) (v1.ImageIndex, error) {
	var images []v1.Image
	for _, arch := range f.Arches {
		img, err := image.Image{
			Platform: image.Platform{OS: "linux", Arch: arch}, Entries: f.Entries, Config: f.Config, Work: work, Compressor: f.Compressor,
		}.Build()
		if err != nil {
			return nil, fmt.Errorf("make image for %s: %w", arch, err)
		}
		images = append(images, img)
	}
	return image.Index(images)
}

// readable lists a directory with world-readable modes, regardless of the checkout's, because OLM unpacks as any user.
func readable(dir, as string) ([]image.Entry, error) {
	var entries []image.Entry
	err := filepath.WalkDir(dir, func(file string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		relative, err := filepath.Rel(dir, file)
		if err != nil {
			return err
		}
		entry := image.Entry{Name: path.Join(as, filepath.ToSlash(relative)), Mode: 0o644, Source: file}
		if d.IsDir() {
			entry = image.Entry{Name: entry.Name, Mode: fs.ModeDir | 0o755}
		}
		entries = append(entries, entry)
		return nil
	})
	return entries, err
}

// withProgram adds an executable file and its parent directories.
func withProgram(entries []image.Entry, name, source string) []image.Entry {
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		entries = image.Put(entries, image.Entry{Name: dir, Mode: fs.ModeDir | 0o755})
	}
	return image.Put(entries, image.Entry{Name: name, Mode: 0o755, Source: source})
}
