// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"sync"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/prometheus"
)

// prometheusConfig takes the namespace under test. The operator's series about other namespaces are dropped.
const prometheusConfig = `
global: {scrape_interval: 5s, scrape_timeout: 5s, evaluation_interval: 5s}
rule_files: [rules-*.json]
scrape_configs:
- job_name: instances
  file_sd_configs: [{files: [instances.json], refresh_interval: 1s}]
- job_name: operator
  scheme: https
  tls_config: {insecure_skip_verify: true}
  authorization: {credentials_file: token}
  file_sd_configs: [{files: [operator.json], refresh_interval: 1s}]
  metric_relabel_configs: [{action: keep, source_labels: [exported_namespace], regex: "|%s"}]
`

// startPrometheus starts Prometheus on this machine, for clusters in one namespace and for the operator. Pod addresses
// must be routable from this machine, as they are with the development cluster.
//
// The development cluster has neither the Prometheus operator nor its CRDs. The PodMonitors and PrometheusRules
// therefore come from the operator's builders, and this function turns them into Prometheus' configuration.
func startPrometheus(t *testing.T, clusters ...*mysqlv1.MySQLCluster) *prometheus.Server {
	t.Helper()
	dir, ns := t.TempDir(), clusters[0].Namespace
	monitors := make([]*unstructured.Unstructured, 0, len(clusters))
	for _, c := range clusters {
		in := resources.Input{Cluster: read(t, c)}
		monitors = append(monitors, resources.PodMonitor(in), resources.RouterPodMonitor(in))
		must(t, replaceJSON(filepath.Join(dir, "rules-of-"+c.Name+".json"), resources.PrometheusRule(in).Object["spec"]))
	}
	text, err := os.ReadFile("../../config/prometheus/alerts.yaml")
	must(t, err)
	var ofOperator map[string]any
	must(t, yaml.Unmarshal(text, &ofOperator))
	must(t, replaceJSON(filepath.Join(dir, "rules-operator.json"), ofOperator["spec"]))
	must(t, os.WriteFile(filepath.Join(dir, "token"), []byte(metricsToken(t, ns)), 0o600))
	config := filepath.Join(dir, "prometheus.yaml")
	must(t, os.WriteFile(config, fmt.Appendf(nil, prometheusConfig, ns), 0o600))

	must(t, discoverTargets(t.Context(), dir, monitors))
	var discovery sync.WaitGroup
	t.Cleanup(discovery.Wait)
	discovery.Go(func() {
		for tick := time.Tick(time.Second); t.Context().Err() == nil; <-tick {
			if err := discoverTargets(t.Context(), dir, monitors); err != nil && t.Context().Err() == nil {
				t.Logf("discover targets: %v", err)
			}
		}
	})
	return prometheus.Start(t, config)
}

// metricsToken returns the token of a new ServiceAccount that may only read the operator's metrics.
func metricsToken(t *testing.T, ns string) string {
	t.Helper()
	account := &corev1.ServiceAccount{Namespace: ns, Name: "prometheus"}
	must(t, env.Create(t.Context(), account))
	binding := &rbacv1.ClusterRoleBinding{
		Name:     ns + "-prometheus",
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "mysql-operator-metrics-reader"},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: ns, Name: account.Name}},
	}
	must(t, env.Create(t.Context(), binding))
	t.Cleanup(func() { must(t, env.Delete(context.WithoutCancel(t.Context()), binding)) })
	request := &authenticationv1.TokenRequest{}
	must(t, env.SubResource("token").Create(t.Context(), account, request))
	return request.Status.Token
}

// scrapeTarget is an entry of Prometheus' file-based service discovery.
type scrapeTarget struct {
	Targets []string          `json:"targets"`
	Labels  map[string]string `json:"labels"`
}

func discoverTargets(ctx context.Context, dir string, monitors []*unstructured.Unstructured) error {
	instances := []scrapeTarget{}
	for _, monitor := range monitors {
		found, err := targetsOf(ctx, monitor)
		if err != nil {
			return err
		}
		instances = append(instances, found...)
	}
	list := &corev1.PodList{}
	err := env.List(ctx, list, client.InNamespace(naming.OperatorNamespace), client.MatchingLabels{naming.LabelControlPlane: naming.ControlPlane})
	if err != nil {
		return fmt.Errorf("list operator pods: %w", err)
	}
	operators := make([]scrapeTarget, 0, len(list.Items))
	for _, pod := range list.Items {
		if pod.Status.PodIP != "" {
			labels := map[string]string{"namespace": pod.Namespace, "pod": pod.Name}
			operators = append(operators, scrapeTarget{[]string{net.JoinHostPort(pod.Status.PodIP, "8443")}, labels})
		}
	}
	return errors.Join(replaceJSON(filepath.Join(dir, "instances.json"), instances), replaceJSON(filepath.Join(dir, "operator.json"), operators))
}

// targetsOf returns the targets of a PodMonitor, with the labels that the Prometheus operator gives them.
func targetsOf(ctx context.Context, monitor *unstructured.Unstructured) ([]scrapeTarget, error) {
	var spec struct {
		Selector            metav1.LabelSelector
		PodMetricsEndpoints []struct{ Port string }
		PodTargetLabels     []string
	}
	text, err := json.Marshal(monitor.Object["spec"])
	if err := errors.Join(err, json.Unmarshal(text, &spec)); err != nil {
		return nil, fmt.Errorf("read PodMonitor: %w", err)
	}
	list := &corev1.PodList{}
	if err := env.List(ctx, list, client.InNamespace(monitor.GetNamespace()), client.MatchingLabels(spec.Selector.MatchLabels)); err != nil {
		return nil, fmt.Errorf("list pods: %w", err)
	}
	var out []scrapeTarget
	for _, pod := range list.Items {
		for _, container := range pod.Spec.Containers {
			for _, port := range container.Ports {
				if port.Name != spec.PodMetricsEndpoints[0].Port || pod.Status.PodIP == "" {
					continue
				}
				labels := map[string]string{
					"job": monitor.GetNamespace() + "/" + monitor.GetName(), "endpoint": port.Name,
					"namespace": pod.Namespace, "pod": pod.Name, "container": container.Name,
				}
				for _, key := range spec.PodTargetLabels {
					labels[notInLabelName.ReplaceAllString(key, "_")] = pod.Labels[key]
				}
				out = append(out, scrapeTarget{[]string{net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(int(port.ContainerPort)))}, labels})
			}
		}
	}
	return out, nil
}

var notInLabelName = regexp.MustCompile(`\W`)

// replaceJSON replaces a file atomically, so that Prometheus never reads half of it.
func replaceJSON(path string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("encode %s: %w", path, err)
	}
	return errors.Join(os.WriteFile(path+".new", text, 0o600), os.Rename(path+".new", path))
}
