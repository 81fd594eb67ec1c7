// SPDX-License-Identifier: Apache-2.0

package staging

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/keelson-dev/mysql-operator/internal/support/linux"
)

const (
	// verified is the name of a complete data directory.
	verified = "verified"
	// taken is a directory that exists until the instance has started on the data. Return puts the data into it.
	taken = "taken"
)

// Begin deletes what earlier attempts have left, and returns the directory of a new one.
func Begin(root string) (attempt string, err error) {
	if err := Clear(root); err != nil {
		return "", err
	}
	if attempt, err = os.MkdirTemp(root, "attempt-"); err != nil {
		return "", fmt.Errorf("create the staging directory: %w", err)
	}
	return attempt, nil
}

// Publish offers a data directory, which is in the directory of an attempt and has been shut down cleanly.
func Publish(datadir string) error {
	root, err := os.Open(filepath.Dir(filepath.Dir(datadir)))
	if err != nil {
		return fmt.Errorf("open the staging directory: %w", err)
	}
	if err = linux.SyncFileSystem(root); err == nil {
		err = os.Rename(datadir, filepath.Join(root.Name(), verified))
	}
	if err := errors.Join(err, root.Sync(), root.Close()); err != nil {
		return fmt.Errorf("store the restored data: %w", err)
	}
	return nil
}

// End deletes the directory of an attempt, and its result unless that has been taken. The result of a later attempt
// stays, because that attempt has removed this directory.
func End(attempt string) error {
	err := os.Rename(filepath.Join(filepath.Dir(attempt), verified), filepath.Join(attempt, verified))
	return errors.Join(ignoreMissing(err), os.RemoveAll(attempt))
}

// Take moves the data directory that was published or returned. Keep or Return must follow.
func Take(root, to string) error {
	err := os.MkdirAll(filepath.Join(root, taken), 0o750)
	if err == nil {
		err = os.Rename(filepath.Join(root, verified), to)
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = os.Rename(filepath.Join(root, taken, verified), to)
	}
	if err != nil {
		return fmt.Errorf("take the verified data of the restore Job: %w", err)
	}
	return nil
}

// Return undoes Take, so that an interrupted start does not repeat the restore. It does nothing after Keep, or once
// another attempt has begun.
func Return(root, from string) error {
	if err := ignoreMissing(os.Rename(from, filepath.Join(root, taken, verified))); err != nil {
		return fmt.Errorf("keep the restored data for another start: %w", err)
	}
	return nil
}

// Keep makes Take final.
func Keep(root string) error { return os.RemoveAll(filepath.Join(root, taken)) }

// Clear empties the staging directory, which need not exist. The directory stays, because a Job may have mounted it.
func Clear(root string) error {
	entries, err := os.ReadDir(root)
	err = ignoreMissing(err)
	for _, entry := range entries {
		deleted := filepath.Join(root, "deleted-"+rand.Text())
		err = errors.Join(err, ignoreMissing(os.Rename(filepath.Join(root, entry.Name()), deleted)), os.RemoveAll(deleted))
	}
	if err != nil {
		return fmt.Errorf("empty the staging directory: %w", err)
	}
	return nil
}

func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
