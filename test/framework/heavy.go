// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"slices"
	"strings"
)

const heavyProgram = "/tmp/heavy"

// Heavy is test/heavy in an application pod.
type Heavy struct {
	run   shell
	flags []string
}

// Heavy installs test/heavy in a container. The flags apply to all of its commands, and must include -host.
func (k *Kubernetes) Heavy(ctx context.Context, c Container, flags ...string) (Heavy, error) {
	h := Heavy{k.shellIn(c), flags}
	return h, h.run.install(ctx, heavyProgram, k.heavy)
}

// With adds flags, which override earlier ones.
func (h Heavy) With(flags ...string) Heavy { return Heavy{h.run, slices.Concat(h.flags, flags)} }

// Prepare creates and fills the tables, and describes their size.
func (h Heavy) Prepare(ctx context.Context) (string, error) {
	out, err := h.execute(ctx, "prepare")
	return out[strings.LastIndex(out, "\n")+1:], err // the other lines are the progress of go-tpc
}

// Check verifies the consistency conditions of the tables.
func (h Heavy) Check(ctx context.Context) error {
	_, err := h.execute(ctx, "check")
	return err
}

func (h Heavy) execute(ctx context.Context, command string) (string, error) {
	return h.run(ctx, nil, slices.Concat([]string{heavyProgram}, h.flags, []string{command})...)
}

// HeavyRun is a running workload.
type HeavyRun struct{ process }

// Start starts the clients.
func (h Heavy) Start(ctx context.Context) (HeavyRun, error) {
	p, err := h.run.start(ctx, heavyProgram, slices.Concat(h.flags, []string{"run"})...)
	return HeavyRun{p}, err
}

// AwaitRound waits until each activity of the workload has succeeded once more.
func (r HeavyRun) AwaitRound(ctx context.Context) error {
	const script = `touch "$0.round"; for n in $(seq 480); do
		[ ! -e "$0.ended" ] || { echo "the workload has exited: $(cat "$0.err")" >&2; exit 1; }
		[ -e "$0.round" ] || exit 0
		sleep 0.5
	done; echo "an activity of the workload has not succeeded for four minutes" >&2; exit 1`
	_, err := r.run(ctx, nil, "sh", "-c", script, r.until)
	return err
}

// Stop stops the clients and returns their counts. It fails if the server has refused a statement, or if the history of
// the compare-and-set operations is not linearizable.
func (r HeavyRun) Stop(ctx context.Context) (string, error) {
	if err := r.stop(ctx); err != nil {
		return "", err
	}
	return r.wait(ctx)
}
