// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// env is the cluster under test, set by TestMain.
var env *framework.Kubernetes

func TestMain(m *testing.M) {
	var err error
	if env, err = framework.Connect(); err != nil {
		fmt.Fprintln(os.Stderr, "e2e:", err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}

// namespace creates a namespace that enforces restricted Pod Security and is deleted when the test ends. If the test
// has failed, the state of the cluster is logged first.
func namespace(t *testing.T) string {
	t.Helper()
	ns := &corev1.Namespace{
		GenerateName: "e2e-", Labels: map[string]string{"pod-security.kubernetes.io/enforce": "restricted"},
	}
	must(t, env.Create(t.Context(), ns))
	t.Cleanup(func() {
		ctx := context.WithoutCancel(t.Context())
		if t.Failed() {
			dump(ctx, t, ns.Name)
		}
		if err := env.DeleteNamespace(ctx, ns); err != nil {
			t.Errorf("delete namespace: %v", err)
		}
	})
	if isStrict() {
		denyByDefault(t, ns.Name)
	}
	return ns.Name
}

func eventually(t *testing.T, atMost time.Duration, ask func() error) {
	t.Helper()
	must(t, framework.Poll(guarded(t), atMost, ask))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// manifest reads testdata/<name>.yaml as a MySQLCluster, in the version under test.
func manifest(t *testing.T, ns, name string) *mysqlv1.MySQLCluster {
	t.Helper()
	text, err := os.ReadFile("testdata/" + name + ".yaml")
	must(t, err)
	c := &mysqlv1.MySQLCluster{}
	must(t, yaml.UnmarshalStrict(bytes.ReplaceAll(text, []byte("${MYSQL_VERSION}"), []byte(env.Version)), c))
	c.Namespace = ns
	return c
}

// create applies the manifest of that name.
func create(t *testing.T, ns, name string) *mysqlv1.MySQLCluster {
	t.Helper()
	c := manifest(t, ns, name)
	must(t, env.Create(t.Context(), c))
	return c
}

// state is a condition that a test waits for. An empty reason matches any reason.
type state struct {
	condition mysqlv1.ConditionType
	status    metav1.ConditionStatus
	reason    mysqlv1.Reason
}

// becomes waits for a condition of this generation.
func becomes(t *testing.T, c *mysqlv1.MySQLCluster, atMost time.Duration, want state) *mysqlv1.MySQLCluster {
	t.Helper()
	var now *mysqlv1.MySQLCluster
	eventually(t, atMost, func() (err error) {
		if now, err = env.Read(t.Context(), c); err != nil {
			return err
		}
		if now.Status.ObservedGeneration != now.Generation {
			return errors.New("the spec has not been observed yet")
		}
		return framework.Is(now, want.condition, want.status, want.reason)
	})
	return now
}

// ready waits until the cluster is Ready with all instances in sync.
func ready(t *testing.T, c *mysqlv1.MySQLCluster, atMost time.Duration) *mysqlv1.MySQLCluster {
	t.Helper()
	var now *mysqlv1.MySQLCluster
	eventually(t, atMost, func() (err error) {
		if now, err = env.Read(t.Context(), c); err != nil {
			return err
		}
		return framework.Healthy(now)
	})
	return now
}

// execute runs a command in a container and returns its standard output.
func execute(ctx context.Context, ns, pod, container string, command ...string) (string, error) {
	return env.Execute(ctx, framework.Container{Namespace: ns, Pod: pod, Name: container}, nil, command...)
}

// mustLocal runs SQL on one instance as the manager's own account.
func mustLocal(t *testing.T, ns, pod, sql string) string {
	t.Helper()
	out, err := env.SQL(t.Context(), ns, pod, sql)
	must(t, err)
	return out
}

// pods returns the instance pods of a cluster by name.
func pods(ctx context.Context, c *mysqlv1.MySQLCluster) (map[string]corev1.Pod, error) {
	list := &corev1.PodList{}
	err := env.List(ctx, list, client.InNamespace(c.Namespace), client.MatchingLabels{naming.LabelCluster: c.Name})
	out := map[string]corev1.Pod{}
	for _, p := range list.Items {
		out[p.Name] = p
	}
	return out, err
}

// dump logs the clusters, pods and pod logs of a namespace after a failure.
func dump(ctx context.Context, t *testing.T, ns string) {
	clusters := &mysqlv1.MySQLClusterList{}
	if err := env.List(ctx, clusters, client.InNamespace(ns)); err != nil {
		t.Log(err)
	}
	for _, c := range clusters.Items {
		c.ManagedFields = nil
		text, err := yaml.Marshal(c)
		t.Logf("%s %v", text, err)
	}
	list := &corev1.PodList{}
	if err := env.List(ctx, list, client.InNamespace(ns)); err != nil {
		t.Log(err)
	}
	for _, p := range list.Items {
		t.Logf("pod %s: %s %+v", p.Name, p.Status.Phase, p.Status.ContainerStatuses)
		lines := int64(40)
		log, err := env.Core.CoreV1().Pods(ns).GetLogs(p.Name, &corev1.PodLogOptions{Container: p.Spec.Containers[0].Name, TailLines: &lines}).DoRaw(ctx)
		t.Logf("log of %s (%v):\n%s", p.Name, err, log)
	}
	dumpLogs(ctx, t, naming.OperatorNamespace)
}

// dumpLogs logs the last lines of each container in a namespace.
func dumpLogs(ctx context.Context, t *testing.T, ns string) {
	list := &corev1.PodList{}
	if err := env.List(ctx, list, client.InNamespace(ns)); err != nil {
		t.Log(err)
	}
	lines := int64(60)
	for _, p := range list.Items {
		for _, c := range slices.Concat(p.Spec.InitContainers, p.Spec.Containers) {
			log, err := env.Core.CoreV1().Pods(p.Namespace).GetLogs(p.Name, &corev1.PodLogOptions{Container: c.Name, TailLines: &lines}).DoRaw(ctx)
			t.Logf("log of %s in %s (%v):\n%s", c.Name, p.Name, err, log)
		}
	}
}

// operator returns the operator's Deployment.
func operator(ctx context.Context) (*appsv1.Deployment, error) {
	list := &appsv1.DeploymentList{}
	if err := env.List(ctx, list, client.InNamespace(naming.OperatorNamespace)); err != nil {
		return nil, err
	}
	if len(list.Items) != 1 {
		return nil, fmt.Errorf("%d Deployments in %s, want 1", len(list.Items), naming.OperatorNamespace)
	}
	return &list.Items[0], nil
}

func resourceQuantity(t *testing.T, text string) *resource.Quantity {
	t.Helper()
	q, err := resource.ParseQuantity(text)
	must(t, err)
	return &q
}
