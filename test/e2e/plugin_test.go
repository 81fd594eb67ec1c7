// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// plugin runs the kubectl-mysql binary against one cluster.
type plugin struct {
	path string
	c    *mysqlv1.MySQLCluster
}

func install(t *testing.T, c *mysqlv1.MySQLCluster) plugin {
	t.Helper()
	path := filepath.Join(t.TempDir(), "kubectl-mysql")
	out, err := exec.CommandContext(t.Context(), "go", "build", "-o", path, "github.com/keelson-dev/mysql-operator/cmd/kubectl-mysql").CombinedOutput()
	if err != nil {
		t.Fatalf("build plugin: %v: %s", err, out)
	}
	return plugin{path, c}
}

// run runs a command and returns its combined output.
func (p plugin) run(t *testing.T, command string, arguments ...string) (string, error) {
	t.Helper()
	all := append([]string{command, "--kubeconfig", os.Getenv("E2E_KUBECONFIG"), "-n", p.c.Namespace, p.c.Name}, arguments...)
	out, err := exec.CommandContext(t.Context(), p.path, all...).CombinedOutput()
	t.Logf("kubectl mysql %s %s %s\n%s", command, p.c.Name, strings.Join(arguments, " "), out)
	return string(out), err
}

// shows fails the test unless a command succeeds and its output contains each of wants.
func (p plugin) shows(t *testing.T, wants []string, command string, arguments ...string) {
	t.Helper()
	out, err := p.run(t, command, arguments...)
	must(t, err)
	for _, want := range wants {
		if !strings.Contains(out, want) {
			t.Errorf("the output of %s does not contain %q", command, want)
		}
	}
}

// TestPlugin runs the `kubectl mysql` commands on a cluster under load.
func TestPlugin(t *testing.T) {
	c := create(t, namespace(t), "three_instances")
	now := ready(t, c, 4*time.Minute)
	a, p := application(t, c), install(t, c)
	for _, step := range []struct {
		name      string
		threshold time.Duration
		do        func(t *testing.T, primary, replica string)
	}{
		{"it shows a healthy cluster", noGap, func(t *testing.T, primary, replica string) {
			p.shows(t, []string{"Running", primary + ", accepts writes", replica}, "status")
			p.shows(t, []string{"is Running", primary}, "why")
		}},
		{"it makes a replica the primary", time.Second, func(t *testing.T, _, replica string) {
			p.shows(t, []string{replica + " is the primary and accepts writes"}, "promote", replica)
		}},
		{"it restarts a replica", noGap, func(t *testing.T, _, replica string) {
			p.shows(t, []string{replica + " is Ready again and in sync"}, "restart", replica)
		}},
		{"it restarts the primary", time.Second, func(t *testing.T, primary, _ string) {
			p.shows(t, []string{primary + " is Ready again and in sync"}, "restart", primary)
		}},
		{"it stops a replica and lets it run again", noGap, func(t *testing.T, _, replica string) {
			p.shows(t, []string{replica + " is stopped"}, "fence", replica)
			p.shows(t, []string{"fenced by request"}, "status")
			p.shows(t, []string{replica + " is in sync again"}, "unfence", replica)
		}},
		{"it stops the primary and lets it run again", time.Second, func(t *testing.T, primary, _ string) {
			p.shows(t, []string{primary + " is stopped"}, "fence", primary)
			p.shows(t, []string{primary + " is in sync again"}, "unfence", primary)
		}},
	} {
		if !t.Run(step.name, func(t *testing.T) {
			a.within(step.threshold).underLoad(t, func() {
				step.do(t, now.Status.HA.Primary, aReplica(now))
				now = ready(t, now, 2*time.Minute)
			})
			equalSets(t, now)
		}) {
			now = recoverAfterFailure(t, now)
		}
	}
	t.Run("it accepts the loss of data, when nothing else is left", func(t *testing.T) { acceptLoss(t, now, a, p) })
}

// acceptLoss deletes every instance that has the last acknowledged write, with its volume. There must be no failover
// until the user accepts the data loss.
func acceptLoss(t *testing.T, c *mysqlv1.MySQLCluster, a app, p plugin) {
	a.write(t, "CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(20)); INSERT INTO t VALUES (1, 'early')")
	equalSets(t, c)
	left, primary := aReplica(c), c.Status.HA.Primary
	p.shows(t, []string{left + " is stopped"}, "fence", left)
	a.write(t, "INSERT INTO t VALUES (2, 'late')")
	var holds []string
	for _, m := range c.Status.HA.InSync {
		if m.Name != left {
			holds = append(holds, m.Name)
		}
	}
	kill(t, c, holds...)
	must(t, env.Wipe(t.Context(), c.Namespace, holds...))
	reportEmpty(t, c, holds)
	becomes(t, c, 2*time.Minute, state{mysqlv1.ConditionAvailable, metav1.ConditionFalse, mysqlv1.Reason("PrimaryLost")})
	p.shows(t, []string{"PrimaryLost", left}, "status")
	p.shows(t, []string{"PrimaryLost", "promote"}, "why")
	if out, err := p.run(t, "promote", left); err == nil || !strings.Contains(out, "may lack acknowledged writes") {
		t.Errorf("%s was promoted without a warning about data loss: %v", left, err)
	}
	p.shows(t, []string{left + " is the primary"}, "promote", left, "--accept-data-loss", "--yes")
	p.shows(t, []string{left + " is in sync again"}, "unfence", left)
	ready(t, c, 4*time.Minute)
	if got := a.write(t, "SELECT GROUP_CONCAT(v) FROM t"); got != "early" {
		t.Errorf("the rows are %q; those of %s are lost", got, primary)
	}
}

// reportEmpty waits until the instances report that they have no data. The primary counts as lost while it has no PVC,
// and then only as unreachable until its new pod reports, because the content of the new volume is unknown.
func reportEmpty(t *testing.T, c *mysqlv1.MySQLCluster, instances []string) {
	t.Helper()
	eventually(t, 2*time.Minute, func() error {
		now, err := env.Read(t.Context(), c)
		if err != nil {
			return err
		}
		for _, i := range now.Status.Instances {
			if slices.Contains(instances, i.Name) && i.State != "Empty" {
				return fmt.Errorf("%s is %s", i.Name, i.State)
			}
		}
		return nil
	})
}
