// SPDX-License-Identifier: Apache-2.0

package registry

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
)

// nameAnnotations may carry an image's full name in an archive's index; the first that is set wins.
func nameAnnotations() []string {
	return []string{"io.containerd.image.name", "org.opencontainers.image.ref.name"}
}

// ErrArchive means that a file is not an OCI archive with named images.
var ErrArchive = errors.New("not an OCI archive with a named image")

// ErrPublished means that a tag already refers to a different image.
var ErrPublished = errors.New("published already, with other content")

// Store is a registry whose directory is accessible.
type Store struct {
	Address string
	Dir     string
}

// Load loads every image of an OCI archive into the registry and returns their names. Blobs are written directly to the
// registry's directory, so that large layers do not pass through its memory.
func (s Store) Load(ctx context.Context, archive string) ([]string, error) {
	work, err := os.MkdirTemp(s.Dir, "load-")
	if err != nil {
		return nil, fmt.Errorf("create work directory: %w", err)
	}
	defer func() { _ = os.RemoveAll(work) }()
	if err := s.unpack(archive, work); err != nil {
		return nil, fmt.Errorf("unpack %s: %w", archive, err)
	}
	index, err := layout.ImageIndexFromPath(work)
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrArchive, archive, err)
	}
	manifest, err := index.IndexManifest()
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrArchive, archive, err)
	}
	var names []string
	for _, descriptor := range manifest.Manifests {
		image := imageName(descriptor)
		if image == "" {
			continue
		}
		if err := s.push(ctx, index, descriptor, image); err != nil {
			return nil, fmt.Errorf("load %s: %w", image, err)
		}
		names = append(names, image)
	}
	if len(names) == 0 {
		return nil, fmt.Errorf("%w: %s", ErrArchive, archive)
	}
	return names, nil
}

func imageName(d v1.Descriptor) string {
	for _, key := range nameAnnotations() {
		if value := d.Annotations[key]; strings.Contains(value, "/") {
			return value
		}
	}
	return ""
}

func (s Store) push(ctx context.Context, index v1.ImageIndex, d v1.Descriptor, image string) error {
	wanted, err := name.ParseReference(image)
	if err != nil {
		return fmt.Errorf("parse name: %w", err)
	}
	target, err := name.ParseReference(s.Address+"/"+wanted.Context().RepositoryStr()+":"+wanted.Identifier(), name.Insecure)
	if err != nil {
		return fmt.Errorf("parse name: %w", err)
	}
	return write(target, index, d, remote.WithContext(ctx))
}

func write(target name.Reference, index v1.ImageIndex, d v1.Descriptor, options ...remote.Option) error {
	if d.MediaType.IsIndex() {
		child, err := index.ImageIndex(d.Digest)
		if err != nil {
			return fmt.Errorf("read index: %w", err)
		}
		return remote.WriteIndex(target, child, options...)
	}
	child, err := index.Image(d.Digest)
	if err != nil {
		return fmt.Errorf("read image: %w", err)
	}
	return remote.Write(target, child, options...)
}

// Pusher pushes images to any registry.
type Pusher struct {
	Keys    authn.Keychain
	Replace bool // overwrite an existing tag instead of returning ErrPublished
}

// Push pushes the only image of an OCI archive under its own name, and returns the name.
func (p Pusher) Push(ctx context.Context, archive string) (string, error) {
	work, err := os.MkdirTemp("", "push-")
	if err != nil {
		return "", fmt.Errorf("create work directory: %w", err)
	}
	defer func() { _ = os.RemoveAll(work) }()
	index, content, err := Open(archive, work)
	if err != nil {
		return "", err
	}
	to := imageName(content)
	target, err := name.ParseReference(to)
	if err != nil {
		return "", fmt.Errorf("parse name: %w", err)
	}
	options := []remote.Option{remote.WithContext(ctx), remote.WithAuthFromKeychain(p.Keys)}
	if !p.Replace {
		err = isFree(target, content.Digest, options...)
	}
	if err == nil {
		err = write(target, index, content, options...)
	}
	if err != nil {
		return "", fmt.Errorf("push %s: %w", to, err)
	}
	return to, nil
}

// Open unpacks an OCI archive into the directory work. It returns the archive's index and its only entry.
func Open(archive, work string) (v1.ImageIndex, v1.Descriptor, error) {
	s := Store{Dir: filepath.Join(work, "store")}
	if err := os.MkdirAll(BlobDir(s.Dir), 0o755); err != nil {
		return nil, v1.Descriptor{}, fmt.Errorf("create work directory: %w", err)
	}
	if err := s.unpack(archive, work); err != nil {
		return nil, v1.Descriptor{}, fmt.Errorf("unpack %s: %w", archive, err)
	}
	index, err := layout.ImageIndexFromPath(work)
	if err != nil {
		return nil, v1.Descriptor{}, fmt.Errorf("%w: %s: %w", ErrArchive, archive, err)
	}
	manifest, err := index.IndexManifest()
	if err != nil {
		return nil, v1.Descriptor{}, fmt.Errorf("%w: %s: %w", ErrArchive, archive, err)
	}
	if len(manifest.Manifests) != 1 {
		return nil, v1.Descriptor{}, fmt.Errorf("%w: %s holds %d images", ErrArchive, archive, len(manifest.Manifests))
	}
	return index, manifest.Manifests[0], nil
}

// isFree returns an error if the tag refers to an image with a different digest.
func isFree(tag name.Reference, digest v1.Hash, options ...remote.Option) error {
	there, err := remote.Head(tag, options...)
	var answer *transport.Error
	// Some registries deny access to a repository that does not exist yet. Without read access the push fails anyway.
	missing := []int{http.StatusNotFound, http.StatusUnauthorized, http.StatusForbidden}
	if errors.As(err, &answer) && slices.Contains(missing, answer.StatusCode) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("check for an existing tag: %w", err)
	}
	if there.Digest != digest {
		return fmt.Errorf("%w: %s", ErrPublished, there.Digest)
	}
	return nil
}

// unpack puts the archive's blobs into the registry and makes work a layout directory over them.
func (s Store) unpack(archive, work string) error {
	f, err := os.Open(archive)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	blobs, err := filepath.Abs(filepath.Join(s.Dir, "blobs"))
	if err != nil {
		return err
	}
	if err := os.Symlink(blobs, filepath.Join(work, "blobs")); err != nil {
		return err
	}
	entries := tar.NewReader(f)
	for {
		entry, err := entries.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if err := s.unpackEntry(entry, entries, work); err != nil {
			return err
		}
	}
}

// unpackEntry stores a blob or a metadata file of the archive, and ignores other entries.
func (s Store) unpackEntry(entry *tar.Header, content io.Reader, work string) error {
	dir, file := path.Split(path.Clean(entry.Name))
	switch {
	case entry.Typeflag != tar.TypeReg:
		return nil
	case dir == "blobs/sha256/":
		return writeBlob(filepath.Join(BlobDir(s.Dir), file), file, content)
	case dir == "" && (file == "index.json" || file == "oci-layout"):
		return writeFile(filepath.Join(work, file), content)
	}
	return nil
}

// writeBlob stores a blob after verifying its digest.
func writeBlob(target, digest string, content io.Reader) error {
	if _, err := os.Stat(target); err == nil {
		return nil
	}
	temporary, err := os.CreateTemp(filepath.Dir(target), ".load-")
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(temporary.Name()) }()
	got, _, err := v1.SHA256(io.TeeReader(content, temporary))
	if err := errors.Join(err, temporary.Close()); err != nil {
		return err
	}
	if got.Hex != digest {
		return fmt.Errorf("blob %s has digest %s", digest, got.Hex)
	}
	if err := os.Chmod(temporary.Name(), 0o644); err != nil {
		return err
	}
	return os.Rename(temporary.Name(), target)
}

func writeFile(target string, content io.Reader) error {
	f, err := os.Create(target)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	return errors.Join(err, f.Close())
}
