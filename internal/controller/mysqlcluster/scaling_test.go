// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
)

// scaleInPods deletes the pods beyond the StatefulSet's replica count, as its controller would.
func (e *env) scaleInPods(set *appsv1.StatefulSet) (changed bool) {
	e.t.Helper()
	list := &corev1.PodList{}
	e.must(e.api.List(e.t.Context(), list, client.InNamespace(e.key.Namespace)))
	for _, pod := range list.Items {
		if n, ok := naming.Ordinal(e.key.Name, pod.Name); ok && n >= int(*set.Spec.Replicas) {
			e.deletePod(pod.Name)
			e.sim.endPod(pod.Name)
			changed = true
		}
	}
	return changed
}

// releaseVolumes does what the PVC protection controller would, and destroys the data of a deleted PVC.
func (e *env) releaseVolumes() {
	e.t.Helper()
	for name, claim := range e.dataPVCs() {
		if claim.DeletionTimestamp == nil || !controllerutil.ContainsFinalizer(claim, finalizerInUse) ||
			e.api.Get(e.t.Context(), client.ObjectKey{Namespace: e.key.Namespace, Name: name}, &corev1.Pod{}) == nil {
			continue
		}
		controllerutil.RemoveFinalizer(claim, finalizerInUse)
		e.must(e.api.Update(e.t.Context(), claim))
		e.sim.world.Get(name).Wipe(time.Hour)
	}
}

func (e *env) dataPVCs() map[string]*corev1.PersistentVolumeClaim {
	e.t.Helper()
	list := &corev1.PersistentVolumeClaimList{}
	e.must(e.api.List(e.t.Context(), list, client.InNamespace(e.key.Namespace)))
	return clusterstate.ClaimsByInstance(e.key.Name, list)
}

// runUntil runs rounds with a write in each, and checks that the members hold every acknowledged one.
func (e *env) runUntil(what string, done func(*mysqlv1.MySQLCluster) bool) {
	e.t.Helper()
	for range 200 {
		_, err := e.round()
		e.must(err)
		e.releaseVolumes()
		cluster := e.get()
		e.must(e.sim.commit(convert.HAToPlanner(clusterstate.HAOf(cluster))))
		if done(cluster) {
			return
		}
	}
	status := e.get().Status
	e.t.Fatalf("the cluster is not %s: %+v\n%+v", what, status.Scaling, status.Conditions)
}

func hasReason(c *mysqlv1.MySQLCluster, t mysqlv1.ConditionType, reason mysqlv1.Reason) bool {
	return slices.ContainsFunc(c.Status.Conditions, func(o metav1.Condition) bool {
		return o.Type == string(t) && o.Reason == string(reason) && o.ObservedGeneration == c.Generation
	})
}

// matchesSpec reports whether the cluster is Ready with exactly the instances and volumes of its spec.
func matchesSpec(c *mysqlv1.MySQLCluster) bool {
	n := int(*c.Spec.Replicas)
	return hasReason(c, mysqlv1.ConditionReady, mysqlv1.ReasonAllInstancesReady) && c.Status.ScalingStep() == "" &&
		hasReason(c, mysqlv1.ConditionUpToDate, mysqlv1.ReasonAllUpToDate) && len(c.Status.HA.InSync) == n && len(c.Status.Instances) == n
}

func (e *env) scaleTo(replicas int32) error {
	e.t.Helper()
	live := &autoscalingv1.Scale{}
	e.must(e.api.SubResource("scale").Get(e.t.Context(), e.get(), live))
	if live.Status.Replicas != e.get().Status.Replicas || live.Status.Selector == "" {
		e.t.Errorf("the scale subresource has %+v, want the %d pods and their selector", live.Status, e.get().Status.Replicas)
	}
	live.Spec.Replicas = replicas
	return e.api.SubResource("scale").Update(e.t.Context(), e.get(), client.WithSubResourceBody(live))
}

// recordedEvents returns the events since the last call that contain a text.
func (e *env) recordedEvents(text string) []string {
	var out []string
	for len(e.sink.Events) > 0 {
		if event := <-e.sink.Events; strings.Contains(event, text) {
			out = append(out, event)
		}
	}
	return out
}

func TestScaleInMovesPrimaryOnceAndScaleOutClones(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.ask(mysqlv1.PromoteRequest{ID: "r", Object: string(e.get().UID), Instance: "c-2"})
	e.mustSettle()
	before := e.get().Status.HA
	e.must(e.scaleTo(1))
	e.runUntil("scaled in", func(c *mysqlv1.MySQLCluster) bool {
		e.restart(0) // progress must not depend on the operator's memory
		return matchesSpec(c)
	})
	if ha := e.get().Status.HA; ha.Primary != "c-0" || ha.Epoch != before.Epoch+1 || ha.MinInSync != 1 || len(e.dataPVCs()) != 1 {
		t.Fatalf("status.ha is %+v with %d PVCs, want one switchover to c-0 and one PVC", ha, len(e.dataPVCs()))
	}
	e.must(e.scaleTo(3))
	e.runUntil("scaled out", matchesSpec)
	for _, m := range e.get().Status.HA.InSync {
		if m.Name != "c-0" && slices.Contains(before.InSync, m) {
			t.Errorf("%s has returned with its old data", m.Name)
		}
	}
}

func TestScaleInReversalKeepsOrReclonesInstance(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	for _, step := range []mysqlv1.ScalingStep{"Evacuating", "Fencing", "Removing"} {
		before := e.dataPVCs()["c-2"].UID
		e.must(e.scaleTo(2))
		e.runUntil(string(step), func(c *mysqlv1.MySQLCluster) bool { return c.Status.ScalingStep() == step })
		e.must(e.scaleTo(3))
		e.runUntil("restored", matchesSpec)
		if kept := e.dataPVCs()["c-2"].UID == before; kept == (step == "Removing") {
			t.Errorf("reversed in step %s: the PVC was kept: %t", step, kept)
		}
	}
}

func TestScaleInWaitsForRemainingInstances(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.edit(func(c *mysqlv1.MySQLCluster) {
		metav1.SetMetaDataAnnotation(&c.ObjectMeta, naming.AnnotationFence("c-0"), string(c.UID))
	})
	e.mustSettle()
	e.must(e.scaleTo(1))
	e.mustSettle()
	c := e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonScalingIn)
	if ha := e.get().Status.HA; !strings.Contains(c.Message, "waiting for c-0") || len(ha.InSync) != 2 || ha.MinInSync != 2 {
		t.Fatalf("%q with %+v, want two copies and a message that names c-0", c.Message, ha)
	}
	e.edit(func(c *mysqlv1.MySQLCluster) { delete(c.Annotations, naming.AnnotationFence("c-0")) })
	e.runUntil("scaled in", matchesSpec)
}

func TestScaleInRetainsPVCOfAnotherCluster(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.sim.world.Get("c-2").SetForeignClusterUID()
	e.must(e.scaleTo(2))
	e.runUntil("scaled in", matchesSpec)
	claim := e.dataPVCs()["c-2"]
	if claim == nil || claim.DeletionTimestamp != nil || claim.Annotations[naming.AnnotationRetained] == "" {
		t.Fatalf("the PVC is %+v, want it retained", claim)
	}
	if got := e.recordedEvents("VolumeRetained"); len(got) != 1 {
		t.Errorf("events: %q, want one", got)
	}
}

func TestScaleInRetainsPVCWithDiscardedTransactions(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.sim.onlyCopy = map[string]string{"c-2": "it has lost+found/7-" + strings.Repeat("i", 250)}
	e.must(e.scaleTo(2))
	e.runUntil("scaled in", matchesSpec)
	if claim := e.dataPVCs()["c-2"]; claim == nil || claim.DeletionTimestamp != nil || len(e.recordedEvents("lost+found/7-i")) != 1 {
		t.Errorf("the PVC is %+v, want it retained with an event that names the file", claim)
	}
}

func TestScaleBelowMinInSyncIsRejected(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 3)
	cluster := e.cluster(3)
	cluster.Spec.Replication.MinInSync = new(int32(2))
	e.create(cluster)
	e.must(e.reconcile())
	mustRefuse(t, e.scaleTo(1), "minInSync may not be greater than replicas")
}

func TestHibernationKeepsPrimaryAndWarnsOfNothing(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	before := e.get().Status.HA
	e.recordedEvents("")
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Hibernate = true })
	e.runUntil("hibernated", func(c *mysqlv1.MySQLCluster) bool { return c.Status.Phase == "Hibernated" })
	e.clock.SetTime(e.clock.Now().Add(24 * time.Hour))
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionHibernated, metav1.ConditionTrue, mysqlv1.ReasonHibernated)
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionFalse, mysqlv1.ReasonHibernated)
	e.mustBe(mysqlv1.ConditionDegraded, metav1.ConditionFalse, mysqlv1.ReasonHibernated)
	if pods := e.get().Status.Replicas; pods != 0 || len(e.dataPVCs()) != 3 {
		t.Fatalf("%d pods and %d PVCs, want 0 and 3", pods, len(e.dataPVCs()))
	}
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Hibernate = false })
	e.runUntil("awake", matchesSpec)
	e.mustBe(mysqlv1.ConditionHibernated, metav1.ConditionFalse, mysqlv1.ReasonAwake)
	if ha := e.get().Status.HA; ha.Epoch != before.Epoch || !cmp.Equal(ha.InSync, before.InSync) {
		t.Errorf("status.ha changed from %+v to %+v", before, ha)
	}
	if got := e.recordedEvents("Warning"); len(got) > 0 {
		t.Errorf("warnings: %q", got)
	}
}

func TestHibernationWithLowerReplicasWakesAllInstances(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 2)
	e.ask(mysqlv1.PromoteRequest{ID: "r", Object: string(e.get().UID), Instance: "c-1"})
	e.mustSettle()
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Hibernate, c.Spec.Replicas = true, new(int32(1)) })
	e.runUntil("hibernated", func(c *mysqlv1.MySQLCluster) bool { return c.Status.Phase == "Hibernated" })
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Hibernate = false })
	e.runUntil("awake and scaled in", matchesSpec)
}

func TestHibernationWaitsForTerminatingPVC(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	e.must(e.api.Delete(t.Context(), e.dataPVCs()["c-0"]))
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Hibernate = true })
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionHibernated, metav1.ConditionFalse, mysqlv1.ReasonHibernationBlocked)
	e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionTrue, mysqlv1.ReasonPrimaryOpen)
}

// This API server has no webhooks, as if they were unavailable.
func TestDeletionProtectionHoldsClusterAndPVCsWithoutWebhook(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	e.edit(func(c *mysqlv1.MySQLCluster) {
		c.Spec.DeletionProtection, c.Spec.DeletionPolicy = true, mysqlv1.DeletionDelete
	})
	e.mustSettle()
	e.must(e.api.Delete(t.Context(), e.get()))
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionTrue, mysqlv1.ReasonPrimaryOpen)
	e.mustBe(mysqlv1.ConditionDegraded, metav1.ConditionTrue, mysqlv1.ReasonDeletionProtected)

	// The namespace controller deletes pods and PVCs directly.
	e.must(e.api.Delete(t.Context(), e.dataPVCs()["c-0"]))
	e.deletePod("c-0")
	e.releaseVolumes()
	e.must(e.reconcile())
	if c := e.mustBe(mysqlv1.ConditionReady, metav1.ConditionFalse, mysqlv1.ReasonDeletionProtected); len(e.dataPVCs()) != 1 ||
		!strings.Contains(c.Message, naming.PVC("c-0")) {
		t.Fatalf("%d PVCs and the message %q, want the PVC held and named", len(e.dataPVCs()), c.Message)
	}
	backups := backuppod.DefaultPVC(e.get())
	backups.Finalizers = []string{naming.FinalizerProtection}
	e.must(e.api.Create(t.Context(), backups))
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.DeletionProtection = false })
	e.must(e.reconcile())
	if e.must(e.api.Get(t.Context(), client.ObjectKeyFromObject(backups), backups)); slices.Contains(backups.Finalizers, naming.FinalizerProtection) {
		t.Error("the finalizer of the backup PVC outlives the cluster")
	}
	if err := e.api.Get(t.Context(), e.key, &mysqlv1.MySQLCluster{}); !apierrors.IsNotFound(err) || len(e.dataPVCs()) != 0 {
		t.Errorf("the cluster (%v) or %d PVCs remain", err, len(e.dataPVCs()))
	}
}

func TestDeletionProtectionAllowsScaleInAndReclone(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 4)
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.DeletionProtection, c.Spec.Replicas = true, new(int32(3)) })
	e.runUntil("scaled in", func(c *mysqlv1.MySQLCluster) bool { return matchesSpec(c) && len(e.dataPVCs()) == 3 })
	old := e.dataPVCs()["c-1"]
	marked := old.DeepCopy()
	metav1.SetMetaDataAnnotation(&marked.ObjectMeta, naming.AnnotationReclone, "true")
	e.must(e.r.patchPVC(t.Context(), &scope{claims: e.dataPVCs()}, "c-1", marked))
	e.runUntil("re-cloned", func(c *mysqlv1.MySQLCluster) bool {
		claim := e.dataPVCs()["c-1"]
		return claim != nil && claim.UID != old.UID && matchesSpec(c)
	})
}

func (e *env) reportUsage(used int64) {
	e.sim.volumes = map[string]*wire.Volume{}
	for n := range naming.MaxInstances {
		e.sim.volumes[naming.Instance(e.key.Name, n)] = &wire.Volume{SizeBytes: 1 << 30, UsedBytes: used}
	}
}

func TestVolumeReplacementKeepsEnoughCopies(t *testing.T) {
	t.Parallel()
	for replicas, want := range map[int32]struct{ copies, switchovers int }{1: {1, 2}, 2: {2, 2}, 3: {2, 1}} {
		t.Run(naming.Instance("replicas", int(replicas)), func(t *testing.T) {
			t.Parallel()
			e := readyCluster(t, replicas)
			e.sim.grow(3)
			e.reportUsage(100 << 20)
			class := &storagev1.StorageClass{Name: e.key.Namespace, Provisioner: "example.com/disk"}
			e.create(class)
			before := e.get().Status.HA
			e.edit(func(c *mysqlv1.MySQLCluster) {
				c.Spec.Storage.Size, c.Spec.Storage.StorageClassName = resource.MustParse("512Mi"), &class.Name
			})
			e.runUntil("on new volumes", func(c *mysqlv1.MySQLCluster) bool {
				if n := len(c.Status.HA.InSync); n < want.copies {
					t.Fatalf("%d instances are in sync, want %d", n, want.copies)
				}
				return matchesSpec(c)
			})
			for name, claim := range e.dataPVCs() {
				if size := claim.Spec.Resources.Requests.Storage().String(); size != "512Mi" || *claim.Spec.StorageClassName != class.Name {
					t.Errorf("%s has %s of %s", name, size, *claim.Spec.StorageClassName)
				}
			}
			if n := int(e.get().Status.HA.Epoch - before.Epoch); n < 1 || n > want.switchovers {
				t.Errorf("%d primary changes, want 1 to %d", n, want.switchovers)
			}
		})
	}
}

func TestVolumeReplacementIsRefusedAndCanBeReverted(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.storageClass("fast", true)
	e.reportUsage(450 << 20)
	before, original := e.dataPVCs(), e.get().Spec.Storage
	for want, change := range map[string]func(*mysqlv1.StorageSpec){
		"the data would not fit":           func(s *mysqlv1.StorageSpec) { s.Size = resource.MustParse("512Mi") },
		"StorageClass typo does not exist": func(s *mysqlv1.StorageSpec) { s.StorageClassName = new("typo") },
	} {
		e.edit(func(c *mysqlv1.MySQLCluster) { change(&c.Spec.Storage) })
		e.mustSettle()
		if c := e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonStorageChangeRefused); !strings.Contains(c.Message, want) {
			t.Errorf("the message is %q, want %q", c.Message, want)
		}
		e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Storage = original })
		e.runUntil("up to date", matchesSpec)
	}
	for name, claim := range e.dataPVCs() {
		if claim.UID != before[name].UID || claim.DeletionTimestamp != nil {
			t.Errorf("the PVC of %s was replaced", name)
		}
	}
}
