// SPDX-License-Identifier: Apache-2.0

package router

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/relay"
	"github.com/keelson-dev/mysql-operator/internal/observability/routermetrics"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// holdTimeout is how long a session waits for an instance. loginTimeout is MySQL's default.
	holdTimeout, loginTimeout = 30 * time.Second, 10 * time.Second
	// gracePeriod is how long the other sessions wait for a transaction.
	gracePeriod = time.Second
	// lenientStop is how long a stopping router closes only the sessions that a pool would check.
	lenientStop = 10 * time.Second
	// acceptInterval follows an error, such as too many open files.
	acceptInterval = 100 * time.Millisecond
)

// Config has the settings of a router. All are required.
type Config struct {
	Namespace, Cluster string
	// TLSDir has the CA and the router's certificate, as they are named in the cluster's TLS Secret.
	TLSDir      string
	MaxSessions int
	// LookUp returns hosts at which instances may be, and Locate the addresses of one.
	LookUp func(context.Context) ([]string, error)
	Locate func(host string) (manager, mysql string)
	Log    logr.Logger
}

// Listeners are the ports of a router.
type Listeners struct{ Writes, Reads, Probes, Metrics net.Listener }

// Run serves until the context is canceled. It then closes the listeners, and each session between transactions.
func Run(ctx context.Context, c Config, l Listeners) error {
	s := &instances{Config: c, certificates: &certificates{dir: c.TLSDir}, peers: map[string]*peer{}}
	metrics, memory := routermetrics.New(c.MaxSessions), relay.NewMemory(c.MaxSessions)
	s.writes = s.newRelay("writes", metrics, relay.Config{
		Memory: memory, AdmitTimeout: func() time.Duration { return holdTimeout }, NoTarget: "the router knows no open primary; see the status of the cluster",
	})
	s.reads = s.newRelay("reads", metrics, relay.Config{Memory: memory, AdmitTimeout: s.readsTimeout, NoTarget: "no replica serves reads; use port 3306"})
	if err := s.certificates.load(); err != nil {
		return err
	}
	working, end := context.WithCancel(context.WithoutCancel(ctx))
	var background, ports sync.WaitGroup
	background.Go(func() { s.run(working) })
	background.Go(func() { s.reloadCertificates(working) })
	background.Go(func() { serveHTTP(working, l.Probes, http.HandlerFunc(s.probe)) })
	background.Go(func() { serveHTTP(working, l.Metrics, metrics.Handler()) })
	c.Log.Info("Started", "maxSessions", c.MaxSessions)
	for r, listener := range map[*relay.Relay]net.Listener{s.writes: l.Writes, s.reads: l.Reads} {
		context.AfterFunc(ctx, func() { _ = listener.Close() }) // that ends accept
		ports.Go(func() {
			accept(working, listener, r, c.Log, &background)
			stopping, cancel := context.WithTimeout(working, naming.RouterStopTimeout)
			defer cancel()
			r.Stop(stopping, lenientStop)
		})
	}
	ports.Wait()
	end()
	background.Wait()
	return nil
}

// newRelay adds the settings that both ports have.
func (s *instances) newRelay(name string, metrics *routermetrics.Metrics, c relay.Config) (r *relay.Relay) {
	port := metrics.Port(name, relay.Causes(), func() int { return r.Sessions() }, func() int { return r.Targets() })
	c.TLS, c.HoldTimeout, c.LoginTimeout, c.GracePeriod = s.certificates.forClients(), holdTimeout, loginTimeout, gracePeriod
	c.Moved, c.Closed, c.Waited = port.Moved, func(cause relay.Cause) { port.Closed(string(cause)) }, port.Waited
	return relay.New(c)
}

// accept returns when the listener is closed.
func accept(ctx context.Context, listener net.Listener, r *relay.Relay, log logr.Logger, serving *sync.WaitGroup) {
	for {
		socket, err := listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		} else if err != nil {
			log.Error(err, "Failed to accept a connection")
			backoff.Sleep(ctx, acceptInterval)
			continue
		}
		serving.Go(func() {
			err := r.Serve(ctx, socket)
			if cause, is := errors.AsType[relay.Cause](err); is && cause != relay.CauseStopping {
				log.Info("Closed a session", "client", socket.RemoteAddr().String(), "router", socket.LocalAddr().String(), "err", err.Error())
			}
		})
	}
}

func (s *instances) reloadCertificates(ctx context.Context) {
	for backoff.Sleep(ctx, reloadInterval) {
		if err := s.certificates.load(); err != nil {
			s.Log.Error(err, "Failed to load certificates")
		}
	}
}

// probe has no readiness: a pod must stay in the Service without a primary, so that it can hold connections.
func (s *instances) probe(w http.ResponseWriter, r *http.Request) {
	if !s.isStarted() && r.URL.Path == naming.ProbeStartup {
		http.Error(w, fmt.Sprintf("no instance manager has answered on port %d; see the pod's log", naming.PortManager), http.StatusServiceUnavailable)
	}
}

func serveHTTP(ctx context.Context, listener net.Listener, handler http.Handler) {
	server := &http.Server{Handler: handler, ReadHeaderTimeout: loginTimeout}
	context.AfterFunc(ctx, func() { _ = server.Close() })
	_ = server.Serve(listener) // the liveness probe notices a failure
}
