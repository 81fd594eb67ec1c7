// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"context"
	"iter"
	"sync/atomic"
)

type listedKey struct{}

// CountListed returns a context in which Objects adds to a counter. Listing a volume transfers no data, so this is the
// only sign of its progress.
func CountListed(ctx context.Context, counter *atomic.Int64) context.Context {
	return context.WithValue(ctx, listedKey{}, counter)
}

// Objects lists a directory after a key ("" for all of it) without holding the whole listing in memory. An error is the
// last value.
func Objects(ctx context.Context, store Store, dir, after string) iter.Seq2[Object, error] {
	counter, _ := ctx.Value(listedKey{}).(*atomic.Int64)
	return func(yield func(Object, error) bool) {
		visit := func(object Object) bool {
			if counter != nil {
				counter.Add(1)
			}
			return yield(object, nil)
		}
		var err error
		if volume, ok := store.(*directory); ok {
			err = volume.walk(ctx, dir, after, visit) // Each page would read all names again.
		} else {
			err = walkPages(ctx, store, dir, after, visit)
		}
		if err != nil {
			yield(Object{}, err)
		}
	}
}

func walkPages(ctx context.Context, store Store, dir, after string, visit func(Object) bool) error {
	const limit = 1000
	for {
		objects, err := store.ListAfter(ctx, dir, after, limit)
		for _, object := range objects {
			if after = object.Key; !visit(object) {
				return nil
			}
		}
		if err != nil || len(objects) < limit {
			return err
		}
	}
}
