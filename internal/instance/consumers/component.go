// SPDX-License-Identifier: Apache-2.0

package consumers

import (
	"cmp"
	"context"
	"crypto/tls"
	"database/sql"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/supply"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/relay"
	"github.com/keelson-dev/mysql-operator/internal/mysql/sessions"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// maxSessions bounds the manager's memory. A consumer needs two.
	maxSessions = 64
	// admitTimeout is short, because a client that has reached a former primary must connect again to find the new one.
	admitTimeout = time.Second
	// loginTimeout is MySQL's default.
	loginTimeout = 10 * time.Second
)

// Config has the settings of the port.
type Config struct {
	// Address is where it listens. mysqld listens on MySQLPort of the same hosts.
	Address   string
	MySQLPort uint16
	Paths     layout.Paths
	// DB returns a pool for short statements, or nil while there is none.
	DB func() *sql.DB
}

type service struct {
	Config

	broker      supply.Broker
	resuming    chan struct{}
	lag, direct *gauge
	// fail ends the current call of Run, which the manager then repeats.
	fail context.CancelCauseFunc
}

// New returns the component.
func New(c Config) component.Registration {
	s := &service{
		Config: c, resuming: make(chan struct{}, maxResuming),
		lag: newGauge("mysql_instance_binlog_consumer_lag_seconds",
			"Age of the oldest commit that a binlog consumer has not been sent, whether it is connected or not. Only on the primary."),
		direct: newGauge("mysql_instance_direct_binlog_dumps", "Number of binlog dumps that get transactions before they are committed."),
	}
	suppliers := []string{naming.IdentityInstance, naming.IdentityBackup}
	return component.Registration{
		Name: "consumers", Component: s, Collectors: []prometheus.Collector{s.lag, s.direct},
		Services: []server.Service{{Desc: &wire.Supply_ServiceDesc, Impl: &s.broker, Callers: map[string][]string{"Offer": suppliers, "Deliver": suppliers}}},
	}
}

// Run implements component.Component.
func (s *service) Run(ctx context.Context, env component.Env) error {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", s.Address)
	if err != nil {
		return fmt.Errorf("listen for binlog consumers: %w", err)
	}
	r := relay.New(relay.Config{
		TLS:    &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return env.Certificate() }},
		Memory: relay.NewMemory(maxSessions), NoTarget: "this instance is not the open primary; connect again",
		LoginTimeout: loginTimeout, AdmitTimeout: func() time.Duration { return admitTimeout },
		Moved: func() {}, Closed: func(relay.Cause) {}, Waited: func(time.Duration) {},
		Admit: s.admit, Rewrite: rewrite, Dump: passDump,
	})
	var running sync.WaitGroup
	defer running.Wait()
	ctx, s.fail = context.WithCancelCause(ctx)
	defer s.fail(nil)
	context.AfterFunc(ctx, func() { _ = listener.Close() }) // that ends Accept
	running.Go(func() { s.follow(ctx, env, r) })
	running.Go(func() {
		defer s.recoverPanic()
		for backoff.Sleep(ctx, recordInterval) {
			if latest, _ := env.Latest(); latest.GetServer() == nil {
				s.direct.show(nil)
			} else if err := s.countDirectDumps(ctx); err != nil {
				env.Log.V(1).Info("Failed to count the binlog dumps", "err", err.Error())
			}
		}
	})
	for {
		socket, err := listener.Accept()
		if err != nil {
			return fmt.Errorf("accept a binlog consumer: %w", cmp.Or(context.Cause(ctx), err))
		}
		running.Go(func() {
			defer func() {
				if r := recover(); r != nil {
					env.Log.Error(nil, "The session of a binlog consumer has panicked", "panic", fmt.Sprint(r))
				}
			}()
			_ = r.Serve(context.WithValue(ctx, endsKey{}, endsOf(socket)), socket) // the client has had the error
		})
	}
}

// recoverPanic must be deferred in each goroutine, because a panic would stop mysqld too.
func (s *service) recoverPanic() {
	if r := recover(); r != nil {
		s.fail(fmt.Errorf("panic: %v", r))
	}
}

func isPrimary(s *wire.Snapshot) bool { return s.GetMarker().GetRole() == wire.Role_ROLE_PRIMARY }

// ends are the addresses of a client's connection.
type ends struct{ client, pod netip.Addr }

type endsKey struct{}

func endsOf(socket net.Conn) ends {
	address := func(a net.Addr) netip.Addr {
		parsed, _ := netip.ParseAddrPort(a.String()) // it is that of a TCP socket
		return parsed.Addr().Unmap()
	}
	return ends{client: address(socket.RemoteAddr()), pod: address(socket.LocalAddr())}
}

func endsIn(ctx context.Context) ends {
	e, _ := ctx.Value(endsKey{}).(ends)
	return e
}

// Dial implements relay.Instance. The connection does not leave the pod, so the certificate need not be verified.
func (p *primary) Dial(ctx context.Context) (net.Conn, *tls.Config, error) {
	pod := endsIn(ctx).pod
	dialer := net.Dialer{LocalAddr: net.TCPAddrFromAddrPort(netip.AddrPortFrom(pod, 0))}
	socket, err := dialer.DialContext(ctx, "tcp", netip.AddrPortFrom(pod, p.MySQLPort).String())
	return socket, &tls.Config{MinVersion: tls.VersionTLS12, InsecureSkipVerify: true}, err //nolint:gosec // see above
}

// Inspect implements relay.Instance. These sessions never move.
func (*primary) Inspect(context.Context, []uint32) (map[uint32]*sessions.State, error) {
	return nil, errors.ErrUnsupported
}

// Variables implements relay.Instance.
func (*primary) Variables(context.Context) (map[string]string, error) {
	return nil, errors.ErrUnsupported
}

// Find implements relay.Instance. The port has no other relay.
func (*primary) Find(context.Context, uint32) (uint32, error) { return 0, errors.ErrUnsupported }
