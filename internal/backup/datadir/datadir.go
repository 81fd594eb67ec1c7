// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
)

// copyBuffer is large so that a file is moved with few system calls.
const copyBuffer = 1 << 20

// disposable reports whether mysqld recreates an entry, or must not find it on another server.
func disposable(name string) bool {
	patterns := []string{
		"auto.cnf", "mysqld-auto.cnf", "ibtmp1", "ib_buffer_pool", "#innodb_temp", "#clone", "#ib_*.dblwr",
		"#innodb_redo/*_tmp", "relay.*",
	}
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		matched, _ := path.Match(pattern, name) // the patterns are valid
		return matched
	})
}

func walk(directory string, visit func(name string, info fs.FileInfo) error) error {
	return fs.WalkDir(os.DirFS(directory), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
			return err
		case disposable(name) && entry.IsDir():
			return fs.SkipDir
		case disposable(name):
			return nil
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		return visit(name, info)
	})
}

// Size returns the number of bytes in the files that an Archive would hold. The server may be running.
func Size(directory string) (int64, error) {
	for {
		var size int64
		err := walk(directory, func(_ string, info fs.FileInfo) error {
			if info.Mode().IsRegular() {
				size += info.Size()
			}
			return nil
		})
		if _, statErr := os.Stat(directory); statErr != nil || !errors.Is(err, fs.ErrNotExist) {
			return size, err
		}
		// A running server has renamed a redo log file during the walk.
	}
}

// Unpack creates a data directory from a tar stream. No entry can be written outside it.
func Unpack(from io.Reader, directory string) error {
	if err := os.Mkdir(directory, 0o750); err != nil {
		return fmt.Errorf("create the data directory: %w", err)
	}
	root, err := os.OpenRoot(directory)
	if err != nil {
		return fmt.Errorf("open the data directory: %w", err)
	}
	defer func() { _ = root.Close() }() // nothing was written through it that is still open
	archive, buffer := tar.NewReader(from), make([]byte, copyBuffer)
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = unpackEntry(root, header, archive, buffer)
		}
		if err != nil {
			return fmt.Errorf("unpack the data directory: %w", err)
		}
	}
}

func unpackEntry(root *os.Root, header *tar.Header, content io.Reader, buffer []byte) error {
	if header.Typeflag == tar.TypeDir {
		return root.MkdirAll(path.Clean(header.Name), 0o750)
	}
	if header.Typeflag != tar.TypeReg {
		return fmt.Errorf("%s is not a regular file", header.Name)
	}
	file, err := root.OpenFile(header.Name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o640)
	if err != nil {
		return err
	}
	// Hiding the file's ReadFrom makes CopyBuffer use the buffer.
	_, err = io.CopyBuffer(struct{ io.Writer }{file}, content, buffer)
	return errors.Join(err, file.Close())
}
