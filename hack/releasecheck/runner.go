// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"
)

// runner runs checks at one commit.
type runner struct {
	output    io.Writer
	commit    string
	store     store
	histories map[string]history
	// sharesCluster is true if consecutive checks may use one development cluster.
	sharesCluster bool
}

// runAll runs the checks that have not passed. A failed check does not stop it.
func (r *runner) runAll(ctx context.Context, checks []check) error {
	var ran, usable bool
	var err error
	for _, c := range checks {
		if r.histories[c.name].result() == passed {
			continue
		}
		ran = true
		if err = r.run(ctx, c, usable && c.needsCluster()); err != nil {
			break
		}
		// A failed test can leave a fault behind.
		usable = r.sharesCluster && c.needsCluster() && r.histories[c.name].result() == passed
	}
	if ran {
		err = errors.Join(err, purge(context.WithoutCancel(ctx)))
	}
	return err
}

// run records one run of a check, without the tests that have passed.
func (r *runner) run(ctx context.Context, c check, keepsCluster bool) error { //nolint:revive // decided by runAll
	began, earlier := time.Now(), r.histories[c.name]
	if !keepsCluster {
		if err := purge(ctx); err != nil {
			return err
		}
	}
	directory := r.store.directory(c, earlier)
	log, err := begin(directory)
	if err != nil {
		return err
	}
	r.printf("%s %s: running, with its output in %s\n", began.Format(time.TimeOnly), c.name, log.Name())
	a, err := execute(ctx, log, directory, c.command(earlier.passedTests(c)))
	if err = errors.Join(err, log.Close(), r.unchanged(context.WithoutCancel(ctx))); err != nil {
		return fmt.Errorf("%s has no result: %w", c.name, err)
	}
	if a.Result == passed && !append(earlier, a).isComplete(c) {
		a.Result = failed
	}
	a.Seconds = time.Since(began).Seconds()
	r.histories[c.name] = append(earlier, a)
	if a.Result == failed {
		r.printf("%s", tail(log.Name()))
	}
	r.printf("%s%s: %s after %.1f minutes\n", a.summary(), c.name, a.Result, a.Seconds/60)
	return errors.Join(save(directory, a), context.Cause(ctx))
}

// execute calls make, and returns the results of its tests.
func execute(ctx context.Context, log *os.File, directory string, arguments []string) (attempt, error) {
	cmd := makeCommand(ctx, append(arguments, "RESULTS="+directory)...)
	cmd.Stdout, cmd.Stderr = log, log
	if _, err := fmt.Fprintln(log, cmd); err != nil {
		return attempt{}, fmt.Errorf("write the log: %w", err)
	}
	if err := cmd.Start(); err != nil {
		return attempt{}, fmt.Errorf("start make: %w", err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	a := attempt{Result: passed}
	select {
	case err := <-ended:
		if err != nil {
			a.Result = failed
		}
	case <-ctx.Done():
		// The results are read first, because an interrupted soak test ends early and passes.
		defer func() { <-ended }()
	}
	if ctx.Err() != nil {
		a.Result = interrupted
	}
	var err error
	a.Tests, err = readTests(directory)
	return a, err
}

// unchanged returns an error if a result would not be that of the commit.
func (r *runner) unchanged(ctx context.Context) error {
	now, err := cleanCommit(ctx)
	if err == nil && now != r.commit {
		return fmt.Errorf("the checkout has moved from %.8s to %.8s; run the release check again", r.commit, now)
	}
	return err
}

func (r *runner) printf(format string, arguments ...any) {
	_, _ = fmt.Fprintf(r.output, format, arguments...) // the results are also in the store
}

// cleanCommit returns the commit of a checkout without changes.
func cleanCommit(ctx context.Context) (string, error) {
	commit, err := exec.CommandContext(ctx, "git", "rev-parse", "HEAD").Output()
	if err != nil {
		return "", fmt.Errorf("read the commit: %w", err)
	}
	changes, err := exec.CommandContext(ctx, "git", "status", "--porcelain", "--untracked-files=normal").Output()
	if err != nil {
		return "", fmt.Errorf("read the state of the checkout: %w", err)
	}
	if len(changes) > 0 {
		return "", fmt.Errorf("the checkout has changes; commit them, because results belong to a commit:\n%s", changes)
	}
	return strings.TrimSpace(string(commit)), nil
}

// purge removes the development clusters of all checks, because a killed check leaves its own behind.
func purge(ctx context.Context) error {
	for _, name := range []string{"release", "release-west", "olm", "strict"} {
		if out, err := makeCommand(ctx, "cluster-down", "PURGE=1", "DEVCLUSTER_NAME="+name).CombinedOutput(); err != nil {
			return fmt.Errorf("remove the development cluster %s: %w\n%s", name, err, out)
		}
	}
	return nil
}

func makeCommand(ctx context.Context, arguments ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "make", append([]string{"--no-print-directory", "--jobs=1"}, arguments...)...)
	cmd.Env = append(os.Environ(), "DEVCLUSTER_NAME=release") // unlike an argument, this lets test-olm name its own
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	return cmd
}

// tail returns the last lines of a file.
func tail(name string) string {
	content, err := os.ReadFile(name)
	if err != nil {
		return err.Error() + "\n"
	}
	lines := strings.SplitAfter(string(content), "\n")
	return strings.Join(lines[max(0, len(lines)-100):], "")
}
