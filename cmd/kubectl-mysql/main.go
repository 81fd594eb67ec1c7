// SPDX-License-Identifier: Apache-2.0

// Command kubectl-mysql is the kubectl plugin: `kubectl mysql`.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/utils/clock"

	"github.com/keelson-dev/mysql-operator/internal/plugin"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// version is set by the linker (-X main.version=…).
var version = "dev"

func main() { os.Exit(run()) }

func run() int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	// After a signal, client-go would log an error for each stream that is closed, and for standard error also after a
	// timeout that the command handles.
	report := runtime.ErrorHandlers[0]
	runtime.ErrorHandlers[0] = func(caller context.Context, err error, message string, values ...any) {
		if ctx.Err() == nil && message != "Copying stderr failed" {
			report(caller, err, message, values...)
		}
	}
	tool := cli.Tool{
		Streams:     genericiooptions.IOStreams{In: os.Stdin, Out: os.Stdout, ErrOut: os.Stderr},
		Clock:       clock.RealClock{},
		Version:     version,
		Connect:     cli.Connect,
		ReadMetrics: cli.ReadMetrics,
		Exec:        cli.Exec,
		OpenLog:     cli.OpenLog,
	}
	if err := plugin.Command(tool).ExecuteContext(ctx); err != nil {
		return 1
	}
	return 0
}
