// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/resize"
	"github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// smallDonors refuse a clone while their pods, or that of the recipient, have less than 8Gi.
type smallDonors struct {
	Instances

	e       *env
	refused sync.Map
	// anyRecipient makes only the donor's memory count, and slow keeps an accepted clone from finishing.
	anyRecipient, slow bool
	cloning            sync.Map
}

func (d *smallDonors) Send(ctx context.Context, key client.Key, order any) error {
	if clone, is := order.(*wire.CloneOrder); is {
		memory := func(name string) int64 { return resize.Memory(resize.Requested(d.e.pod(name))) } //nolint:contextcheck // it has that of the test
		if memory(clone.GetDonor()) < 8<<30 || !d.anyRecipient && memory(key.Instance) < 8<<30 {
			d.refused.Store(d.pod(key), true)
			return nil
		}
		d.refused.Delete(d.pod(key))
		if d.slow {
			d.cloning.Store(d.pod(key), true)
			return nil
		}
	}
	return d.Instances.Send(ctx, key, order)
}

// pod identifies the current pod of an instance, because a new one knows of no refusal.
func (d *smallDonors) pod(key client.Key) types.UID {
	d.e.sim.mu.Lock()
	defer d.e.sim.mu.Unlock()
	return d.e.sim.tracked[key.Instance]
}

func (d *smallDonors) Observe(key client.Key) Observation {
	o := d.Instances.Observe(key)
	if _, cloning := d.cloning.Load(d.pod(key)); cloning && d.slow && o.Snapshot != nil {
		o.Snapshot.State = wire.State_STATE_CLONING
	}
	if _, refused := d.refused.Load(d.pod(key)); refused && o.Snapshot != nil {
		o.Snapshot.Why, o.Snapshot.CloneLacksMemory = "refused", true
	}
	return o
}

// ApplySettings accepts every size.
func (d *smallDonors) ApplySettings(context.Context, client.Key, *wire.SettingsRequest) (*wire.SettingsReply, error) {
	return &wire.SettingsReply{State: wire.SettingsState_SETTINGS_STATE_APPLIED}, nil
}

func isCloneRefused(c *mysqlv1.MySQLCluster) bool {
	return slices.ContainsFunc(c.Status.Instances, func(i mysqlv1.InstanceStatus) bool { return strings.Contains(i.Why, "refused") })
}

func TestUpdateGivesDonorsTheMemoryThatACloneWaitsFor(t *testing.T) {
	t.Parallel()
	for n, first := range map[int32]string{1: "c-0", 2: "c-1"} {
		e := readyCluster(t, n)
		e.r.Instances = &smallDonors{Instances: e.r.Instances, e: e}
		e.sim.grow(3)
		e.edit(func(c *mysqlv1.MySQLCluster) { *c.Spec.Replicas = 3 })
		e.runUntil("refused", isCloneRefused)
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

// blockedCluster returns a cluster of 2Gi whose writes wait for a clone that is refused. Without lost instances, it is
// a new one, which has never been open.
func blockedCluster(t *testing.T, n, minInSync int32, inPlace bool, lost ...string) (*env, *smallDonors) {
	t.Helper()
	e := newEnv(t, int(n))
	e.resizes = inPlace
	c := e.cluster(n)
	c.Spec.Resources, c.Spec.Replication.MinInSync = guaranteed("2Gi"), &minInSync
	c.Spec.UpdateStrategy.Soak = &metav1.Duration{Duration: 2 * time.Second}
	e.create(c)
	if len(lost) > 0 {
		e.mustSettle()
	}
	donors := &smallDonors{Instances: e.r.Instances, e: e}
	e.r.Instances = donors
	for _, name := range lost {
		e.wipe(name)
	}
	e.runUntil("refused", func(c *mysqlv1.MySQLCluster) bool {
		return isCloneRefused(c) && meta.IsStatusConditionFalse(c.Status.Conditions, string(mysqlv1.ConditionAvailable))
	})
	return e, donors
}

func moreMemory(c *mysqlv1.MySQLCluster) { c.Spec.Resources = guaranteed("8Gi") }

// mustRecover runs the update to its end, and returns the pods that were recreated.
func (e *env) mustRecover() (recreated []string) {
	e.t.Helper()
	uids := e.podUIDs()
	e.runUntil("updated and Ready", func(c *mysqlv1.MySQLCluster) bool {
		for name, uid := range e.podUIDs() {
			if uids[name] != uid {
				uids[name], recreated = uid, append(recreated, name)
			}
		}
		return matchesSpec(c)
	})
	return recreated
}

func TestUpdateGivesMemoryToAClusterWhoseWritesWaitForAClone(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		n, minInSync int32
		lost         []string
	}{
		"the only replica is lost":   {2, 2, []string{"c-1"}},
		"both replicas are lost":     {3, 2, []string{"c-1", "c-2"}},
		"a required replica is lost": {3, 3, []string{"c-2"}},
		"the primary never opened":   {3, 2, nil},
	} {
		for _, inPlace := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, in place %t", name, inPlace), func(t *testing.T) {
				t.Parallel()
				e, _ := blockedCluster(t, tc.n, tc.minInSync, inPlace, tc.lost...)
				e.edit(func(c *mysqlv1.MySQLCluster) {
					moreMemory(c)
					c.Spec.UpdateStrategy.Primary = mysqlv1.PrimarySupervised
				})
				recreated := e.mustRecover()
				if slices.Contains(recreated, "c-0") == inPlace || len(slices.Compact(slices.Sorted(slices.Values(recreated)))) != len(recreated) {
					t.Errorf("the pods %q were recreated, want none twice, and the primary only without a resize", recreated)
				}
			})
		}
	}
}

func TestUpdateOfAClosedPrimaryIsNotRolledBackDuringALongClone(t *testing.T) {
	t.Parallel()
	e, donors := blockedCluster(t, 2, 2, false, "c-1")
	donors.anyRecipient, donors.slow = true, true
	e.edit(moreMemory)
	e.mustUpdate(mysqlv1.RolloutSoaking, "c-0")
	e.clock.SetTime(e.clock.Now().Add(24 * time.Hour))
	e.mustUpdate(mysqlv1.RolloutUpdating)
	pods := e.podUIDs()
	if e.mustSettle(); !maps.Equal(pods, e.podUIDs()) {
		t.Fatal("a pod was recreated during the clone")
	}
	donors.slow = false
	e.mustRecover()
}

func TestUpdateDoesNotUpgradeTheLastCopyToGiveItMemory(t *testing.T) {
	t.Parallel()
	e, _ := blockedCluster(t, 2, 2, false, "c-1")
	e.edit(func(c *mysqlv1.MySQLCluster) {
		moreMemory(c)
		c.Spec.Version = "9.7.5"
	})
	if recreated := e.updateUntil(func(r *mysqlv1.RolloutStatus) bool { return r.WaitingFor == mysqlv1.WaitingForOperation }); len(recreated) > 0 {
		t.Fatalf("the pods %q were recreated", recreated)
	}
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Version = "9.7.4" })
	e.mustRecover()
}

func TestUpdateGivesMemoryToAClusterThatCannotFinishWaking(t *testing.T) {
	t.Parallel()
	e, _ := blockedCluster(t, 2, 2, false, "c-1")
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.Scaling = &mysqlv1.ScalingStatus{Step: mysqlv1.ScalingWaking, Replicas: 2}
	})
	e.edit(moreMemory)
	e.mustRecover()
}
