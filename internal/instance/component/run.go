// SPDX-License-Identifier: Apache-2.0

package component

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"google.golang.org/grpc"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/supervisor"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// stopTimeout is how long the manager waits for its components before it exits without them.
const stopTimeout = 5 * time.Second

// Host is the manager that runs the components.
type Host struct {
	Paths  layout.Paths
	Latest func() (*wire.Snapshot, <-chan struct{})
	Ask    func(ctx context.Context, instance string) (*wire.AskReply, error)
	Peer   func(instance string) (*grpc.ClientConn, error)
	Log    logr.Logger

	Report func(change func(*server.Reports))
}

// Run runs all components until ctx is canceled, and then waits for them for at most stopTimeout. It returns no error,
// because no failure of a component may affect the manager.
func (s Set) Run(ctx context.Context, host Host) {
	var running sync.WaitGroup
	connections := &budget{}
	for _, r := range s {
		running.Go(func() { supervise(ctx, r, host, connections) })
	}
	<-ctx.Done()
	stopped := make(chan struct{})
	go func() {
		running.Wait()
		close(stopped)
	}()
	select {
	case <-stopped:
	case <-time.After(stopTimeout):
		host.Log.Info("Exiting although a component has not stopped", "waited", stopTimeout.String())
	}
}

// supervise restarts a component until it succeeds or ctx is canceled.
func supervise(ctx context.Context, r Registration, host Host, connections *budget) {
	log := host.Log.WithName(r.Name)
	var backoff supervisor.Backoff
	for {
		started := time.Now()
		dbs := &pools{paths: host.Paths, budget: connections}
		err := runOnce(ctx, r.Component, Env{Latest: host.Latest, OpenDB: dbs.open, Ask: host.Ask, Peer: host.Peer, Report: host.Report, Log: log})
		dbs.close()
		if err == nil {
			return
		}
		if ctx.Err() != nil {
			if !errors.Is(err, ctx.Err()) {
				log.Error(err, "Component failed while stopping")
			}
			return
		}
		wait := backoff.After(time.Since(started))
		log.Error(err, "Component failed and will be restarted", "after", wait.String())
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		}
	}
}

// runOnce calls Run and converts a panic into an error.
func runOnce(ctx context.Context, c Component, env Env) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v\n%s", r, debug.Stack())
		}
	}()
	return c.Run(ctx, env)
}
