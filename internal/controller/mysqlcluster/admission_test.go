// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
)

// plain returns a valid cluster.
func plain(namespace string) *mysqlv1.MySQLCluster {
	return &mysqlv1.MySQLCluster{
		Namespace: namespace, GenerateName: "a-",
		Spec: mysqlv1.MySQLClusterSpec{
			Replicas: new(int32(3)), Version: "9.7.4", Storage: mysqlv1.StorageSpec{Size: resource.MustParse("10Gi")},
		},
	}
}

func mustRefuse(t *testing.T, err error, want string) {
	t.Helper()
	if !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), want) {
		t.Errorf("the API server answered %v, want a refusal that says %q", err, want)
	}
}

func TestInvalidSpecIsRejectedWithAMessage(t *testing.T) {
	c, namespace := server.Client(t), server.Namespace(t)
	tests := map[string]struct {
		change func(*mysqlv1.MySQLCluster)
		want   string
	}{
		"MySQL 8.0.31": {
			func(c *mysqlv1.MySQLCluster) { c.Spec.Version = "8.0.31" },
			"MySQL 8.0 is supported from 8.0.32: use a later version",
		},
		"an image of MySQL 8.0.31": {
			func(c *mysqlv1.MySQLCluster) { c.Spec.Version, c.Spec.Image = "", "docker.io/library/mysql:8.0.31" },
			"supported from 8.0.32",
		},
		"an unknown series": {
			func(c *mysqlv1.MySQLCluster) { c.Spec.Version = "9.1.0" },
			"version must be a full version of a supported series",
		},
		"half a version": {
			func(c *mysqlv1.MySQLCluster) { c.Spec.Version = "9.7" },
			"for example 9.7.4",
		},
		"neither version nor image": {
			func(c *mysqlv1.MySQLCluster) { c.Spec.Version = "" },
			"spec.version: Required value: set spec.version",
		},
		"no instance": {
			func(c *mysqlv1.MySQLCluster) { c.Spec.Replicas = new(int32(0)) },
			"spec.replicas",
		},
		"a name over 40 characters": {
			func(c *mysqlv1.MySQLCluster) { c.Name = strings.Repeat("a", 41) },
			"may have at most 40 characters",
		},
		"a name that no Service can have": {
			func(c *mysqlv1.MySQLCluster) { c.Name = "1db" },
			"must be a DNS label that begins with a letter",
		},
		"the name of another cluster's read replicas": {
			func(c *mysqlv1.MySQLCluster) { c.Name = "db--read" },
			"may not end in --read",
		},
		"too many read replicas": {
			func(c *mysqlv1.MySQLCluster) { c.Spec.ReadReplicas = 9 },
			"spec.readReplicas",
		},
		"minInSync above replicas": {
			func(c *mysqlv1.MySQLCluster) { c.Spec.Replication.MinInSync = new(int32(4)) },
			"spec.replication.minInSync: Invalid value: 4: replication.minInSync may not be greater than replicas: the primary would never accept writes",
		},
		"server_id": {config("server_id", "7"), `spec.mysql.config: Invalid value: ["server_id"]: mysql.config has a key that the operator owns`},
		"gtid_mode": {config("gtid_mode", "OFF"), `["gtid_mode"]: mysql.config has a key that the operator owns`},
		"log_bin":   {config("log_bin", "x"), `["log_bin"]: mysql.config has a key that the operator owns`},
		"a semi-sync variable": {
			config("rpl_semi_sync_source_timeout", "1"), `["rpl_semi_sync_source_timeout"]: mysql.config has a key that the operator owns`,
		},
		"a log without warnings": {config("log_error_verbosity", "1"), `["1"]: log_error_verbosity must be 2 or 3`},
		"a log that does not tell of a hanging engine": {
			config("log_error_suppression_list", "MY-010055,MY-012985"), "may not have MY-012985",
		},
		"a value that is too long": {
			config("init_connect", strings.Repeat("x", 1025)), `["init_connect"]: each value of mysql.config must be one line of at most 1024 characters`,
		},
		"a variable in capitals": {
			config("Max_Connections", "5"), `["Max_Connections"]: each key of mysql.config must be a MySQL system variable name in lower case`,
		},
		"a label of the operator": {
			func(c *mysqlv1.MySQLCluster) {
				c.Spec.PodTemplate = &mysqlv1.PodTemplateSpec{Labels: map[string]string{"app.kubernetes.io/name": "shop"}}
			},
			`spec.podTemplate.labels: Invalid value: ["app.kubernetes.io/name"]: the label prefix`,
		},
		"a replica that may not lag at all": {
			func(c *mysqlv1.MySQLCluster) { c.Spec.Replication.MaxLag = new(metav1.Duration{}) },
			"maxLag must be between 1s and 24h",
		},
		"a database of MySQL's own": {
			func(c *mysqlv1.MySQLCluster) {
				c.Spec.Bootstrap = &mysqlv1.BootstrapSpec{InitDB: &mysqlv1.InitDBSpec{Database: "mysql"}}
			},
			"may not be a MySQL system schema",
		},
		"an owner with a reserved name": {
			func(c *mysqlv1.MySQLCluster) {
				c.Spec.Bootstrap = &mysqlv1.BootstrapSpec{InitDB: &mysqlv1.InitDBSpec{Owner: "keelson_x"}}
			},
			"reserved",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			cluster := plain(namespace)
			test.change(cluster)
			mustRefuse(t, c.Create(t.Context(), cluster), test.want)
		})
	}
}

// The objects are unstructured, because the Go types would omit a zero size and take hours to parse the others.
func TestBadQuantitiesAreRefused(t *testing.T) {
	c, namespace := server.Client(t), server.Namespace(t)
	tests := map[string]struct {
		value string
		field []string
		want  string
	}{
		"a size of nothing":            {"0", []string{"spec", "storage", "size"}, "storage size must be between"},
		"a size without a unit":        {"10", []string{"spec", "storage", "size"}, "storage size must be between"},
		"a size that no disk has":      {"10Ei", []string{"spec", "storage", "size"}, "storage size must be between"},
		"a size of next to nothing":    {"1e-999999999", []string{"spec", "storage", "size"}, "storage size must be between"},
		"a size beyond all bounds":     {"1e999999999", []string{"spec", "storage", "size"}, "storage size must be between"},
		"a limit of next to nothing":   {"1e-999999999", []string{"spec", "resources", "limits", "memory"}, "spec.resources.limits.memory"},
		"a request of next to nothing": {"1E-999999999", []string{"spec", "resources", "requests", "cpu"}, "spec.resources.requests.cpu"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(plain(namespace))
			if err != nil {
				t.Fatal(err)
			}
			cluster := &unstructured.Unstructured{Object: content}
			cluster.SetGroupVersionKind(mysqlv1.GroupVersion.WithKind("MySQLCluster"))
			if err := unstructured.SetNestedField(cluster.Object, test.value, test.field...); err != nil {
				t.Fatal(err)
			}
			mustRefuse(t, c.Create(t.Context(), cluster), test.want)
		})
	}
}

func config(key, value string) func(*mysqlv1.MySQLCluster) {
	return func(c *mysqlv1.MySQLCluster) { c.Spec.MySQL.Config = map[string]string{key: value} }
}

func TestUnsupportedUpdateIsRejectedWithAMessage(t *testing.T) {
	c, namespace := server.Client(t), server.Namespace(t)
	tests := map[string]struct {
		change func(*mysqlv1.MySQLCluster)
		want   string
	}{
		"another series": {
			func(c *mysqlv1.MySQLCluster) { c.Spec.Version = "8.4.6" }, "one step at a time",
		},
		"another series by an image": {
			func(c *mysqlv1.MySQLCluster) { c.Spec.Image = "mysql:8.4.6" }, "one step at a time",
		},
		"another series by an image alone": {
			func(c *mysqlv1.MySQLCluster) {
				c.Spec.Version, c.Spec.Image = "", "registry.example:5000/a/mysql-server:8.4-own@sha256:00"
			},
			"one step at a time",
		},
		"another bootstrap": {
			func(c *mysqlv1.MySQLCluster) {
				c.Spec.Bootstrap = &mysqlv1.BootstrapSpec{InitDB: &mysqlv1.InitDBSpec{Database: "later"}}
			},
			"spec.bootstrap: Invalid value: bootstrap cannot be changed",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			cluster := plain(namespace)
			if err := c.Create(t.Context(), cluster); err != nil {
				t.Fatal(err)
			}
			test.change(cluster)
			mustRefuse(t, c.Update(t.Context(), cluster), test.want)
		})
	}
}

func TestSupportedUpdatesAreAccepted(t *testing.T) {
	c := server.Client(t)
	cluster := plain(server.Namespace(t))
	if err := c.Create(t.Context(), cluster); err != nil {
		t.Fatal(err)
	}
	for name, change := range map[string]func(*mysqlv1.MySQLCluster){
		"more instances":              func(c *mysqlv1.MySQLCluster) { c.Spec.Replicas = new(int32(5)) },
		"more storage":                func(c *mysqlv1.MySQLCluster) { c.Spec.Storage.Size = resource.MustParse("20Gi") },
		"another patch":               func(c *mysqlv1.MySQLCluster) { c.Spec.Version = "9.7.5" },
		"an image of the same series": func(c *mysqlv1.MySQLCluster) { c.Spec.Image = "registry.example:5000/mysql:9.7.6" },
		"an image of its own numbers": func(c *mysqlv1.MySQLCluster) { c.Spec.Image = "registry.example/shop-db:1.2.3" },
		"another setting":             config("max_connections", "500"),
		"a log with notes":            config("log_error_verbosity", "3"),
		"a log without a nuisance":    config("log_error_suppression_list", "MY-010055"),
	} {
		change(cluster)
		if err := c.Update(t.Context(), cluster); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// The rules for the series also apply to a cluster with only an image.
func TestImageTagFixesTheSeries(t *testing.T) {
	c := server.Client(t)
	cluster := plain(server.Namespace(t))
	cluster.Spec.Version, cluster.Spec.Image = "", "docker.io/library/mysql:9.7.4"
	if err := c.Create(t.Context(), cluster); err != nil {
		t.Fatal(err)
	}
	cluster.Spec.Version, cluster.Spec.Image = "8.4.6", ""
	mustRefuse(t, c.Update(t.Context(), cluster), "one step at a time")
}

// The operator validates what the API server stored, so their defaults must agree.
func TestDefaultsOfTheAPIPassValidation(t *testing.T) {
	c := server.Client(t)
	cluster := plain(server.Namespace(t))
	cluster.Spec.Replicas = nil
	if err := c.Create(t.Context(), cluster); err != nil {
		t.Fatal(err)
	}
	if err := c.Get(t.Context(), client.ObjectKeyFromObject(cluster), cluster); err != nil {
		t.Fatal(err)
	}
	if got := *cluster.Spec.Replicas; got != mysqlv1.DefaultReplicas {
		t.Errorf("the API server fills in %d replicas, and the operator %d", got, mysqlv1.DefaultReplicas)
	}
	if errs := validation.ValidateCreate(cluster); len(errs) > 0 {
		t.Errorf("the operator refuses what the API server accepted: %v", errs.ToAggregate())
	}
}
