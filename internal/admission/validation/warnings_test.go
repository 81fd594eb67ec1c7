// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// calm returns a spec that causes no warnings.
func calm() *mysqlv1.MySQLClusterSpec {
	return &mysqlv1.MySQLClusterSpec{
		Replicas: new(int32(3)), Version: "9.7.4", DeletionPolicy: mysqlv1.DeletionRetain,
		Storage:     mysqlv1.StorageSpec{Size: resource.MustParse("10Gi")},
		Replication: mysqlv1.ReplicationSpec{DataDurability: mysqlv1.DurabilityRequired},
		Resources:   corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("32Gi")}},
	}
}

func TestWarnings(t *testing.T) {
	image := func(image, version string) func(*mysqlv1.MySQLClusterSpec) {
		return func(s *mysqlv1.MySQLClusterSpec) { s.Image, s.Version = image, version }
	}
	instances := func(replicas int32, least *int32, durability mysqlv1.DataDurability) func(*mysqlv1.MySQLClusterSpec) {
		return func(s *mysqlv1.MySQLClusterSpec) {
			s.Replicas, s.Replication.MinInSync, s.Replication.DataDurability = &replicas, least, durability
		}
	}
	tests := map[string]struct {
		change func(*mysqlv1.MySQLClusterSpec)
		want   []string
	}{
		"three instances with a limit are calm":   {func(*mysqlv1.MySQLClusterSpec) {}, nil},
		"the default number of instances is calm": {func(s *mysqlv1.MySQLClusterSpec) { s.Replicas = nil }, nil},
		"one instance":                             {instances(1, nil, mysqlv1.DurabilityRequired), []string{warningAlone}},
		"one instance has nothing to prefer":       {instances(1, new(int32(1)), mysqlv1.DurabilityPreferred), []string{warningAlone}},
		"two instances that must both hold writes": {instances(2, nil, mysqlv1.DurabilityRequired), []string{warningTwo}},
		"two instances, of which one is enough":    {instances(2, new(int32(1)), mysqlv1.DurabilityRequired), []string{warningOneInSync}},
		"two instances that go on alone":           {instances(2, nil, mysqlv1.DurabilityPreferred), []string{warningPreferred}},
		"all of three must hold writes":            {instances(3, new(int32(3)), mysqlv1.DurabilityRequired), []string{warningAllInSync}},
		"two of three must hold writes":            {instances(3, new(int32(2)), mysqlv1.DurabilityRequired), nil},
		"data goes with the object": {
			func(s *mysqlv1.MySQLClusterSpec) { s.DeletionPolicy = mysqlv1.DeletionDelete }, []string{warningDelete},
		},
		"no memory limit":                    {func(s *mysqlv1.MySQLClusterSpec) { s.Resources.Limits = nil }, []string{warningMemory}},
		"a version that was withdrawn":       {image("", "8.4.1"), []string{warningWithdrawn}},
		"an image of that version":           {image("docker.io/library/mysql:8.4.1-oraclelinux9", ""), []string{warningWithdrawn}},
		"an image without a tag":             {image("registry.example:5000/mysql", "9.7.4"), []string{warningImage}},
		"the latest image":                   {image("mysql:latest", "9.7.4"), []string{warningImage}},
		"an image by digest":                 {image("mysql@sha256:00", "9.7.4"), nil},
		"an image by digest, version unsaid": {image("mysql@sha256:00", ""), []string{warningImageAlone}},
		"an image that tells its version":    {image("registry.example:5000/mysql:9.7.4", ""), nil},
		"an image with its own numbers":      {image("shop-db:1.2.3", ""), []string{warningImageAlone}},
		"all at once, in order": {
			func(s *mysqlv1.MySQLClusterSpec) {
				s.Replicas, s.Image, s.Resources.Limits, s.DeletionPolicy = new(int32(1)), "mysql", nil, mysqlv1.DeletionDelete
			},
			[]string{warningAlone, warningImage, warningMemory, warningDelete},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			before, cluster := &mysqlv1.MySQLCluster{Spec: *calm()}, &mysqlv1.MySQLCluster{Spec: *calm()}
			cluster.Spec.UpdateStrategy.Mode = mysqlv1.UpdateManual // the warnings about restarts have their own test
			test.change(&cluster.Spec)
			got := Warnings(cluster)
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("Warnings() mismatch (-want +got):\n%s", diff)
			}
			for _, warning := range got {
				if len(warning) > 200 {
					t.Errorf("%q is too long to be read in a terminal", warning)
				}
			}
			if diff := cmp.Diff(test.want, NewWarnings(before, cluster)); diff != "" {
				t.Errorf("NewWarnings() of a calm cluster mismatch (-want +got):\n%s", diff)
			}
			if again := NewWarnings(cluster, cluster); len(again) > 0 {
				t.Errorf("a change of nothing warns of %q", again)
			}
		})
	}
}
