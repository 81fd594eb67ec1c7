// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/test/framework"
)

// A cluster with default settings carries the whole workload, and its replica ends with the same data.
func TestCoreHeavyWorkload(t *testing.T) {
	c := manifest(t, namespace(t), "heavy")
	c.Spec.Replicas = new(int32(2))
	createLoaded(t, c).underLoad(t, func(load *framework.Load) { must(t, load.Flows(guarded(t))) })
}

// A check that cannot fail would let every heavy test pass.
func TestHeavyChecksFindPlantedFaults(t *testing.T) {
	c := manifest(t, namespace(t), "heavy")
	c.Spec.Replicas = new(int32(1))
	l := createLoaded(t, c)
	expectError := func(t *testing.T, err error, wants ...string) {
		for _, want := range wants {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("the check returned %v, want %q", err, want)
			}
		}
	}
	t.Run("a lost update in the history", func(t *testing.T) {
		run, err := l.workload.Start(t.Context())
		must(t, err)
		must(t, run.AwaitRound(t.Context()))
		l.app.write(t, "UPDATE registers SET value = 0 ORDER BY value DESC LIMIT 1")
		_, err = run.Stop(t.Context())
		expectError(t, err, "has the result Illegal")
	})
	t.Run("lost updates in the tables", func(t *testing.T) {
		l.app.write(t, `UPDATE district SET d_ytd = d_ytd - 1 LIMIT 1; UPDATE documents SET revision = revision - 1 LIMIT 1;
			REPLACE INTO attachments VALUES (0, 'new', 'old'); SET foreign_key_checks = 0; INSERT INTO tasks (project) VALUES (0)`)
		expectError(t, l.workload.Check(t.Context()), "condition 3.3.2.", "1 partly updated", "1 damaged", "1 projects with orphaned")
	})
}
