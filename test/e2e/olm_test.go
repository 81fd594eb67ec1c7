// SPDX-License-Identifier: Apache-2.0

//go:build e2e && olm

package e2e

import (
	"context"
	"fmt"
	"os/exec"
	goruntime "runtime"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1alpha1 "github.com/keelson-dev/mysql-operator/api/v1alpha1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

const (
	olmPackage = "keelson-mysql-operator"
	olmGroup   = "operators.coreos.com/v1alpha1"
	// olmNamespace contains OLM and the catalog.
	olmNamespace = "olm"
	// olmTimeout is the deadline for one OLM step. OLM pulls images, and resyncs some objects only once a minute.
	olmTimeout = 5 * time.Minute
)

// csv is the name of the ClusterServiceVersion of a release.
func csv(release string) string { return olmPackage + ".v" + release }

// oldestRelease is where the upgrades start.
const oldestRelease = "0.5.0"

// olmStep is one subtest of TestOLM.
type olmStep struct {
	name string
	do   func(*testing.T, *mysqlv1.MySQLCluster, app)
}

// upgradeTo returns the steps that upgrade the operator to a release, and then restart the instances.
func upgradeTo(release string) []olmStep {
	steps := []olmStep{
		{"the approved upgrade restarts no database", func(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
			restartsNothing(t, c, a, func() { upgrades(t, c, release) })
		}},
		{"the new operator creates the objects that are not in its bundle", installsUnbundledObjects},
	}
	if upgrade := steps[0].do; release == version.Releases()[0].Version {
		steps[0].do = func(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
			besideOtherClusters(t, func() { upgrade(t, c, a) })
		}
	}
	steps = append(steps,
		olmStep{"the new operator replaces a primary whose manager is from the previous release", primaryKilled},
		olmStep{"an instance with the new manager replicates from one with the old manager", newManager},
		olmStep{"it is upgradeable once all instances are restarted", func(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
			blocksUpgradeUntilRestart(t, c, a, release)
		}})
	for i := range steps {
		steps[i].name = release + ": " + steps[i].name
	}
	return steps
}

// upgrades approves a release and waits for its operator. OLM must replace the operator's pods only once.
func upgrades(t *testing.T, c *mysqlv1.MySQLCluster, release string) {
	t.Helper()
	before, err := webhookCertificate(t.Context())
	must(t, err)
	approve(t, csv(release))
	succeeds(t, csv(release))
	operates(t, c)
	after, err := webhookCertificate(t.Context())
	must(t, err)
	if before.UID != after.UID {
		t.Error("the webhook certificate was deleted with the replaced release, which causes a second rollout")
	}
}

// TestOLM installs the operator with a real OLM, upgrades it through every release, uninstalls and reinstalls it, while
// an application writes.
func TestOLM(t *testing.T) {
	newest := version.Releases()[0]
	explain(t)
	offer(t)
	subscribe(t, map[string]any{"installPlanApproval": "Manual", "startingCSV": csv(oldestRelease)})
	approve(t, csv(oldestRelease))
	succeeds(t, csv(oldestRelease))
	c := create(t, namespace(t), "three_instances")
	now := ready(t, c, 4*time.Minute)
	a := application(t, c)

	var steps, restores []olmStep
	var current recoveryPoint
	for _, release := range version.Releases() {
		if release.Version != newest.Version {
			point := &recoveryPoint{afterBackup: true}
			steps = append([]olmStep{{release.Version + ": it backs up and archives", point.record}}, steps...)
			restores = append(restores, olmStep{"it is restored from the backup and archive of " + release.Version, point.restore})
		}
		if release.Version == oldestRelease {
			break
		}
		steps = append(upgradeTo(release.Version), steps...)
	}
	steps = append(steps, olmStep{"the upgraded cluster continues the archive", current.record},
		olmStep{"it is restored to a time after the upgrade", current.restore})
	for _, step := range slices.Concat(steps, restores, []olmStep{
		{"it is given a user", func(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
			restartsNothing(t, c, a, func() { givenAUser(t, c) })
		}},
		{"it is not upgradeable while a cluster is bootstrapping", blocksUpgradeDuringBootstrap},
		{"uninstalling keeps the databases running", func(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
			restartsNothing(t, c, a, func() {
				unsubscribe(t)
				flatClientIsRefused(t, c)
			})
		}},
		{"reinstalling adopts the databases", func(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
			restartsNothing(t, c, a, func() {
				subscribe(t, map[string]any{})
				succeeds(t, csv(newest.Version))
				operates(t, c)
				flatClientWrites(t, c)
			})
		}},
		{"the reinstalled operator replaces a lost primary", primaryKilled},
		{"make deploy and OLM take over from each other", plain},
	}) {
		if !t.Run(step.name, func(t *testing.T) { step.do(t, now, a) }) {
			return // each step depends on the previous one
		}
		now = read(t, now)
	}
}

// upgradeable returns an error unless the Upgradeable condition has had the wanted status for the given time.
func upgradeable(ctx context.Context, want metav1.ConditionStatus, since time.Duration) error {
	return releaseUpgradeable(ctx, version.Releases()[0].Version, want, since)
}

func releaseUpgradeable(ctx context.Context, release string, want metav1.ConditionStatus, since time.Duration) error {
	object := olmObject("OperatorCondition", csv(release))
	object.SetAPIVersion("operators.coreos.com/v2")
	if err := env.Get(ctx, client.ObjectKeyFromObject(object), object); err != nil {
		return err
	}
	var reported struct {
		Spec struct {
			Conditions []metav1.Condition `json:"conditions"`
		} `json:"spec"`
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &reported); err != nil {
		return err
	}
	condition := meta.FindStatusCondition(reported.Spec.Conditions, "Upgradeable")
	if condition == nil || condition.Status != want || time.Since(condition.LastTransitionTime.Time) < since {
		return fmt.Errorf("the OperatorCondition has %+v, want Upgradeable=%s for %v", reported.Spec.Conditions, want, since)
	}
	return nil
}

// installsUnbundledObjects verifies that the operator creates the NetworkPolicies and the dashboard, which are not in
// the bundle, with the RBAC permissions from OLM.
func installsUnbundledObjects(t *testing.T, _ *mysqlv1.MySQLCluster, _ app) {
	eventually(t, time.Minute, func() error {
		policies := &networkingv1.NetworkPolicyList{}
		if err := env.List(t.Context(), policies, client.InNamespace(naming.OperatorNamespace)); err != nil {
			return err
		}
		if len(policies.Items) != 2 {
			return fmt.Errorf("the operator's namespace has %d network policies, want 2", len(policies.Items))
		}
		return env.Get(t.Context(), client.ObjectKey{Namespace: naming.OperatorNamespace, Name: "mysql-operator-dashboard"}, &corev1.ConfigMap{})
	})
}

// blocksUpgradeUntilRestart verifies that Upgradeable is False while instances run the previous release's manager.
func blocksUpgradeUntilRestart(t *testing.T, c *mysqlv1.MySQLCluster, a app, release string) {
	eventually(t, 2*time.Minute, func() error { return releaseUpgradeable(t.Context(), release, metav1.ConditionFalse, 0) })
	a.underLoad(t, func() { install(t, c).shows(t, []string{"All instances are restarted"}, "restart") })
	eventually(t, 2*time.Minute, func() error { return releaseUpgradeable(t.Context(), release, metav1.ConditionTrue, 0) })
}

// blocksUpgradeDuringBootstrap verifies that Upgradeable is False while a cluster is bootstrapping. The condition stays
// True for at least a minute before it can change.
func blocksUpgradeDuringBootstrap(t *testing.T, _ *mysqlv1.MySQLCluster, _ app) {
	eventually(t, 2*time.Minute, func() error { return upgradeable(t.Context(), metav1.ConditionTrue, time.Minute) })
	other := create(t, namespace(t), "three_instances")
	eventually(t, time.Minute, func() error { return upgradeable(t.Context(), metav1.ConditionFalse, 0) })
	ready(t, other, 4*time.Minute)
	eventually(t, time.Minute, func() error { return upgradeable(t.Context(), metav1.ConditionTrue, 0) })
}

// plain verifies that `make deploy` takes over from OLM, and that `make olm-install` takes over after `make undeploy`
// but not before.
func plain(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	registry := setting(t, "E2E_REGISTRY") + "/own"
	arguments := []string{"olm-install", "IMAGE_REGISTRY=" + registry, "PLATFORMS=linux/" + goruntime.GOARCH, "IMAGE_DIR=" + t.TempDir()}
	restartsNothing(t, c, a, func() {
		unsubscribe(t)
		must(t, runMake(t, "deploy-committed"))
		operates(t, c)
		if err := runMake(t, arguments...); err == nil || !strings.Contains(err.Error(), "already installed without OLM") {
			t.Fatalf("make olm-install beside another installation: got %v, want a refusal", err)
		}
		must(t, runMake(t, "undeploy"))
		must(t, runMake(t, arguments...))
		succeeds(t, csv(version.Releases()[0].Version))
		operates(t, c)
		flatClientWrites(t, c)
	})
	d, err := operator(t.Context())
	must(t, err)
	if image := d.Spec.Template.Spec.Containers[0].Image; !strings.HasPrefix(image, registry+"/mysql-operator@sha256:") {
		t.Errorf("the operator's image is %s, want one of %s by digest", image, registry)
	}
}

// clusterCRD returns a reference to the MySQLCluster CRD.
func clusterCRD() *metav1.PartialObjectMetadata {
	return &metav1.PartialObjectMetadata{
		APIVersion: "apiextensions.k8s.io/v1", Kind: "CustomResourceDefinition", Name: naming.ClusterCRD,
	}
}

// runMake runs a make target against the cluster under test.
func runMake(t *testing.T, arguments ...string) error {
	t.Helper()
	command := exec.CommandContext(t.Context(), "make", arguments...)
	command.Dir = "../.."
	if out, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("make %s: %w\n%s", arguments[0], err, out)
	}
	return nil
}

// operates waits until the leader reconciles the cluster. After it has recreated an object twice, its first reconcile
// has finished.
func operates(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	for range 2 {
		pdbComesBack(t, c)
	}
	ready(t, c, time.Minute)
}

// newManager recreates one pod, which gets the new release's manager while the others keep the old one.
func newManager(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	name := aReplica(c)
	image := func() string {
		list, err := pods(t.Context(), c)
		must(t, err)
		return list[name].Spec.InitContainers[0].Image
	}
	old := image()
	a.underLoad(t, func() {
		must(t, env.DeleteByForce(t.Context(), c.Namespace, name))
		lossNoticed(t, c)
		ready(t, c, 3*time.Minute)
	})
	if now := image(); now == old {
		t.Errorf("the manager of %s is still that of %s", name, old)
	}
	equalSets(t, read(t, c))
}

// flat returns a v1alpha1 reference to the cluster.
func flat(c *mysqlv1.MySQLCluster) *mysqlv1alpha1.MySQLCluster {
	return &mysqlv1alpha1.MySQLCluster{Namespace: c.Namespace, Name: c.Name}
}

func flatLabel() client.Patch {
	return client.RawPatch("application/merge-patch+json", []byte(`{"metadata":{"labels":{"written":"flat"}}}`))
}

// flatClientIsRefused verifies that v1alpha1 writes are rejected after an uninstall. OLM removes the conversion
// webhook, so a v1alpha1 client would not see status.ha and could erase it.
func flatClientIsRefused(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	var refused error
	eventually(t, time.Minute, func() error {
		if refused = env.Patch(t.Context(), flat(c), flatLabel()); refused == nil || apierrors.IsInvalid(refused) {
			return nil
		}
		return refused
	})
	if refused == nil {
		t.Error("without an operator a write in v1alpha1 was accepted")
	}
}

func flatClientWrites(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	view := flat(c)
	eventually(t, time.Minute, func() error { return env.Patch(t.Context(), view, flatLabel()) })
	if view.Status.Phase != mysqlv1alpha1.PhaseRunning || view.Status.MasterNode != c.Status.HA.Primary {
		t.Errorf("in v1alpha1 the status is %+v, want Running and primary %s", view.Status, c.Status.HA.Primary)
	}
	now := read(t, c)
	if now.Labels["written"] != "flat" || now.Spec.Storage.Size.Cmp(c.Spec.Storage.Size) != 0 || now.Status.HA.Epoch != c.Status.HA.Epoch {
		t.Errorf("after a write in v1alpha1 the cluster is %+v, want the label and nothing else changed", now)
	}
}
