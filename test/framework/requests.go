// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// Requests is a running test/requests, or another program with the same output.
type Requests struct {
	process
	// read is the number of lines that Settle has returned.
	read int
}

// Requests starts test/requests in a container. The arguments must include -host.
func (k *Kubernetes) Requests(ctx context.Context, c Container, arguments ...string) (*Requests, error) {
	return startRequests(ctx, k.shellIn(c), "/tmp", k.requests, arguments...)
}

// RequestsFromHere starts a shell script on this machine in place of test/requests. Its files are written to dir.
func RequestsFromHere(ctx context.Context, dir, script string, arguments ...string) (*Requests, error) {
	return startRequests(ctx, here, dir, func() ([]byte, error) { return []byte("#!/bin/sh\n" + script), nil }, arguments...)
}

func startRequests(ctx context.Context, run shell, dir string, content func() ([]byte, error), arguments ...string) (*Requests, error) {
	program := filepath.Join(dir, "requests")
	if err := run.install(ctx, program, content); err != nil {
		return nil, err
	}
	p, err := run.start(ctx, program, arguments...)
	return &Requests{process: p}, err
}

// Request is one line of the output.
type Request struct {
	Number int64
	End    time.Time
	// Wait is the request's duration without its own work.
	Wait time.Duration
	// Error is empty if the request succeeded.
	Error string
}

// Outcome describes the requests of a period.
type Outcome struct {
	Requests []Request
	// Errors holds the error of each failed request.
	Errors []string
	// Gap is the longest time in which no request succeeded.
	Gap time.Duration
}

// Settle waits until the next 100 requests in a row have succeeded, and returns the outcome since its last call.
func (r *Requests) Settle(ctx context.Context) (Outcome, error) {
	return r.SettleAfter(ctx, 100)
}

// SettleAfter is Settle for another number of requests.
func (r *Requests) SettleAfter(ctx context.Context, inARow int) (Outcome, error) {
	const script = `touch "$0.out"; enough=$(($(wc -l < "$0.out") + $2)); for n in $(seq 400); do
		[ ! -e "$0.ended" ] || { echo "the clients have exited: $(cat "$0.err")" >&2; exit 1; }
		now=$(wc -l < "$0.out")
		if [ "$now" -ge $enough ] && ! sed -n "$((now - $2 + 1)),${now}p" "$0.out" | grep -q ' '; then exec sed -n "$1,${now}p" "$0.out"; fi
		sleep 0.3
	done; echo "requests still fail or wait after two minutes: $(tail -n 1 "$0.out")" >&2; exit 1`
	out, err := r.run(ctx, nil, "sh", "-c", script, r.until, strconv.Itoa(r.read+1), strconv.Itoa(inARow))
	if err != nil {
		return Outcome{}, err
	}
	lines := strings.Split(out, "\n")
	r.read += len(lines)
	return outcomeOf(lines)
}

func outcomeOf(lines []string) (o Outcome, err error) {
	var last time.Time
	for _, line := range lines {
		var r Request
		var end, wait int64
		if _, err := fmt.Sscanf(line, "%d,%d,%d", &end, &r.Number, &wait); err != nil {
			return o, fmt.Errorf("read the result %q of a request: %w", line, err)
		}
		r.End, r.Wait = time.UnixMilli(end), time.Duration(wait)*time.Millisecond
		_, r.Error, _ = strings.Cut(line, " ")
		o.Requests = append(o.Requests, r)
		switch {
		case r.Error != "":
			o.Errors = append(o.Errors, r.Error)
			continue
		case !last.IsZero():
			o.Gap = max(o.Gap, r.End.Sub(last))
		}
		last = r.End
	}
	return o, nil
}

// Finish stops the clients, and returns the outcome since the last call of Settle.
func (r *Requests) Finish(ctx context.Context) (Outcome, error) {
	if err := r.stop(ctx); err != nil {
		return Outcome{}, err
	}
	out, err := r.wait(ctx)
	if err != nil {
		return Outcome{}, err
	}
	return outcomeOf(strings.Split(out, "\n")[r.read:])
}

// Stop stops the clients and waits for them.
func (r *Requests) Stop(ctx context.Context) error {
	if err := r.stop(ctx); err != nil {
		return err
	}
	_, err := r.wait(ctx)
	return err
}
