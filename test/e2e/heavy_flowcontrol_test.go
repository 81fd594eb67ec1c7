// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// Each case begins with slowed replicas and a primary that delays its commits. The guard fails the test on a failover
// that no case has caused.
func TestHeavyFlowControl(t *testing.T) {
	l := createLoaded(t, manifest(t, namespace(t), "heavy")).throughRouter(t)
	must(t, env.BoundCatchUp(t.Context(), l.c, catchUpBound))
	l.underLoad(t, func(load *framework.Load) {
		for _, step := range []struct {
			name string
			run  func(t *testing.T, c *mysqlv1.MySQLCluster, speedUp func())
		}{
			{"the delay causes no failover", staysPrimaryWhileDelaying},
			{"the delay ends without an operator", delayEndsWithoutOperator},
			{"the delay ends after a replica is killed", delayEndsWithRestartedReplica},
			{"a switchover moves the router's sessions and leaves no delay", switchoverEndsDelay(load)},
			{"a failover leaves no delay", l.failoverEndsDelay},
		} {
			passed := t.Run(step.name, func(t *testing.T) {
				c := ready(t, l.c, heavyTimeout)
				speedUp := slowReplicas(t, c, applierDelay)
				awaitCommitDelay(t, c, c.Status.HA.Primary, someDelay)
				step.run(t, c, speedUp)
				speedUp()
				c = ready(t, c, heavyTimeout)
				awaitCommitDelay(t, c, c.Status.HA.Primary, noDelay)
				must(t, load.Flows(guarded(t)))
			})
			if !passed {
				t.FailNow() // the next case would start on an unhealthy cluster
			}
		}
	})
	for _, i := range read(t, l.c).Status.Instances {
		awaitCommitDelay(t, l.c, i.Name, noDelay)
	}
}

func staysPrimaryWhileDelaying(t *testing.T, c *mysqlv1.MySQLCluster, _ func()) {
	lasts(t, func() error {
		if ha := read(t, c).Status.HA; ha.Primary != c.Status.HA.Primary || !ha.Opened {
			return fmt.Errorf("%s is no longer the open primary: %+v", c.Status.HA.Primary, ha)
		}
		return guarded(t).Err()
	})
	awaitCommitDelay(t, c, c.Status.HA.Primary, someDelay)
}

// The operator stays away, because its successor could otherwise end the delay.
func delayEndsWithoutOperator(t *testing.T, c *mysqlv1.MySQLCluster, speedUp func()) {
	killOperator(t)
	operate := withoutOperator(t)
	speedUp()
	awaitCommitDelay(t, c, c.Status.HA.Primary, noDelay)
	before := leader(t)
	operate()
	eventually(t, 2*time.Minute, func() error { return led(t, before) })
}

// The killed replica returns at full speed. The other one is still slow, which must not slow the application.
func delayEndsWithRestartedReplica(t *testing.T, c *mysqlv1.MySQLCluster, _ func()) {
	killMysqld(t, c.Namespace, aReplica(c))
	lossNoticed(t, c)
	eventually(t, heavyTimeout, func() error {
		if framework.Incarnation(read(t, c), aReplica(c)) == "" {
			return errors.New(aReplica(c) + " is not in sync")
		}
		return nil
	})
	awaitCommitDelay(t, c, c.Status.HA.Primary, noDelay)
}

// The request is repeated, because it is refused or aborted while the replicas apply DDL or a large transaction. With
// the default timeout, that is so nearly all the time.
func switchoverEndsDelay(load *framework.Load) func(*testing.T, *mysqlv1.MySQLCluster, func()) {
	return func(t *testing.T, c *mysqlv1.MySQLCluster, _ func()) {
		changeSpec(t, c, func(s *mysqlv1.MySQLClusterSpec) { s.Switchover.Timeout = &metav1.Duration{Duration: 15 * time.Second} })
		began := metav1.Now()
		eventually(t, 4*time.Minute, func() error {
			must(t, load.Flows(guarded(t))) // an aborted switchover has closed all sessions, so there would be none to drain
			if err := env.Promote(guarded(t), c, aReplica(c)); err != nil {
				return err
			}
			eventually(t, heavyTimeout, func() error {
				if ha := read(t, c).Status.HA; ha.Step != "" || !ha.Opened {
					return fmt.Errorf("the switchover has not ended: %+v", ha)
				}
				return nil
			})
			return framework.Replaced(c, read(t, c))
		})
		expectDrain(t, c, began)
		awaitCommitDelay(t, c, c.Status.HA.Primary, noDelay)
	}
}

// expectDrain checks that the former primary's routers have finished their move.
func expectDrain(t *testing.T, c *mysqlv1.MySQLCluster, since metav1.Time) {
	t.Helper()
	options := &corev1.PodLogOptions{Container: naming.ContainerMySQL, SinceTime: &since}
	log, err := env.Core.CoreV1().Pods(c.Namespace).GetLogs(c.Status.HA.Primary, options).DoRaw(t.Context())
	must(t, err)
	var last string
	for line := range strings.Lines(string(log)) {
		if strings.Contains(line, "Moved the router's sessions") {
			last = strings.TrimSpace(line)
			t.Log(last)
		}
	}
	if !regexp.MustCompile(`"finished": ?true`).MatchString(last) {
		t.Errorf("%s closed before the routers had moved their sessions; it logged %q", c.Status.HA.Primary, last)
	}
}

// Only mysqld is killed, so its manager still knows the delay that it had set.
func (l loaded) failoverEndsDelay(t *testing.T, c *mysqlv1.MySQLCluster, _ func()) {
	l.guard.allow(isFailover)
	awaitCatchUpTime(t, c, 0) // if the replicas were far behind, the primary would be restarted instead
	killMysqld(t, c.Namespace, c.Status.HA.Primary)
	replaced(t, c)
	awaitCommitDelay(t, c, c.Status.HA.Primary, noDelay)
	l.guard.allow(nil)
}
