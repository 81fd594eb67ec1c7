// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"cmp"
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

func (d *directory) ListAfter(ctx context.Context, dir, after string, limit int) (objects []Object, err error) {
	err = d.walk(ctx, dir, after, func(object Object) bool {
		objects = append(objects, object)
		return len(objects) != limit
	})
	if err != nil {
		return nil, err
	}
	return objects, nil
}

func (d *directory) walk(ctx context.Context, dir, after string, yield func(Object) bool) error {
	if err := checkDirectory(dir); err != nil {
		return err
	}
	w := walk{base: d.base, after: after, yield: yield}
	return d.within(ctx, "list "+dir+"/", func(root *os.Root) error {
		w.root = root
		if err := w.visit(ctx, strings.TrimSuffix(dir, "/")); !errors.Is(err, fs.SkipAll) {
			return err
		}
		return nil
	})
}

// walk visits files in key order. It holds only the names in the directories that it is in, and examines only the
// files that it yields. Its methods return fs.SkipAll when yield returns false.
type walk struct {
	root        *os.Root
	base, after string
	yield       func(Object) bool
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
		if waiting, err = w.examine(opened, waiting, key); err != nil || ctx.Err() != nil {
			return cmp.Or(err, ctx.Err())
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

// examine yields a file, or adds a directory to waiting.
func (w *walk) examine(parent *os.Root, waiting []string, key string) ([]string, error) {
	info, err := parent.Lstat(path.Base(key))
	switch {
	case isAbsent(err):
	case err != nil:
		return nil, err
	case info.IsDir():
		waiting = append(waiting, key)
	case info.Mode().IsRegular() && key > w.after:
		if !w.yield(Object{Key: key, Size: info.Size()}) {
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
