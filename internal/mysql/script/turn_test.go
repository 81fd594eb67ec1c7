// SPDX-License-Identifier: Apache-2.0

package script

import (
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
)

func TestLongStatementWaitsForItsTurnAndIsCopiedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		turns := NewTurns()
		other, own := turn{of: turns}, turn{of: turns}
		if err := other.take(t.Context()); err != nil {
			t.Fatal(err)
		}
		s := newScanner(strings.NewReader("DO 1; DO '" + strings.Repeat("x", 15<<20) + "'"))
		s.onLong = func() error { return own.take(t.Context()) }
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		read := make(chan struct{}, 2)
		go func() {
			for _, err := s.next(); err == nil; _, err = s.next() {
				read <- struct{}{}
			}
		}()
		if synctest.Wait(); len(read) != 1 {
			t.Errorf("%d statements were read during the turn of another file", len(read))
		}
		other.release()
		synctest.Wait()
		runtime.ReadMemStats(&after)
		if used := (after.TotalAlloc - before.TotalAlloc) >> 20; len(read) != 2 || used > 64 {
			t.Errorf("%d statements were read with %d MiB", len(read), used)
		}
	})
}
