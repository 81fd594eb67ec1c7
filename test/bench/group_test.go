// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/test/framework"
)

// group is single-primary Group Replication with default settings on three plain servers. A server that was restarted
// or removed from the group is rejoined as soon as possible, as an administrator or another tool would do.
type group struct{ plain }

func groupReplication(t *testing.T, ns string) group {
	t.Helper()
	g := group{plain{ns, "group"}}
	seeds := make([]string, 3)
	for n := range seeds {
		seeds[n] = g.host(n) + ":33061"
	}
	self := "$HOSTNAME." + strings.TrimPrefix(g.host(0), g.server(0).Pod+".")
	plainServers(t, ns, g.name, `--server-id=$((${HOSTNAME##*-} + 1)) --gtid-mode=ON --enforce-gtid-consistency=ON --report-host=`+self+` \
		--plugin-load-add=group_replication.so --group-replication-start-on-boot=OFF --super-read-only=ON --group-replication-recovery-get-public-key=ON \
		--group-replication-group-name=6f1d7c9e-5a0b-4c57-9d0e-0d6f3b1f2a11 --group-replication-local-address=`+self+`:33061 \
		--group-replication-group-seeds=`+strings.Join(seeds, ",")+` --group-replication-ip-allowlist=10.0.0.0/8,172.16.0.0/12,192.168.0.0/16`)
	for n := range seeds {
		join := "START GROUP_REPLICATION"
		if n == 0 {
			join = "SET GLOBAL group_replication_bootstrap_group = ON; START GROUP_REPLICATION; SET GLOBAL group_replication_bootstrap_group = OFF"
		}
		_, err := g.sql(t.Context(), g.server(n), accounts+"CHANGE REPLICATION SOURCE TO SOURCE_USER = 'repl', SOURCE_PASSWORD = '"+password+
			"' FOR CHANNEL 'group_replication_recovery'; "+join)
		must(t, err)
	}
	eventually(t, func() error { return g.healthy(t.Context()) })
	g.application(t, g.server(0))
	return g
}

func (g group) String() string { return "Group Replication" }

func (g group) secret() string { return g.name }

func (g group) hosts() string { return strings.Join([]string{g.host(0), g.host(1), g.host(2)}, ",") }

// member is a row of performance_schema.replication_group_members.
type member struct{ state, role, pod string }

// members returns a server's view of the group. A server outside any group reports itself with an empty host.
func (g group) members(ctx context.Context, asked framework.Container) ([]member, error) {
	out, err := g.sql(ctx, asked, "SELECT CONCAT_WS(',', member_state, member_role, SUBSTRING_INDEX(member_host, '.', 1)) FROM performance_schema.replication_group_members")
	if err != nil {
		return nil, err
	}
	var all []member
	for line := range strings.FieldsSeq(out) {
		parts := strings.Split(line, ",")
		all = append(all, member{parts[0], parts[1], parts[2]})
	}
	return all, nil
}

func (g group) primary(ctx context.Context, not framework.Container) (framework.Container, error) {
	failed := errors.New("the group has no other primary")
	for n := range 3 {
		if g.server(n) == not {
			continue // it may be down or have a stale view
		}
		members, err := g.members(ctx, g.server(n))
		failed = errors.Join(failed, err)
		for _, m := range members {
			if m.role == "PRIMARY" && m.state == "ONLINE" && m.pod != not.Pod {
				p := g.server(n)
				p.Pod = m.pod
				return p, nil
			}
		}
	}
	return framework.Container{}, failed
}

func (g group) promote(ctx context.Context, to framework.Container) error {
	uuid, err := g.sql(ctx, to, "SELECT @@server_uuid")
	if err != nil {
		return err
	}
	_, err = g.sql(ctx, to, "SELECT group_replication_set_as_primary('"+uuid+"')")
	return err
}

// healthy rejoins every server that has left the group. Each server is asked about itself, because the others only see
// that it is missing.
func (g group) healthy(ctx context.Context) error {
	var failed error
	for n := range 3 {
		members, err := g.members(ctx, g.server(n))
		online := 0
		for _, m := range members {
			switch {
			case m.state == "ONLINE":
				online++
			case (m.pod == "" || m.pod == g.server(n).Pod) && (m.state == "OFFLINE" || m.state == "ERROR"):
				_, err = g.sql(ctx, g.server(n), "STOP GROUP_REPLICATION; START GROUP_REPLICATION")
			}
		}
		if online < 3 {
			failed = errors.Join(failed, fmt.Errorf("%s sees %d of 3 members online", g.server(n).Pod, online), err)
		}
	}
	return failed
}
