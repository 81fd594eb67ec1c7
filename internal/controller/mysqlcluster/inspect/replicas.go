// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"context"
	"errors"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/upgrade"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// Replicas returns the first replica that has been upgraded beyond the version of the data, and has not yet opened all
// tables and views. components is spec.mysql.components.
func (c Cluster) Replicas(ctx context.Context, data version.MySQL, components []string) rollout.ReplicaCheck {
	for _, m := range c.Members {
		if !m.Updated || data.Opens(m.Version) {
			continue
		}
		name := m.Key.Instance
		switch defect, err := c.replica(ctx, m, components); {
		case errors.Is(err, errOpening):
			return rollout.ReplicaCheck{Instance: name, Pending: "opening every table and view on " + name, Running: true}
		case err != nil:
			return rollout.ReplicaCheck{Instance: name, Pending: fmt.Sprintf("the tables of %s cannot be checked yet: %v", name, err)}
		case defect != "":
			return rollout.ReplicaCheck{Instance: name, Failed: defect}
		}
	}
	return rollout.ReplicaCheck{}
}

var errOpening = errors.New("the tables are being opened")

// replica returns the defect of a replica, or "".
func (c Cluster) replica(ctx context.Context, m Member, components []string) (string, error) {
	reply, err := c.open(ctx, m, &wire.OpenRequest{})
	if err != nil {
		return "", err
	}
	r := upgrade.Replica{
		Name: m.Key.Instance, Version: m.Version, Wanted: components, Installed: reply.GetComponents(), Truncated: reply.GetTruncated(),
	}
	again := &wire.OpenRequest{}
	for _, f := range reply.GetFailures() {
		again.Tables = append(again.Tables, f.GetTable())
	}
	if len(again.GetTables()) == 0 {
		return r.Defect(), nil
	}
	before, err := c.open(ctx, c.Members[0], again)
	if err != nil {
		return "", err
	}
	r.BrokenBefore = map[upgrade.Table]bool{}
	for _, f := range before.GetFailures() {
		r.BrokenBefore[tableOf(f)] = true
	}
	// A schema change may have broken a view only until the primary was asked.
	if reply, err = c.open(ctx, m, again); err != nil {
		return "", err
	}
	for _, f := range reply.GetFailures() {
		r.Failures = append(r.Failures, upgrade.OpenFailure{Table: tableOf(f), Error: f.GetError()})
	}
	return r.Defect(), nil
}

func (c Cluster) open(ctx context.Context, m Member, request *wire.OpenRequest) (*wire.OpenReply, error) {
	reply, err := ask(c, m, "open "+request.String(), func() (*wire.OpenReply, error) { return c.Client.OpenTables(ctx, m.Key, request) })
	if reply.GetPending() {
		return nil, errOpening
	}
	return reply, err
}

func tableOf(f *wire.OpenFailure) upgrade.Table {
	return upgrade.Table{Schema: f.GetTable().GetSchema(), Name: f.GetTable().GetName()}
}
