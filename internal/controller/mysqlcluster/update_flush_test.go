// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"strings"
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/instance/client"
)

// dirtyInstances need a number of calls to flush their pages.
type dirtyInstances struct {
	Instances

	left map[string]int
}

func (d dirtyInstances) Flush(_ context.Context, key client.Key) (bool, error) {
	d.left[key.Instance] = max(0, d.left[key.Instance]-1)
	return d.left[key.Instance] > 0, nil
}

func TestUpdateWaitsForTheFlush(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	dirty := dirtyInstances{e.r.Instances, map[string]int{"c-0": 10}}
	e.r.Instances = dirty
	e.edit(staticSetting)
	e.updateUntil(func(r *mysqlv1.RolloutStatus) bool { return strings.Contains(r.Message, "dirty pages of c-0") })
	e.mustUpdate(mysqlv1.RolloutComplete, "c-0")
	if dirty.left["c-0"] > 0 {
		t.Error("the pod was deleted during the flush")
	}
}

func TestHibernationWaitsForTheFlush(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 2)
	dirty := dirtyInstances{e.r.Instances, map[string]int{"c-0": 5, "c-1": 10}}
	e.r.Instances = dirty
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Hibernate = true })
	e.runUntil("hibernated", func(c *mysqlv1.MySQLCluster) bool { return c.Status.Phase == "Hibernated" })
	if dirty.left["c-0"]+dirty.left["c-1"] > 0 {
		t.Errorf("the pods were stopped during the flush: %v", dirty.left)
	}
}
