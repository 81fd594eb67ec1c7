// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// An instance loses its volume, and its clone is interrupted at the start, in the middle and near the end. The clone
// must succeed eventually. With partial data the instance is never Ready and has no data directory.
func TestClonesRecoverFromInterruption(t *testing.T) {
	c := manifest(t, namespace(t), "three_instances")
	c.Spec.Storage.Size = *resourceQuantity(t, "2Gi")
	must(t, env.Create(t.Context(), c))
	ready(t, c, 4*time.Minute)
	must(t, env.Fill(t.Context(), c, 256)) // so that a clone takes seconds
	table := []string{"| clone interrupted at | by | in sync after |", "|---|---|---|"}
	var clean time.Duration
	scenarios := []scenario{{"nothing", 0, func(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
		name := aReplica(c)
		must(t, env.Wipe(t.Context(), c.Namespace, name))
		clean = recovery(t, c, name)
		table = append(table, fmt.Sprintf("| | nothing | %.1f s |", clean.Seconds()))
	}}}
	for _, percent := range []int{10, 50, 90} {
		for _, end := range []struct {
			name string
			do   func(t *testing.T, c *mysqlv1.MySQLCluster, recipient string)
		}{
			{"killing the instance", func(t *testing.T, c *mysqlv1.MySQLCluster, recipient string) { kill(t, c, recipient) }},
			{"killing the donor's mysqld", donorDies},
			{"a partition that lasts until the donor times out", partitionFromDonor},
		} {
			name := fmt.Sprintf("%d %%, %s", percent, end.name)
			scenarios = append(scenarios, scenario{name, 0, func(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
				c = promoteNonBystander(t, c)
				recipient := bystander(t, c)
				must(t, env.Wipe(t.Context(), c.Namespace, recipient))
				at := stopClone(t, c, recipient, percent)
				end.do(t, c, recipient)
				again := recovery(t, c, recipient)
				table = append(table, fmt.Sprintf("| %d %% | %s | %.1f s |", at, end.name, again.Seconds()))
				if clean > 0 && again > 2*clean+tolerance {
					t.Errorf("%s was in sync after %s, want at most twice the time of an uninterrupted clone (%s)", recipient, again, 2*clean)
				}
			}})
		}
	}
	survives(t, c, scenarios...)
	t.Log("\n" + strings.Join(table, "\n"))
}

// recovery waits until an instance has been re-cloned, and returns how long that took.
func recovery(t *testing.T, before *mysqlv1.MySQLCluster, instance string) time.Duration {
	t.Helper()
	begin := time.Now()
	cloned(t, before, instance)
	return time.Since(begin)
}

// copying waits until the server at socket $1 has received $0 percent of a clone, stops it, and prints the percentage.
// It prints "over" if the clone finished first. The script runs in the container, because a remote command would be too
// slow. Clone progress is updated only once a second, so the script also limits the bandwidth of this attempt.
const copying = `trap "" PIPE
	until mysql --no-defaults -u root -S "$1" -e "SET GLOBAL clone_max_data_bandwidth = 16" 2>/dev/null; do sleep 0.1; done
	coproc SQL { exec mysql --no-defaults --unbuffered -u root -S "$1" -N -B; }
	while echo "SELECT COALESCE(MAX(FLOOR(100 * data / estimate)), 0) FROM performance_schema.clone_progress WHERE stage = 'FILE COPY';" >&"${SQL[1]}" &&
		read -r now <&"${SQL[0]}"; do
		[ "$now" -lt "$0" ] || { kill -STOP "$(cat "$1.pid")"; echo "$now"; exit; }
		sleep 0.01
	done 2>/dev/null
	echo over`

// stopClone stops the clone recipient at the given percentage, verifies that the partial data is unused, and returns
// the actual percentage.
func stopClone(t *testing.T, c *mysqlv1.MySQLCluster, recipient string, percent int) (at int) {
	t.Helper()
	var out string
	eventually(t, 2*time.Minute, func() (err error) { // the new container may not be running yet
		out, err = execute(t.Context(), c.Namespace, recipient, naming.ContainerMySQL, "bash", "-c", copying, fmt.Sprint(percent), layout.Pod().ScratchSocket())
		return err
	})
	at, err := strconv.Atoi(out)
	if err != nil || at >= 100 {
		t.Fatalf("the clone was not stopped at %d %%: %q", percent, out)
	}
	if _, err := execute(t.Context(), c.Namespace, recipient, naming.ContainerMySQL, "test", "!", "-e", layout.Pod().Datadir()); err != nil {
		t.Errorf("%s has a datadir with %d %% of its clone: %v", recipient, at, err)
	}
	for _, i := range read(t, c).Status.Instances {
		if i.Name == recipient && i.Ready {
			t.Errorf("%s is Ready with %d %% of its clone", recipient, at)
		}
	}
	return at
}

func donorDies(t *testing.T, c *mysqlv1.MySQLCluster, recipient string) {
	signal(t, c, donor(t, c, recipient), "KILL")
	signal(t, c, recipient, "CONT")
}

func partitionFromDonor(t *testing.T, c *mysqlv1.MySQLCluster, recipient string) {
	from := donor(t, c, recipient)
	heal := partition(t, c, recipient)
	eventually(t, 2*time.Minute, func() error {
		gives, err := isDonor(t, c, from)
		if gives {
			err = errors.New(from + " still waits for " + recipient)
		}
		return err
	})
	heal()
	signal(t, c, recipient, "CONT")
}

// donor waits until an instance is being cloned, and returns the donor.
func donor(t *testing.T, c *mysqlv1.MySQLCluster, recipient string) (name string) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		for _, name = range append(replicas(c), c.Status.HA.Primary) {
			if name == recipient {
				continue
			}
			if gives, err := isDonor(t, c, name); gives || err != nil {
				return err
			}
		}
		return errors.New("no donor is cloning to " + recipient)
	})
	return name
}

// isDonor reports whether an instance is currently a clone donor.
func isDonor(t *testing.T, c *mysqlv1.MySQLCluster, instance string) (bool, error) {
	sessions, err := env.SQL(t.Context(), c.Namespace, instance,
		"SELECT COUNT(*) FROM performance_schema.processlist WHERE user = '"+naming.AccountClone+"'")
	return err == nil && sessions != "0", err
}
