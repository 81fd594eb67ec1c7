// SPDX-License-Identifier: Apache-2.0

package watchdog

import (
	"context"
	"io"
	"os/exec"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestRunEndsOnlyATaskWithoutProgress(t *testing.T) {
	const week = 7 * 24 * time.Hour
	at := func(stage string, bytes, transferred int64) Sample {
		return Sample{Stage: stage, Bytes: bytes, Transferred: transferred}
	}
	for name, test := range map[string]struct {
		sample func(minute int64) Sample
		want   time.Duration
	}{
		"a slow upload":          {func(m int64) Sample { return at(task.StageUploading, m/50, 0) }, week},
		"one long statement":     {func(m int64) Sample { return at(task.StageReplaying, 5, m<<20) }, week},
		"serving restored data":  {func(int64) Sample { return at(task.StageServing, 0, 0) }, week},
		"a hang with idle I/O":   {func(m int64) Sample { return at(task.StageUploading, 5, m<<16) }, time.Hour + time.Minute},
		"a hang after 100 hours": {func(m int64) Sample { return at(task.StageCloning, min(m, 6000), 0) }, 110 * time.Hour},
		"unknown I/O":            {func(int64) Sample { return at(task.StageChecking, 0, -1) }, 24*time.Hour + time.Minute},
		"a growing estimate": {func(m int64) Sample {
			return Sample{Stage: task.StageUploading, SecondsLeft: m}
		}, time.Hour + time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			err := Run(t.Context(), func() Sample { return test.sample(int64(time.Since(began).Minutes())) }, func(ctx context.Context) error {
				select {
				case <-ctx.Done():
					return ctx.Err()
				case <-time.After(week):
					return nil
				}
			})
			stalled := err != nil && strings.Contains(err.Error(), "made no progress")
			if took := time.Since(began); took != test.want || stalled != (test.want != week) {
				t.Errorf("%s: ended after %s with %v; want %s", name, took, err, test.want)
			}
		})
	}
}

func TestRunReturnsWhenTheTaskIgnoresCancellation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mount := make(chan error)
		defer close(mount)
		if Run(t.Context(), func() Sample { return Sample{} }, func(context.Context) error { return <-mount }) == nil {
			t.Error("a task that hangs has succeeded")
		}
	})
}

func TestTransferredCountsTheWorkOfAChildAlone(t *testing.T) {
	child := exec.CommandContext(t.Context(), "cat")
	in, errIn := child.StdinPipe()
	out, errOut := child.StdoutPipe()
	if err := child.Start(); err != nil || errIn != nil || errOut != nil {
		t.Fatal(err, errIn, errOut)
	}
	defer func() { _, _ = in.Close(), child.Wait() }()
	go func() { _, _ = in.Write(make([]byte, minTransfer)) }()
	if _, err := io.CopyN(io.Discard, out, minTransfer); err != nil {
		t.Fatal(err)
	}
	if got := Transferred(); got < minTransfer || got > 3*minTransfer {
		t.Errorf("Transferred() = %d after a child has read and written %d bytes", got, minTransfer)
	}
}
