// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
)

// spool passes what produce has written to consume, through a file.
func (r Runner) spool(produce func(io.Writer) error, consume func(io.Reader) error) error {
	return r.withSpoolFile(func(file *spoolFile) error {
		if err := file.fill(produce); err != nil {
			return err
		}
		return consume(file)
	})
}

// spoolConcurrently is spool with both functions running at once. Unlike with a pipe, produce never waits for consume.
// The reader ends with the error of produce, and produce is canceled when consume returns.
func (r Runner) spoolConcurrently(ctx context.Context, produce func(context.Context, io.Writer) error, consume func(io.Reader) error) error {
	return r.withSpoolFile(func(file *spoolFile) error {
		ctx, cancel := context.WithCancel(ctx)
		var producing sync.WaitGroup
		producing.Go(func() { _ = file.fill(func(to io.Writer) error { return produce(ctx, to) }) }) // file keeps the error
		err := consume(file)
		cancel()
		producing.Wait()
		return cmp.Or(err, file.err)
	})
}

func (r Runner) withSpoolFile(use func(*spoolFile) error) error {
	file, err := os.CreateTemp(r.Task.WorkDir, "spool")
	if err != nil {
		return fmt.Errorf("create a temporary file: %w", err)
	}
	defer func() { _, _ = file.Close(), os.Remove(file.Name()) }() // the directory is deleted anyway
	return use(&spoolFile{file: file, grown: make(chan struct{}, 1)})
}

// spoolFile has one writer, and one reader that waits for it.
type spoolFile struct {
	file *os.File
	read int64
	// grown receives a value after a write. It is closed when the writer has ended with err.
	grown chan struct{}
	err   error
}

func (s *spoolFile) fill(produce func(io.Writer) error) error {
	defer close(s.grown)
	s.err = produce(s)
	return s.err
}

func (s *spoolFile) Write(p []byte) (int, error) {
	n, err := s.file.Write(p)
	select {
	case s.grown <- struct{}{}:
	default:
	}
	return n, err
}

func (s *spoolFile) Read(p []byte) (int, error) {
	for writing := true; ; _, writing = <-s.grown {
		n, err := s.file.ReadAt(p, s.read)
		s.read += int64(n)
		switch {
		case !errors.Is(err, io.EOF):
			return n, err
		case n > 0:
			return n, nil
		case !writing:
			return 0, cmp.Or(s.err, io.EOF)
		}
	}
}
