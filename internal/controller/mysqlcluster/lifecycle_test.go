// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// deleteCluster deletes the cluster and runs rounds until it is gone.
func (e *env) deleteCluster() {
	e.t.Helper()
	e.must(e.api.Delete(e.t.Context(), e.get()))
	for range 20 {
		if _, err := e.round(); err != nil {
			e.t.Fatal(err)
		}
		err := e.api.Get(e.t.Context(), e.key, &mysqlv1.MySQLCluster{})
		if apierrors.IsNotFound(err) {
			return
		}
	}
	e.t.Fatalf("the cluster is still there: %+v", e.get().Status.Conditions)
}

// kept returns the names of the PVCs and Secrets that have no owner.
func (e *env) kept() []string {
	e.t.Helper()
	claims, secrets := &corev1.PersistentVolumeClaimList{}, &corev1.SecretList{}
	e.must(e.api.List(e.t.Context(), claims, client.InNamespace(e.key.Namespace)))
	e.must(e.api.List(e.t.Context(), secrets, client.InNamespace(e.key.Namespace)))
	var out []string
	for _, c := range claims.Items {
		if c.DeletionTimestamp == nil && len(c.OwnerReferences) == 0 {
			out = append(out, c.Name)
		}
	}
	for _, s := range secrets.Items {
		if len(s.OwnerReferences) == 0 {
			out = append(out, s.Name)
		}
	}
	slices.Sort(out)
	return out
}

func TestDeletionFollowsDeletionPolicy(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		policy mysqlv1.DeletionPolicy
		want   []string
	}{
		"Retain keeps volumes and their Secrets": {mysqlv1.DeletionRetain, []string{"c-app", "c-internal", "data-c-0", "data-c-1"}},
		"Delete keeps nothing":                   {mysqlv1.DeletionDelete, nil},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			e := newEnv(t, 2)
			cluster := e.cluster(2)
			cluster.Spec.DeletionPolicy = test.policy
			e.create(cluster)
			e.mustSettle()
			e.deleteCluster()
			if diff := cmp.Diff(test.want, e.kept()); diff != "" {
				t.Errorf("what is left mismatch (-want +got):\n%s", diff)
			}
			if err := e.api.Get(t.Context(), e.key, &appsv1.StatefulSet{}); !apierrors.IsNotFound(err) {
				t.Errorf("the StatefulSet is still there: %v", err)
			}
			if len(e.sim.tracked) != 0 {
				t.Errorf("streams are still kept to %v", e.sim.tracked)
			}
		})
	}
}

// paused returns a cluster that the operator leaves as it is, and its StatefulSet.
func paused(t *testing.T) (*env, *appsv1.StatefulSet) {
	t.Helper()
	e := readyCluster(t, 2)
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Annotations = map[string]string{naming.AnnotationPaused: "true"} })
	set := &appsv1.StatefulSet{}
	e.must(e.api.Get(t.Context(), e.key, set))
	return e, set
}

// After the StatefulSet is deleted with --cascade=orphan, nothing else would delete the pods.
func TestOrphanedPodsAreDeletedWithCluster(t *testing.T) {
	t.Parallel()
	e, set := paused(t)
	pods := &corev1.PodList{}
	e.must(e.api.List(t.Context(), pods, client.InNamespace(e.key.Namespace)))
	for i := range pods.Items {
		pods.Items[i].OwnerReferences = nil // what the garbage collector does
		e.must(e.api.Update(t.Context(), &pods.Items[i]))
	}
	e.must(e.api.Delete(t.Context(), set))
	e.deleteCluster()
}

// A StatefulSet that lost its labels or its owner would otherwise keep recreating the pods.
func TestModifiedStatefulSetIsDeletedWithCluster(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*appsv1.StatefulSet){
		"without our labels": func(set *appsv1.StatefulSet) { set.Labels = nil },
		"without its owner":  func(set *appsv1.StatefulSet) { set.OwnerReferences = nil },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e, set := paused(t)
			change(set)
			e.must(e.api.Update(t.Context(), set))
			e.deleteCluster()
		})
	}
}

func TestRecreatedClusterAdoptsRetainedVolumes(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	uid := e.get().Status.HA.ClusterUID
	e.deleteCluster()
	for _, i := range e.sim.world.Instances {
		i.Kill()
	}
	e.restart(0)
	e.create(e.cluster(3))
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
	if got := e.get().Status.HA; got.ClusterUID != uid || got.Epoch < 2 {
		t.Errorf("ha is %+v, want cluster UID %s in a later epoch", got, uid)
	}
}

// claimOfOthers creates a PVC that has an instance's name but no cluster label.
func (e *env) claimOfOthers(name string) *corev1.PersistentVolumeClaim {
	e.t.Helper()
	claim := &corev1.PersistentVolumeClaim{
		Namespace: e.key.Namespace, Name: name,
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
		},
	}
	e.create(claim)
	claim.Status.Phase = corev1.ClaimBound
	e.must(e.api.Status().Update(e.t.Context(), claim))
	return claim
}

func TestUnlabeledPVCBlocksInitialization(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 1)
	claim := e.claimOfOthers("data-c-1")
	e.create(e.cluster(1))
	e.mustSettle()
	c := e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionFalse, "WaitingForInstances")
	if !strings.Contains(c.Message, "c-1") || e.get().Status.HA != nil {
		t.Errorf("message is %q, ha is %+v", c.Message, e.get().Status.HA)
	}
	e.must(e.api.Get(t.Context(), client.ObjectKeyFromObject(claim), claim))
	if claim.Labels[naming.LabelCluster] != clusterName {
		t.Error("the claim did not get our label: the cache would not see it")
	}
}

// An unrelated PVC, such as one left by a Helm release, may have an instance's name.
func TestDeleteLeavesVolumesThatNeverBelongedToTheCluster(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 1)
	e.claimOfOthers("data-c-1")
	cluster := e.cluster(1)
	cluster.Spec.DeletionPolicy = mysqlv1.DeletionDelete
	e.create(cluster)
	e.mustSettle()
	e.deleteCluster()
	if diff := cmp.Diff([]string{"data-c-1"}, e.kept()); diff != "" {
		t.Errorf("what is left mismatch (-want +got):\n%s", diff)
	}
	if recorded := drainEvents(e); !slices.ContainsFunc(recorded, func(s string) bool { return strings.Contains(s, "VolumesKept") && strings.Contains(s, "data-c-1") }) {
		t.Errorf("events are %q, want one that names what was left", recorded)
	}
}

// A MySQLUser named c-app took the name before the cluster existed. Its Secret has the cluster label too.
func TestDeleteLeavesSecretOfMySQLUser(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 1)
	secret := &corev1.Secret{
		Namespace: e.key.Namespace, Name: "c-app", Labels: map[string]string{naming.LabelCluster: "c", naming.LabelUser: "c-app"},
		Data: map[string][]byte{"username": []byte("c-app"), "password": []byte("precious")},
	}
	e.create(secret)
	cluster := e.cluster(1)
	cluster.Spec.DeletionPolicy = mysqlv1.DeletionDelete
	e.create(cluster)
	if err := e.settle(); err == nil || !strings.Contains(err.Error(), "Secret c-app belongs to MySQLUser c-app") {
		t.Errorf("got %v, want an error that names the MySQLUser", err)
	}
	e.deleteCluster()
	e.must(e.api.Get(t.Context(), client.ObjectKeyFromObject(secret), secret))
}

// The user recreated the PVCs for existing volumes, and the instances found the cluster's data on them.
func TestDeleteTakesRestoredVolumesOfTheCluster(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 2)
	e.deleteCluster()
	for _, i := range e.sim.world.Instances {
		i.Kill()
	}
	for _, name := range []string{"data-c-0", "data-c-1"} {
		claim := &corev1.PersistentVolumeClaim{}
		e.must(e.api.Get(t.Context(), types.NamespacedName{Namespace: e.key.Namespace, Name: name}, claim))
		claim.Labels = nil
		e.must(e.api.Update(t.Context(), claim))
	}
	e.restart(0)
	cluster := e.cluster(2)
	cluster.Spec.DeletionPolicy = mysqlv1.DeletionDelete
	e.create(cluster)
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
	e.deleteCluster()
	if left := e.kept(); len(left) > 0 {
		t.Errorf("%v is left", left)
	}
}

func TestWrongImageIsReportedAndCorrectable(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 3)
	e.unpullable = "docker.io/library/mysql:9.7.99"
	cluster := e.cluster(3)
	cluster.Spec.Version = "9.7.99"
	e.create(cluster)
	e.mustSettle()
	c := e.mustBe(mysqlv1.ConditionReady, metav1.ConditionFalse, mysqlv1.ReasonImagePullFailed)
	if want := "c-0: container mysql: ErrImagePull: not found"; c.Message != want {
		t.Errorf("message is %q, want %q", c.Message, want)
	}
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Version = "9.7.4" })
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
	e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionTrue, mysqlv1.ReasonAllUpToDate)
}

func TestManualModeWaitsForARestart(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 2)
	before := e.podUIDs()
	drainEvents(e)
	e.edit(manual)
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.MySQL.Config = map[string]string{"max_connections": "500"} })
	// UpToDate must not be True before the change has been processed.
	e.must(e.reconcile())
	unknown := e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionUnknown, mysqlv1.ReasonWaitingForStatefulSet)
	if want := e.get().Generation; unknown.ObservedGeneration != want {
		t.Errorf("observed generation is %d, want %d", unknown.ObservedGeneration, want)
	}
	e.mustSettle()
	if recorded := drainEvents(e); len(recorded) != 1 || !strings.Contains(recorded[0], "RestartPending") {
		t.Errorf("events are %q, want one that tells of the pending restart", recorded)
	}
	c := e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonRestartPending)
	if !strings.Contains(c.Message, "c-0, c-1") {
		t.Errorf("message %q does not name the instances", c.Message)
	}
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
	if diff := cmp.Diff(before, e.podUIDs()); diff != "" {
		t.Errorf("pods were replaced (-before +after):\n%s", diff)
	}
}

// Admission cannot tell which series the tag latest contains.
func TestImageOfAnotherSeriesIsReported(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	const image = "registry.example/own-mysql:latest"
	e.holds = map[string]string{image: "8.4.6"}
	e.edit(manual)
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Version, c.Spec.Image = "", image })
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonRestartPending)
	drainEvents(e)

	e.deletePod("c-2")
	e.mustSettle()
	c := e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonSeriesRefused)
	if want := "the data belongs to MySQL 9.7, but the image of c-2 contains 8.4.6"; !strings.HasPrefix(c.Message, want) {
		t.Errorf("message is %q, want one that begins with %q", c.Message, want)
	}
	if i := e.get().Status.Instances; !slices.Equal(i[2].Reasons, []string{"SeriesRefused"}) || len(i[1].Reasons) > 0 {
		t.Errorf("instances are %+v, want the reason SeriesRefused for c-2 only", i)
	}
	if recorded := drainEvents(e); !slices.ContainsFunc(recorded, func(s string) bool { return strings.Contains(s, "SeriesRefused") }) {
		t.Errorf("events are %q, want one that tells of the refusal", recorded)
	}
	e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionTrue, mysqlv1.ReasonPrimaryOpen)

	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Version, c.Spec.Image = "", "registry.example/own-mysql:good" })
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
}

func (e *env) podUIDs() map[string]types.UID {
	e.t.Helper()
	list := &corev1.PodList{}
	e.must(e.api.List(e.t.Context(), list, client.InNamespace(e.key.Namespace)))
	out := map[string]types.UID{}
	for _, pod := range list.Items {
		out[pod.Name] = pod.UID
	}
	return out
}

func TestReplicasUpJoinByClone(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	e.sim.grow(3)
	e.edit(func(c *mysqlv1.MySQLCluster) { *c.Spec.Replicas = 3 })
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
	if n := len(e.get().Status.HA.InSync); n != 3 {
		t.Errorf("%d instances are in sync, want 3", n)
	}
	e.checkChildren(3)
}

// `kubectl scale` must not bypass the rule on replicas.
// A pause in the middle of a primary change would leave the cluster without a primary.
func TestPauseLetsPrimaryChangeFinish(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.ask(mysqlv1.PromoteRequest{ID: "r", Object: string(e.get().UID), Instance: "c-1"})
	e.must(e.reconcile())
	if got := e.get().Status.HA.Step; got != "Switchover" {
		t.Fatalf("the step is %q, want one to pause in", got)
	}
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Annotations[naming.AnnotationPaused] = "true" })
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionPaused, metav1.ConditionTrue, mysqlv1.ReasonPausedByUser)
	e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionTrue, mysqlv1.ReasonPrimaryOpen)
	if got := e.writesGoTo(); got != "c-1" {
		t.Errorf("-rw selects %q, want c-1", got)
	}
}

func TestPausedClusterIsLeftAlone(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 2)
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Annotations = map[string]string{naming.AnnotationPaused: "true"} })
	service := &corev1.Service{}
	key := types.NamespacedName{Namespace: e.key.Namespace, Name: naming.ServiceRO(clusterName)}
	e.must(e.api.Get(t.Context(), key, service))
	e.must(e.api.Delete(t.Context(), service))
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionPaused, metav1.ConditionTrue, mysqlv1.ReasonPausedByUser)
	if err := e.api.Get(t.Context(), key, service); !apierrors.IsNotFound(err) {
		t.Errorf("getting the deleted Service gave %v: the operator did not keep its hands off", err)
	}
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Annotations = nil })
	e.mustSettle()
	e.must(e.api.Get(t.Context(), key, service))
	e.mustBe(mysqlv1.ConditionPaused, metav1.ConditionFalse, mysqlv1.ReasonNotPaused)
}

func (e *env) storageClass(name string, expandable bool) {
	e.t.Helper()
	class := &storagev1.StorageClass{
		Name: name, Provisioner: "example.com/none", AllowVolumeExpansion: &expandable,
	}
	if err := e.api.Create(e.t.Context(), class); err != nil && !apierrors.IsAlreadyExists(err) {
		e.t.Fatal(err)
	}
}

// A webhook may modify the immutable volumeClaimTemplates at creation. Later updates must still be accepted.
func TestStatefulSetThatAWebhookChangedIsUpdated(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	set := &appsv1.StatefulSet{}
	e.must(e.api.Get(t.Context(), e.key, set))
	e.must(e.api.Delete(t.Context(), set, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	e.kubernetes()
	set.ObjectMeta = metav1.ObjectMeta{Namespace: set.Namespace, Name: set.Name, Labels: set.Labels}
	template := &set.Spec.VolumeClaimTemplates[0]
	template.Annotations = map[string]string{"example.com/cost-centre": "7"}
	template.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Ti")}
	e.create(set)
	e.edit(manual)
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.MySQL.Config = map[string]string{"max_connections": "500"} })
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonRestartPending)
}

// Objects of other applications may have the names that the cluster needs.
func TestForeignObjectsAreNotModified(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 1)
	meta := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: e.key.Namespace, Name: name} }
	others := []client.Object{
		&corev1.Service{ObjectMeta: meta("c-rw"), Spec: corev1.ServiceSpec{Selector: map[string]string{"app": "shop"}, Ports: []corev1.ServicePort{{Port: 80}}}},
		&networkingv1.NetworkPolicy{ObjectMeta: meta("c"), Spec: networkingv1.NetworkPolicySpec{PodSelector: metav1.LabelSelector{MatchLabels: map[string]string{"app": "shop"}}}},
		&corev1.Secret{ObjectMeta: meta("c-app"), Data: map[string][]byte{"username": []byte("shop"), "password": []byte("precious")}},
	}
	for _, object := range others {
		e.create(object)
	}
	e.create(e.cluster(1))
	if err := e.settle(); err == nil {
		t.Error("the reconcile gave no error: it would not be tried again")
	}
	reported := e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonApplyFailed).Message
	for _, object := range others {
		now, _ := object.DeepCopyObject().(client.Object)
		e.must(e.api.Get(t.Context(), client.ObjectKeyFromObject(object), now))
		if now.GetResourceVersion() != object.GetResourceVersion() {
			t.Errorf("%T %s was changed", object, object.GetName())
		}
		if !strings.Contains(reported, object.GetName()+" exists and was not created by the operator") {
			t.Errorf("the condition does not name %T %s: %s", object, object.GetName(), reported)
		}
		e.must(e.api.Delete(t.Context(), object))
	}
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionTrue, mysqlv1.ReasonPrimaryOpen)
}

func TestVolumesDoNotGrowWhereTheirClassRefuses(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 1)
	e.storageClass("rigid", false)
	cluster := e.cluster(1)
	cluster.Spec.Storage.StorageClassName = new("rigid")
	e.create(cluster)
	e.mustSettle()
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Storage.Size = resource.MustParse("2Gi") })
	e.mustSettle()
	c := e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonStorageGrowRefused)
	if !strings.Contains(c.Message, "StorageClass rigid does not allow expansion") {
		t.Errorf("message is %q", c.Message)
	}
	set := &appsv1.StatefulSet{}
	e.must(e.api.Get(t.Context(), e.key, set))
	if got := templateSize(set); got.String() != "1Gi" {
		t.Errorf("new volumes would have %s, want 1Gi like the others", got.String())
	}
}

func TestInvalidSpecLeavesChildObjectsUnchanged(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	before := &appsv1.StatefulSet{}
	e.must(e.api.Get(t.Context(), e.key, before))
	e.edit(func(c *mysqlv1.MySQLCluster) {
		c.Spec.PodTemplate = &mysqlv1.PodTemplateSpec{Spec: &runtime.RawExtension{Raw: []byte(`{"hostNetwork":true}`)}}
	})
	if err := e.settle(); err == nil {
		t.Error("the reconcile returned no error")
	}
	e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonInvalidSpec)
	e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionTrue, mysqlv1.ReasonPrimaryOpen)
	after := &appsv1.StatefulSet{}
	e.must(e.api.Get(t.Context(), e.key, after))
	if before.Generation != after.Generation {
		t.Errorf("the StatefulSet changed from generation %d to %d", before.Generation, after.Generation)
	}
}
