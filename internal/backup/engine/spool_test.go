// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestConcurrentSpoolDeliversEverythingWhileItIsWritten(t *testing.T) {
	r := Runner{Task: task.Task{WorkDir: t.TempDir()}}
	rest := strings.Repeat("0123456789", 100_000)
	arrived, written := make(chan struct{}), make(chan struct{})
	var got []byte
	must(t, r.spoolConcurrently(t.Context(), func(_ context.Context, to io.Writer) error {
		defer close(written)
		_, first := io.WriteString(to, "head")
		<-arrived
		_, second := io.WriteString(to, rest)
		return errors.Join(first, second)
	}, func(from io.Reader) error {
		head := make([]byte, len("head"))
		_, first := io.ReadFull(from, head)
		close(arrived)
		<-written // a pipe would block the writer here
		tail, second := io.ReadAll(from)
		got = slices.Concat(head, tail)
		return errors.Join(first, second)
	}))
	if string(got) != "head"+rest {
		t.Errorf("%d bytes arrived, want the %d that were written", len(got), len("head"+rest))
	}
	if left, err := os.ReadDir(r.Task.WorkDir); len(left) > 0 || err != nil {
		t.Errorf("the files %v are left: %v", left, err)
	}
}

func TestConcurrentSpoolReturnsTheErrorOfTheSideThatFailed(t *testing.T) {
	r, failure := Runner{Task: task.Task{WorkDir: t.TempDir()}}, errors.New("failed")
	var readErr error
	err := r.spoolConcurrently(t.Context(), func(_ context.Context, to io.Writer) error {
		_, err := io.WriteString(to, "half")
		return errors.Join(err, failure)
	}, func(from io.Reader) error {
		_, readErr = io.ReadAll(from)
		return nil
	})
	if !errors.Is(err, failure) || !errors.Is(readErr, failure) {
		t.Errorf("after the writer failed, the result is %v and the reader got %v", err, readErr)
	}
	err = r.spoolConcurrently(t.Context(), func(ctx context.Context, _ io.Writer) error {
		<-ctx.Done()
		return ctx.Err()
	}, func(io.Reader) error { return failure })
	if !errors.Is(err, failure) || errors.Is(err, context.Canceled) {
		t.Errorf("after the reader failed, the result is %v", err)
	}
}
