// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"time"
)

// buildOnce returns a function that builds a static binary of test/<name> when it is first called.
func buildOnce(name string) func() ([]byte, error) {
	return sync.OnceValues(func() ([]byte, error) {
		binary, err := build(context.Background(), name)
		if err != nil {
			return nil, fmt.Errorf("build test/%s: %w", name, err)
		}
		return binary, nil
	})
}

func build(ctx context.Context, name string) ([]byte, error) {
	module, err := here(ctx, nil, "go", "env", "GOMOD")
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	binary := filepath.Join(dir, name)
	command := exec.CommandContext(ctx, "go", "build", "-trimpath", "-ldflags", "-s -w", "-o", binary, ".")
	command.Dir, command.Env = filepath.Join(filepath.Dir(module), "test", name), append(os.Environ(), "CGO_ENABLED=0")
	if out, err := command.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%w: %s", err, out)
	}
	return os.ReadFile(binary)
}

// shell runs a command in a container or on this machine and returns its standard output.
type shell func(ctx context.Context, stdin io.Reader, command ...string) (string, error)

func (k *Kubernetes) shellIn(c Container) shell {
	return func(ctx context.Context, stdin io.Reader, command ...string) (string, error) {
		return k.Execute(ctx, c, stdin, command...)
	}
}

// install writes a program, which may replace one that is running.
func (run shell) install(ctx context.Context, program string, content func() ([]byte, error)) error {
	binary, err := content()
	if err == nil {
		_, err = run(ctx, bytes.NewReader(binary), "sh", "-c", `cat > "$0.new" && chmod +x "$0.new" && mv "$0.new" "$0"`, program)
	}
	return err
}

// process is a program with the flag -until that runs in the background.
type process struct {
	run   shell
	until string // creating this file stops it; its output files have this prefix
}

func (run shell) start(ctx context.Context, program string, arguments ...string) (process, error) {
	const script = `{ "$@" >"$0.out" 2>"$0.err"; echo $? >"$0.new"; mv "$0.new" "$0.ended"; } </dev/null >/dev/null 2>&1 &`
	p := process{run, filepath.Join(filepath.Dir(program), fmt.Sprintf("stop-%d", time.Now().UnixNano()))}
	_, err := run(ctx, nil, append([]string{"sh", "-c", script, p.until, program, "-until", p.until}, arguments...)...)
	return p, err
}

func (p process) stop(ctx context.Context) error {
	_, err := p.run(ctx, nil, "touch", p.until)
	return err
}

// wait returns the standard output of the process after it has exited.
func (p process) wait(ctx context.Context) (string, error) {
	const script = `until [ -e "$0.ended" ]; do sleep 0.2; done; cat "$0.out"; cat "$0.err" >&2; exit "$(cat "$0.ended")"`
	return p.run(ctx, nil, "sh", "-c", script, p.until)
}
