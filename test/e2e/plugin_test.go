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

// plugin is kubectl-mysql as a person has it, for one cluster.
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

// run runs one of its commands on the cluster, and returns all that a person sees.
func (p plugin) run(t *testing.T, command string, arguments ...string) (string, error) {
	t.Helper()
	all := append([]string{command, "--kubeconfig", os.Getenv("E2E_KUBECONFIG"), "-n", p.c.Namespace, p.c.Name}, arguments...)
	out, err := exec.CommandContext(t.Context(), p.path, all...).CombinedOutput()
	t.Logf("kubectl mysql %s %s %s\n%s", command, p.c.Name, strings.Join(arguments, " "), out)
	return string(out), err
}

// shows fails the test unless a command succeeds and says all of that.
func (p plugin) shows(t *testing.T, wants []string, command string, arguments ...string) {
	t.Helper()
	out, err := p.run(t, command, arguments...)
	must(t, err)
	for _, want := range wants {
		if !strings.Contains(out, want) {
			t.Errorf("%s does not say %q", command, want)
		}
	}
}

// TestPlugin: what `kubectl mysql` promises, on a cluster that somebody writes to.
func TestPlugin(t *testing.T) {
	c := create(t, namespace(t), "three_instances")
	now := ready(t, c, 4*time.Minute)
	a, p := application(t, c), install(t, c)
	for _, step := range []struct {
		name string
		bar  time.Duration
		do   func(t *testing.T, primary, replica string)
	}{
		{"it shows a healthy cluster", unnoticed, func(t *testing.T, primary, replica string) {
			p.shows(t, []string{"Running", primary + ", accepts writes", replica}, "status")
			p.shows(t, []string{"is Running", primary}, "why")
		}},
		{"it makes a replica the primary", time.Second, func(t *testing.T, _, replica string) {
			p.shows(t, []string{replica + " is the primary and accepts writes"}, "promote", replica)
		}},
		{"it restarts a replica", unnoticed, func(t *testing.T, _, replica string) {
			p.shows(t, []string{replica + " is Ready again and in sync"}, "restart", replica)
		}},
		{"it restarts the primary", time.Second, func(t *testing.T, primary, _ string) {
			p.shows(t, []string{primary + " is Ready again and in sync"}, "restart", primary)
		}},
		{"it stops a replica and lets it run again", unnoticed, func(t *testing.T, _, replica string) {
			p.shows(t, []string{replica + " is stopped"}, "fence", replica)
			p.shows(t, []string{"because a person wants it so"}, "status")
			p.shows(t, []string{replica + " is in sync again"}, "unfence", replica)
		}},
		{"it stops the primary and lets it run again", time.Second, func(t *testing.T, primary, _ string) {
			p.shows(t, []string{primary + " is stopped"}, "fence", primary)
			p.shows(t, []string{primary + " is in sync again"}, "unfence", primary)
		}},
	} {
		if !t.Run(step.name, func(t *testing.T) {
			a.within(step.bar).underLoad(t, func() {
				step.do(t, now.Status.HA.Primary, aReplica(now))
				now = ready(t, now, 2*time.Minute)
			})
			equalSets(t, now)
		}) {
			now = mended(t, now)
		}
	}
	t.Run("it accepts the loss of data, when nothing else is left", func(t *testing.T) { acceptLoss(t, now, a, p) })
}

// acceptLoss: whoever held the last acknowledged write is lost with its volume. Nothing is decided until a person says so.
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
		t.Errorf("%s was promoted without a word about loss: %v", left, err)
	}
	p.shows(t, []string{left + " is the primary"}, "promote", left, "--accept-data-loss", "--yes")
	p.shows(t, []string{left + " is in sync again"}, "unfence", left)
	ready(t, c, 4*time.Minute)
	if got := a.write(t, "SELECT GROUP_CONCAT(v) FROM t"); got != "early" {
		t.Errorf("the rows are %q; those of %s are lost", got, primary)
	}
}

// reportEmpty waits until the instances have said that they have no data. The primary is lost while it has no volume claim, and then only unreachable
// until its new pod speaks: nobody knows what the volume of a new claim holds.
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
