// SPDX-License-Identifier: Apache-2.0

package source

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	askTimeout = 2 * time.Second
	// leaseTimeout bounds the wait for a donor, which may first shrink its buffer pool, and stops its applier.
	leaseTimeout = 4 * time.Minute
	// keepaliveInterval is the shortest that gRPC allows. Without keepalives, the lease of a donor whose node has
	// failed would never be reported as lost.
	keepaliveInterval = 10 * time.Second
	keepaliveTimeout  = 5 * time.Second
)

func (c *Client) dialManager(instance task.Instance) (*grpc.ClientConn, error) {
	address := net.JoinHostPort(instance.Host, strconv.Itoa(instance.ManagerPort))
	return grpc.NewClient("passthrough:///"+address,
		grpc.WithTransportCredentials(credentials.NewTLS(c.managerTLS(instance))),
		// A proxy that is configured for the object store must not be used for instances.
		grpc.WithNoProxy(),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: keepaliveInterval, Timeout: keepaliveTimeout}))
}

// Manager returns the connection to the manager of an instance, which the caller must not close.
func (c *Client) Manager(instance task.Instance) (*grpc.ClientConn, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.managers == nil {
		return nil, errClosed
	}
	if conn := c.managers[instance.Name]; conn != nil {
		return conn, nil
	}
	conn, err := c.dialManager(instance)
	if err == nil {
		c.managers[instance.Name] = conn
	}
	return conn, err
}

// discard closes a connection that failed, so that the next call resolves the name again and does not wait for gRPC's
// backoff.
func (c *Client) discard(instance task.Instance, conn *grpc.ClientConn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.managers[instance.Name] == conn {
		delete(c.managers, instance.Name)
		_ = conn.Close() // it has already failed
	}
}

// ask returns the reply of an instance of this timeline.
func (c *Client) ask(ctx context.Context, instance task.Instance) (*wire.AskReply, error) {
	conn, err := c.Manager(instance)
	if err != nil {
		return nil, fmt.Errorf("instance %s: %w", instance.Name, err)
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	reply, err := wire.NewInstanceClient(conn).Ask(ctx, &wire.AskRequest{Instance: naming.IdentityBackup})
	if err != nil {
		c.discard(instance, conn)
		return nil, fmt.Errorf("instance %s: %w", instance.Name, err)
	}
	if uid := reply.GetMarker().GetClusterUid(); uid != c.timeline {
		return nil, fmt.Errorf("instance %s has cluster UID %q instead of %q", instance.Name, uid, c.timeline)
	}
	return reply, nil
}

// Lease keeps an instance ready as a clone donor.
type Lease struct {
	// Settings are the donor's variables that the recipient must share.
	Settings map[string]string
	// Lost is closed when the lease has ended, for example because a failover needs the donor.
	Lost <-chan struct{}
	// Cause returns why the lease ended. It is valid once Lost is closed.
	Cause func() error
	// Release ends the lease. It may be called more than once.
	Release func()
}

// Lease asks an instance to act as a clone donor and waits until it is ready. The lease ends with ctx at the latest.
// memoryLimit is that of the container that starts on the clone, or 0 if it has none or is unknown.
func (c *Client) Lease(ctx context.Context, instance task.Instance, memoryLimit int64) (Lease, error) {
	return c.lease(ctx, instance, &wire.LendCloneRequest{Recipient: naming.IdentityBackup, MemoryLimitBytes: memoryLimit})
}

// LeaseForDump is Lease for a logical backup.
func (c *Client) LeaseForDump(ctx context.Context, instance task.Instance) (Lease, error) {
	return c.lease(ctx, instance, &wire.LendCloneRequest{Recipient: naming.IdentityBackup, Logical: true})
}

func (c *Client) lease(ctx context.Context, instance task.Instance, request *wire.LendCloneRequest) (Lease, error) {
	if _, err := c.ask(ctx, instance); err != nil {
		return Lease{}, err
	}
	// The lease has its own connection, because a failed Ask closes the shared one.
	conn, err := c.dialManager(instance)
	if err != nil {
		return Lease{}, fmt.Errorf("instance %s: %w", instance.Name, err)
	}
	ctx, cancel := context.WithCancel(ctx)
	end := sync.OnceFunc(func() {
		cancel()
		_ = conn.Close() // nothing is left to send
	})
	timeout := time.AfterFunc(leaseTimeout, cancel)
	defer timeout.Stop()
	stream, err := wire.NewInstanceClient(conn).LendClone(ctx, request)
	var reply *wire.LendCloneReply
	if err == nil {
		reply, err = stream.Recv()
	}
	if err != nil {
		end()
		if refusal := wire.MemoryRefusal(err); refusal != nil {
			return Lease{}, refusal
		}
		return Lease{}, fmt.Errorf("request a donor lease from %s: %w", instance.Name, err)
	}
	lost := make(chan struct{})
	var cause error
	go func() {
		defer close(lost)
		defer end()
		_, cause = stream.Recv() // nothing more is sent, so this returns when the lease ends
	}()
	return Lease{
		Settings: reply.GetSettings(), Lost: lost,
		Cause: func() error { return leaseEnd(cause) }, Release: func() { end(); <-lost },
	}, nil
}

// leaseEnd explains the error that ended the stream of a lease.
func leaseEnd(err error) error {
	if status.Code(err) == codes.Canceled {
		return errors.New("it stopped, or was needed for writes, for a failover or to rebuild a replica")
	}
	return errors.New(status.Convert(err).Message())
}

// LacksSpace reports whether an instance refused a lease because relay logs would fill its volume.
func LacksSpace(err error) bool { return status.Code(err) == codes.ResourceExhausted }

// CommitEmpty asks a primary that accepts writes to commit empty transactions with these GTIDs. It does not wait.
func (c *Client) CommitEmpty(ctx context.Context, primary task.Instance, set gtid.Set) error {
	conn, err := c.Manager(primary)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	_, err = wire.NewInstanceClient(conn).CommitEmpty(ctx, &wire.CommitEmptyRequest{ClusterUid: c.timeline, Gtid: set.String()})
	return err
}
