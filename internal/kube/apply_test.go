// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
)

// A change that Apply does not see would never be reverted.
func TestApplyRereadsChangedObject(t *testing.T) {
	read := 0
	kind := Kind[*corev1.ConfigMap, *corev1ac.ConfigMapApplyConfiguration]{
		Extract: func(live *corev1.ConfigMap, _ string) (*corev1ac.ConfigMapApplyConfiguration, error) {
			read++
			return corev1ac.ConfigMap(live.Name, live.Namespace).WithData(live.Data), nil
		},
	}
	c, want := NewClient(nil, nil), corev1ac.ConfigMap("db", "shop").WithData(map[string]string{"port": "3306"})
	for i, step := range []struct {
		uid, version, port string
		same               bool
		read               int
	}{
		{"a", "1", "3306", true, 1},
		{"a", "1", "3306", true, 1},
		{"a", "2", "3307", false, 2},
		{"a", "3", "3306", true, 3},
		{"b", "3", "3307", false, 4}, // deleted and recreated
	} {
		live := &corev1.ConfigMap{Name: "db", Namespace: "shop", Data: map[string]string{"port": step.port}}
		live.SetUID(types.UID(step.uid))
		live.SetResourceVersion(step.version)
		if same, _, err := isApplied(c, kind, live, "owner", want); err != nil || same != step.same || read != step.read {
			t.Errorf("step %d: isApplied() = %t, %v after reading %d times, want %t after %d", i, same, err, read, step.same, step.read)
		}
	}
	live := &corev1.ConfigMap{Name: "db", Namespace: "shop", UID: "a", ResourceVersion: "3", Data: want.Data}
	changed := corev1ac.ConfigMap("db", "shop").WithData(map[string]string{"port": "3308"})
	if same, _, err := isApplied(c, kind, live, "owner", changed); same || err != nil {
		t.Errorf("isApplied() = %t, %v for another desired state of an unchanged object", same, err)
	}
}
