// SPDX-License-Identifier: Apache-2.0

package tempserver

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/errorlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// Programs runs mysqld, mysql and mysqldump. Arguments never pass through a shell.
type Programs struct {
	// Dir holds the programs. If it is empty, they are looked up in PATH.
	Dir string
}

// Command returns a command that is killed when ctx ends, and the end of its standard error.
func (p Programs) Command(ctx context.Context, name string, args ...string) (*exec.Cmd, *Output) {
	cmd := exec.CommandContext(ctx, filepath.Join(p.Dir, name), args...) //nolint:gosec // a program of the MySQL image
	output := &Output{server: name == "mysqld"}
	cmd.Stderr, cmd.WaitDelay = output, time.Second
	return cmd, output
}

// Version returns the version of mysqld.
func (p Programs) Version(ctx context.Context) (version.MySQL, error) {
	cmd, output := p.Command(ctx, "mysqld", "--no-defaults", "--version")
	banner, err := cmd.Output()
	if err != nil {
		return version.MySQL{}, output.Explain("read the version of mysqld", err)
	}
	return version.ParseBanner(string(banner))
}

// Output keeps the end of what a program prints.
type Output struct {
	mu   sync.Mutex
	text []byte
	// server is true for the error log of mysqld. cut is true once its beginning is gone.
	server, cut bool
}

// Write implements io.Writer.
func (o *Output) Write(p []byte) (int, error) {
	const limit = 32 << 10
	o.mu.Lock()
	defer o.mu.Unlock()
	o.text = append(o.text, p...)
	if extra := len(o.text) - limit; extra > limit {
		o.text, o.cut = slices.Clone(o.text[extra:]), true
	}
	return len(p), nil
}

// String returns what has been kept.
func (o *Output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return string(o.text)
}

// lines returns what has been kept, without the data in an error log.
func (o *Output) lines() (lines []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	filter := errorlog.Filter{Serving: o.cut}
	for text := range strings.SplitSeq(strings.TrimSpace(string(o.text)), "\n") {
		if o.server {
			text = filter.Next(text).String()
		}
		if text != "" {
			lines = append(lines, text)
		}
	}
	return lines
}

// Explain wraps an error with the program's first error lines, or else its last lines.
func (o *Output) Explain(action string, err error) error {
	const most = 3
	lines := o.lines()
	failures := slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return !strings.Contains(line, "[ERROR]") })
	if len(failures) > 0 {
		lines = failures[:min(len(failures), most)]
	}
	text := strings.Join(lines[max(0, len(lines)-most):], "; ")
	if text == "" {
		return fmt.Errorf("%s: %w", action, err)
	}
	return fmt.Errorf("%s: %s (%w)", action, text, err)
}
