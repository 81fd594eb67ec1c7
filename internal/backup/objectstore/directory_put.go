// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"
	"time"
)

const (
	// temporaryPrefix starts the name of a file that is being written. These files are all in the store's top
	// directory, so that those of a killed process can be found without walking the store.
	temporaryPrefix = ".keelson-tmp-"
	// abandonedAfter is how long a temporary file must be unmodified before it is deleted.
	abandonedAfter = time.Hour
	// The group has write access, because pods with different user IDs share a volume through their fsGroup.
	fileMode      = 0o660
	directoryMode = 0o770
	// createAttempts bounds the retries when a concurrent Delete removes a new directory that is still empty.
	createAttempts = 100
	copyChunk      = 4 << 20
)

func (d *directory) Put(ctx context.Context, key string, content io.ReaderAt, size int64) error {
	if err := checkKey(key); err != nil {
		return err
	}
	return d.within(ctx, "write "+key, func(root *os.Root) error {
		if err := makeDirectories(root, d.base); err != nil {
			return err
		}
		d.sweep.Do(func() { d.removeAbandoned(root) })
		temporary := path.Join(d.base, temporaryPrefix+rand.Text())
		err := writeFile(ctx, root, temporary, io.NewSectionReader(content, 0, size))
		if err == nil {
			err = moveIntoPlace(root, temporary, path.Join(d.base, key))
		}
		if err != nil {
			_ = root.Remove(temporary)
		}
		return err
	})
}

func writeFile(ctx context.Context, root *os.Root, name string, content *io.SectionReader) (err error) {
	file, err := root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, fileMode)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	_ = file.Chmod(fileMode) // Overrides the umask. Some network file systems do not support it.
	for left := content.Size(); left > 0; left -= copyChunk {
		if err := ctx.Err(); err != nil {
			return err
		}
		if _, err := io.CopyN(file, content, min(left, copyChunk)); err != nil {
			return shortContent(err)
		}
	}
	return file.Sync()
}

// shortContent replaces io.EOF from content that ends before its stated size.
func shortContent(err error) error {
	if errors.Is(err, io.EOF) {
		return fmt.Errorf("the content is shorter than its stated size: %w", io.ErrUnexpectedEOF)
	}
	return err
}

func moveIntoPlace(root *os.Root, temporary, name string) (err error) {
	for range createAttempts {
		if err = makeDirectories(root, path.Dir(name)); err == nil {
			err = root.Rename(temporary, name)
		}
		if !errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	if err != nil {
		return err
	}
	// Every parent is synced, because a concurrent Put may have created it and not synced it yet.
	for name != "." {
		name = path.Dir(name)
		if err := syncDirectory(root, name); err != nil {
			return err
		}
	}
	return nil
}

func makeDirectories(root *os.Root, dir string) error {
	if _, err := root.Stat(dir); dir == "." || !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := makeDirectories(root, path.Dir(dir)); err != nil {
		return err
	}
	err := root.Mkdir(dir, directoryMode)
	if err == nil {
		_ = root.Chmod(dir, directoryMode|fs.ModeSetgid) // As in writeFile.
	}
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	return err
}

func syncDirectory(root *os.Root, name string) error {
	dir, err := root.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// removeAbandoned deletes the temporary files of killed processes. It ignores errors: the next process tries again.
func (d *directory) removeAbandoned(root *os.Root) {
	entries, _ := fs.ReadDir(root.FS(), d.base)
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), temporaryPrefix) {
			continue
		}
		info, err := entry.Info()
		if err == nil && time.Since(info.ModTime()) > abandonedAfter { // file times are real time
			_ = root.Remove(path.Join(d.base, entry.Name()))
		}
	}
}
