// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
)

func (d *directory) List(ctx context.Context, dir string) ([]Object, error) {
	return d.ListAfter(ctx, dir, "", 0)
}

func (d *directory) ListAfter(ctx context.Context, dir, after string, limit int) ([]Object, error) {
	if err := checkDirectory(dir); err != nil {
		return nil, err
	}
	w := walk{base: d.base, after: after, limit: limit}
	err := d.within(ctx, "list "+dir+"/", func(root *os.Root) error {
		w.root = root
		if err := w.visit(ctx, strings.TrimSuffix(dir, "/")); !errors.Is(err, fs.SkipAll) {
			return err
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return w.objects, nil
}

// walk visits files in key order. It holds only the names in the directories that it is in, and examines only the
// files that it returns. Its methods return fs.SkipAll at the limit.
type walk struct {
	root        *os.Root
	base, after string
	limit       int
	objects     []Object
}

func (w *walk) visit(ctx context.Context, dir string) error {
	opened, err := w.root.OpenRoot(path.Join(w.base, dir) + "/")
	if isAbsent(err) {
		return nil
	} else if err != nil {
		return err
	}
	defer func() { _ = opened.Close() }()
	names, err := w.names(opened, dir)
	if err = errors.Join(err, ctx.Err()); err != nil {
		return err
	}
	// The keys in directory "b" sort after "b-c", so a directory waits until the names have passed "b/".
	var waiting []string
	for _, name := range names {
		key := path.Join(dir, name)
		if waiting, err = w.visitBefore(ctx, waiting, key); err != nil {
			return err
		}
		if waiting, err = w.examine(opened, waiting, key); err != nil {
			return err
		}
	}
	_, err = w.visitBefore(ctx, waiting, "")
	return err
}

// visitBefore visits the waiting directories whose keys sort before next, or all of them if next is empty.
func (w *walk) visitBefore(ctx context.Context, waiting []string, next string) ([]string, error) {
	for last := len(waiting) - 1; last >= 0 && (next == "" || waiting[last]+"/" < next); last-- {
		if err := w.visit(ctx, waiting[last]); err != nil {
			return nil, err
		}
		waiting = waiting[:last]
	}
	return waiting, nil
}

// examine adds a file to the result, or a directory to waiting.
func (w *walk) examine(parent *os.Root, waiting []string, key string) ([]string, error) {
	info, err := parent.Lstat(path.Base(key))
	switch {
	case isAbsent(err):
	case err != nil:
		return nil, err
	case info.IsDir():
		waiting = append(waiting, key)
	case info.Mode().IsRegular() && key > w.after:
		if w.objects = append(w.objects, Object{Key: key, Size: info.Size()}); len(w.objects) == w.limit {
			return nil, fs.SkipAll
		}
	}
	return waiting, nil
}

// names returns the sorted names in a directory that can lead to a key after w.after.
func (w *walk) names(opened *os.Root, dir string) ([]string, error) {
	var names []string
	file, err := opened.Open(".")
	if err == nil {
		names, err = file.Readdirnames(0)
		_ = file.Close()
	}
	if isAbsent(err) {
		return nil, nil
	}
	location := path.Join(w.base, dir)
	names = slices.DeleteFunc(names, func(name string) bool {
		// "0" is the character after the slash, so every key below the name is less than this.
		return isHidden(location, name) || path.Join(dir, name)+"0" <= w.after
	})
	slices.Sort(names)
	return names, err
}
