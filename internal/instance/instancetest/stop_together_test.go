// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"testing"
	"time"
)

// When a cluster or its namespace is deleted, no operator can move the primary or shorten the member list.
func TestInstancesTerminatedTogetherDoNotWaitForEachOther(t *testing.T) {
	w := newWorld(t, 2)
	for _, n := range w.instances {
		n.setup.Timeouts.Switchover = 2 * waitTimeout
	}
	w.build(2)
	w.connect("db-0").exec("CREATE TABLE t (id INT PRIMARY KEY)")
	began := time.Now()
	for _, n := range w.instances {
		n.terminate()
	}
	for name, n := range w.instances {
		w.eventually(name+" is shutting mysqld down", func() bool { return n.logged("Received SHUTDOWN") })
	}
	if took := time.Since(began); took >= 10*time.Second {
		t.Errorf("the shutdowns began after %s, the time for which a replica waits to be removed", took)
	}
	for name, n := range w.instances {
		if n.awaitExit(); !n.stored().Clean {
			t.Errorf("%s did not stop cleanly", name)
		}
	}
}
