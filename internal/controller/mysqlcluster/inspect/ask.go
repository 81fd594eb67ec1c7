// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

const (
	// Timeout bounds all calls of one reconcile. It is short, because a failover would wait for them.
	Timeout = time.Second
	// maxAge is how long an answer is reused. A cluster under load is reconciled many times a second.
	maxAge = 5 * time.Second
)

// Client calls the instances' service Upgrade.
type Client interface {
	Preflight(ctx context.Context, key client.Key) (*wire.PreflightReply, error)
	CheckLogins(ctx context.Context, key client.Key, request *wire.LoginsRequest) (*wire.LoginsReply, error)
	FindCalls(ctx context.Context, key client.Key, request *wire.CallsRequest) (*wire.CallsReply, error)
	OpenTables(ctx context.Context, key client.Key, request *wire.OpenRequest) (*wire.OpenReply, error)
}

// Member is a running member of the in-sync set.
type Member struct {
	Key     client.Key
	Version version.MySQL
	// Process identifies its mysqld process.
	Process string
	// Updated is true if its pod has the revision that is being checked.
	Updated bool
}

// Cluster is one cluster during one reconcile.
type Cluster struct {
	Client Client
	Cache  *Cache
	Now    time.Time
	// Revision is the one that is being checked.
	Revision string
	// Members begins with the primary, if that is running.
	Members []Member
	// Settled is true if the primary is running and is not being replaced. No instance is asked otherwise.
	Settled bool
}

// Cache holds the recent answers of all clusters. The zero value is ready to use.
type Cache struct {
	mu      sync.Mutex
	answers map[question]answer
}

type question struct {
	key                     client.Key
	process, revision, what string
}

type answer struct {
	reply any
	err   error
	at    time.Time
}

// get also drops the expired answers of all clusters, including deleted ones.
func (c *Cache) get(q question, now time.Time) (answer, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.answers, func(_ question, a answer) bool { return now.Sub(a.at) >= maxAge })
	a, found := c.answers[q]
	return a, found
}

func (c *Cache) put(q question, a answer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.answers == nil {
		c.answers = map[question]answer{}
	}
	c.answers[q] = a
}

var errNoPrimary = errors.New("the primary is not running")

// ask returns a member's recent answer, or calls it. A failure is reused too, so that a slow instance does not delay
// every reconcile.
func ask[R any](c Cluster, m Member, what string, call func() (*R, error)) (*R, error) {
	if !c.Settled {
		return nil, errNoPrimary
	}
	q := question{key: m.Key, process: m.Process, revision: c.Revision, what: what}
	a, found := c.Cache.get(q, c.Now)
	if !found {
		reply, err := call()
		a = answer{reply: reply, err: err, at: c.Now}
		c.Cache.put(q, a)
	}
	if a.err != nil {
		return nil, fmt.Errorf("%s: %s", m.Key.Instance, status.Convert(a.err).Message())
	}
	reply, _ := a.reply.(*R)
	return reply, nil
}

func askPrimary[R any](c Cluster, what string, call func(client.Key) (*R, error)) (*R, error) {
	if len(c.Members) == 0 {
		return nil, errNoPrimary
	}
	return ask(c, c.Members[0], what, func() (*R, error) { return call(c.Members[0].Key) })
}
