// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/backup/engine"
	"github.com/keelson-dev/mysql-operator/internal/instance/install"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/worker"
)

// runTask runs the task of a backup, restore, drill, archiver, import or site pod.
func runTask(args []string) error {
	flags := flag.NewFlagSet(task.Command, flag.ContinueOnError)
	into := flags.String("install", "", "copy this binary into a directory and exit, as the pod's init container")
	address := flags.String("status-address", ":"+strconv.Itoa(task.StatusPort), "address at which the status is served")
	result := flags.String("result-file", corev1.TerminationMessagePathDefault, "file that receives the final status")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if *into != "" {
		binary, err := os.Executable()
		if err != nil {
			return fmt.Errorf("find this binary: %w", err)
		}
		return install.Binary(binary, *into)
	}
	t, err := task.Decode(os.Getenv(task.Env))
	if err != nil {
		return err
	}
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer cancel()
	runner := engine.Runner{Task: t, Report: &task.Reporter{}, Log: logr.FromSlogHandler(slog.NewJSONHandler(os.Stdout, nil))}
	code := worker.Of(t.Kind)
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", *address)
	if err != nil {
		return fmt.Errorf("listen for the operator: %w", err)
	}
	if code.Serve != nil {
		return code.Serve(ctx, runner, listener)
	}
	server := serveStatus(listener, runner.Report)
	if err = code.Run(ctx, runner); runner.Report.Status().NeedsOtherJob(runner.Task.Kind) {
		awaitReplacement(ctx)
	}
	return errors.Join(err, os.WriteFile(*result, runner.Report.Status().TerminationMessage(), 0o600), server.Close())
}

// awaitReplacement gives the operator time to read the status and delete the Job. If the pod failed first, a normal
// restore would raise the warning of a failed Job. It must not succeed either, which would count as a restore.
func awaitReplacement(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(time.Minute):
	}
}

func serveStatus(listener net.Listener, report *task.Reporter) *http.Server {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+task.StatusPath, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if err := json.NewEncoder(w).Encode(report.Status()); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError) // the operator asks again
		}
	})
	server := &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = server.Serve(listener) }() // it returns when the server is closed
	return server
}
