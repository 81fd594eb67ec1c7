// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/resize"
	"github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// smallDonors refuse a clone while their pods, or that of the recipient, have less than 8Gi.
type smallDonors struct {
	Instances

	e       *env
	refused sync.Map
}

func (d *smallDonors) Send(ctx context.Context, key client.Key, order any) error {
	if clone, is := order.(*wire.CloneOrder); is {
		memory := func(name string) int64 { return resize.Memory(resize.Requested(d.e.pod(name))) } //nolint:contextcheck // it has that of the test
		if min(memory(clone.GetDonor()), memory(key.Instance)) < 8<<30 {
			d.refused.Store(key.Instance, true)
			return nil
		}
		d.refused.Delete(key.Instance)
	}
	return d.Instances.Send(ctx, key, order)
}

func (d *smallDonors) Observe(key client.Key) Observation {
	o := d.Instances.Observe(key)
	if _, refused := d.refused.Load(key.Instance); refused && o.Snapshot != nil {
		o.Snapshot.Why = naming.AdviceDonorMemory + "8Gi"
	}
	return o
}

func TestUpdateGivesDonorsTheMemoryThatACloneWaitsFor(t *testing.T) {
	t.Parallel()
	for n, first := range map[int32]string{1: "c-0", 2: "c-1"} {
		e := readyCluster(t, n)
		e.r.Instances = &smallDonors{Instances: e.r.Instances, e: e}
		e.sim.grow(3)
		e.edit(func(c *mysqlv1.MySQLCluster) { *c.Spec.Replicas = 3 })
		e.runUntil("refused", func(c *mysqlv1.MySQLCluster) bool {
			return slices.ContainsFunc(c.Status.Instances, func(i mysqlv1.InstanceStatus) bool {
				return strings.Contains(i.Why, naming.AdviceDonorMemory)
			})
		})
		e.edit(staticSetting)
		e.updateUntil(func(r *mysqlv1.RolloutStatus) bool { return r.WaitingFor == mysqlv1.WaitingForCluster })

		e.edit(func(c *mysqlv1.MySQLCluster) {
			c.Spec.Resources, c.Spec.UpdateStrategy.Soak = guaranteed("8Gi"), &metav1.Duration{Duration: 2 * time.Second}
		})
		recreated := e.updateUntil(func(r *mysqlv1.RolloutStatus) bool {
			return r.Phase == mysqlv1.RolloutComplete && len(r.PendingInstances) == 0
		})
		if len(recreated) != 3 || recreated[0] != first {
			t.Errorf("the pods %q were recreated, want %s and then the other two", recreated, first)
		}
		e.mustSettle()
		e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
	}
}
