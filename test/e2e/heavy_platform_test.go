// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"testing"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

func TestHeavyPlatform(t *testing.T) {
	c := manifest(t, namespace(t), "heavy")
	c.Spec.Backup = &mysqlv1.BackupSpec{}
	l := createLoaded(t, c)
	l.run(t, "restore in place", l.restoreInPlace)
	l.run(t, "OOM kill of the container", l.killContainerForMemory)
	l.run(t, "namespace", l.restoreNamespace)
}

// restoreInPlace restores to a moment of the workload, whose clients keep running.
func (l loaded) restoreInPlace(t *testing.T) {
	run, err := l.workload.Start(t.Context())
	must(t, err)
	must(t, run.AwaitRound(guarded(t)))
	undoDrop(t, l.c, l.app)
	ready(t, l.c, heavyTimeout)
	_, _ = run.Stop(guarded(t)) // its history has the writes that the restore has undone
	must(t, l.workload.Check(guarded(t)))
	converges(t, l.c)
}

// exhaustMemory causes an OOM kill. With cgroup v1, it then ends the manager, as the kernel does with v2.
const exhaustMemory = `tail /dev/zero &
while :; do
	while read -r name count; do [ "$name" = oom_kill ] && [ "$count" != 0 ] && kill -QUIT 1; done </sys/fs/cgroup/memory/memory.oom_control
done 2>/dev/null`

// The kubelet restarts a container at once the first time, so only the second kill must cause a failover.
func (l loaded) killContainerForMemory(t *testing.T) {
	c := read(t, l.c)
	victim := c.Status.HA.Primary
	l.guard.allow(func(i framework.Incident) bool {
		return isFailover(i) || i.Kind == framework.OOMKill && i.Object == victim
	})
	l.underLoad(t, func(load *framework.Load) {
		for earlier := range int32(2) {
			_, _ = execute(t.Context(), c.Namespace, victim, naming.ContainerMySQL, "timeout", "60", "sh", "-c", exhaustMemory) // it dies with the container
			eventually(t, 2*time.Minute, func() error {
				all, err := pods(t.Context(), c)
				must(t, err)
				s := all[victim].Status.ContainerStatuses[0]
				if last := s.LastTerminationState.Terminated; s.RestartCount <= earlier || !s.Ready || last == nil || last.Reason != "OOMKilled" {
					return fmt.Errorf("the container has the status %+v", s)
				}
				return nil
			})
			must(t, load.Flows(guarded(t)))
			ready(t, c, heavyTimeout)
		}
		replaced(t, c)
		reportsMessage(t, c, victim, "ran out of memory")
	})
}

// restoreNamespace deletes the namespace while the workload runs, after writes that are newer than the backup.
func (l loaded) restoreNamespace(t *testing.T) {
	l.guard.allow(isFailover)
	run, err := l.workload.Start(t.Context())
	must(t, err)
	replaceNamespace(t, l.c.Namespace, func(t *testing.T, ns string) func() {
		t.Helper()
		restore := imitateVelero(t, ns)
		must(t, run.AwaitRound(guarded(t)))
		l.app.write(t, "CREATE TABLE newest (id INT PRIMARY KEY); INSERT INTO newest VALUES (7)")
		return restore
	})
	converges(t, l.c)
	l.app.expect(t, "SELECT id FROM newest", "7")
	must(t, newWorkload(t, l.c, env.Application(l.c.Namespace, "check", naming.SecretApp(l.c.Name))).Check(guarded(t)))
}
