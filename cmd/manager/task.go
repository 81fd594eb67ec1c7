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
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/agent"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/copier"
	siteagent "github.com/keelson-dev/mysql-operator/internal/follow/site/agent"
	"github.com/keelson-dev/mysql-operator/internal/instance/install"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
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
	run := runner.Run
	switch {
	case t.Kind == task.KindFeed:
		return runAgent(ctx, *address, (&agent.Agent{Task: t, FeedAddress: ":" + strconv.Itoa(naming.PortMySQL), Log: runner.Log}).Run)
	case t.Kind == task.KindSite:
		return runAgent(ctx, *address, (&siteagent.Agent{Task: t, Log: runner.Log}).Run)
	case t.Import != nil:
		run = copier.Runner{Task: t, Report: runner.Report, Log: runner.Log}.Run
	}
	server, err := serveStatus(ctx, *address, runner.Report)
	if err != nil {
		return err
	}
	if err = run(ctx); runner.Report.Status().NeedsOtherVolume() {
		awaitReplacement(ctx)
	}
	return errors.Join(err, os.WriteFile(*result, runner.Report.Status().TerminationMessage(), 0o600), server.Close())
}

func runAgent(ctx context.Context, address string, run func(context.Context, net.Listener) error) error {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err != nil {
		return fmt.Errorf("listen for the operator: %w", err)
	}
	return run(ctx, listener)
}

// awaitReplacement gives the operator time to read the status and delete the Job. If the pod failed first, a normal
// restore would raise the warning of a failed Job. It must not succeed either, which would count as a restore.
func awaitReplacement(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(time.Minute):
	}
}

func serveStatus(ctx context.Context, address string, report *task.Reporter) (*http.Server, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("serve the status: %w", err)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+task.StatusPath, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(report.Status()) // the operator asks again
	})
	server := &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = server.Serve(listener) }() // it returns when the server is closed
	return server, nil
}
