// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func newValidator() Validator {
	return Validator{Reader: fake.NewClientBuilder().Build(), Clock: clock.RealClock{}}
}

func newCluster(memory string) *mysqlv1.MySQLCluster {
	return &mysqlv1.MySQLCluster{
		Name: "db",
		Spec: mysqlv1.MySQLClusterSpec{
			Version: "9.7.4", Storage: mysqlv1.StorageSpec{Size: resource.MustParse("1Gi")},
			Resources: corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(memory)}},
		},
	}
}

func TestErrorsAreCombinedIntoOneInvalidError(t *testing.T) {
	bad := newCluster("100Mi")
	bad.Spec.Version = "8.0.31"
	_, err := newValidator().ValidateCreate(t.Context(), bad)
	if !apierrors.IsInvalid(err) {
		t.Fatalf("ValidateCreate() = %v, want an error of kind Invalid", err)
	}
	for _, want := range []string{`MySQLCluster.mysql.keelson.dev "db" is invalid`, "spec.version", "from 8.0.32", "spec.resources.limits[memory]", "512Mi"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("the error does not say %q: %v", want, err)
		}
	}
}

func TestOnlyTheFirstErrorsAreShown(t *testing.T) {
	bad := newCluster("1Gi")
	for i := range 900 {
		bad.Spec.MySQL.MyCnf += fmt.Sprintf("unknown_%d = 1\n", i)
	}
	_, err := newValidator().ValidateCreate(t.Context(), bad)
	if text := fmt.Sprint(err); len(text) > 2000 || !strings.Contains(text, "unknown_0") || !strings.Contains(text, "890 more errors") {
		t.Errorf("the error has %d bytes: %.2000s", len(text), text)
	}
}

// Otherwise the object could never be deleted.
func TestAnObjectOlderThanARuleLosesItsFinalizer(t *testing.T) {
	old := newCluster("100Mi")
	old.Finalizers = []string{"mysql.keelson.dev/cleanup"}
	updated := old.DeepCopy()
	updated.Finalizers = nil
	if warnings, err := newValidator().ValidateUpdate(t.Context(), old, updated); err != nil || len(warnings) > 0 {
		t.Errorf("ValidateUpdate() = %v, %v, want neither a warning nor an error", warnings, err)
	}
	updated.Spec.Replicas = new(int32(5))
	if _, err := newValidator().ValidateUpdate(t.Context(), old, updated); !apierrors.IsInvalid(err) {
		t.Errorf("ValidateUpdate() of a changed spec = %v, want an error of kind Invalid", err)
	}
}

func TestAcceptedRisksAreNotRepeated(t *testing.T) {
	old := newCluster("32Gi")
	old.Spec.Replicas = new(int32(1))
	if warnings, err := newValidator().ValidateCreate(t.Context(), old); err != nil || len(warnings) != 1 {
		t.Errorf("ValidateCreate() = %v, %v, want one warning", warnings, err)
	}
	updated := old.DeepCopy()
	updated.Spec.DeletionPolicy = mysqlv1.DeletionDelete
	warnings, err := newValidator().ValidateUpdate(t.Context(), old, updated)
	if err != nil || len(warnings) != 1 || !strings.HasPrefix(warnings[0], "spec.deletionPolicy") {
		t.Errorf("ValidateUpdate() = %v, %v, want one warning, of spec.deletionPolicy", warnings, err)
	}
}

func TestDeletionProtectionRejectsDeleteWithRemedy(t *testing.T) {
	cluster := newCluster("1Gi")
	if _, err := newValidator().ValidateDelete(t.Context(), cluster); err != nil {
		t.Errorf("ValidateDelete() = %v, want no error without protection", err)
	}
	cluster.Spec.DeletionProtection = true
	_, err := newValidator().ValidateDelete(t.Context(), cluster)
	if !apierrors.IsForbidden(err) || !strings.Contains(err.Error(), `"deletionProtection":false`) {
		t.Errorf("ValidateDelete() = %v, want a refusal that says how to allow the deletion", err)
	}
}

func TestStorageChangeIsAcceptedWithWarning(t *testing.T) {
	for name, change := range map[string]func(*mysqlv1.StorageSpec){
		"smaller":       func(s *mysqlv1.StorageSpec) { s.Size = resource.MustParse("512Mi") },
		"another class": func(s *mysqlv1.StorageSpec) { s.Size, s.StorageClassName = resource.MustParse("2Gi"), new("other") },
	} {
		old := newCluster("1Gi")
		updated := old.DeepCopy()
		change(&updated.Spec.Storage)
		warnings, err := newValidator().ValidateUpdate(t.Context(), old, updated)
		if err != nil || len(warnings) != 1 || !strings.Contains(warnings[0], "re-cloned") {
			t.Errorf("%s: ValidateUpdate() = %v, %v, want one warning about the re-clone", name, warnings, err)
		}
	}
}
