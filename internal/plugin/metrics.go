// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"bytes"
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// metricsTimeout limits the wait for an instance that the API server cannot reach.
const metricsTimeout = 2 * time.Second

// ReadMetrics implements Tool.ReadMetrics.
func ReadMetrics(ctx context.Context, flags genericclioptions.RESTClientGetter, pod types.NamespacedName) ([]byte, error) {
	config, err := flags.ToRESTConfig()
	if err != nil {
		return nil, fmt.Errorf("read kubeconfig: %w", err)
	}
	api, err := corev1client.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	return api.Pods(pod.Namespace).ProxyGet("http", pod.Name, strconv.Itoa(naming.PortMetrics), "/metrics", nil).DoRaw(ctx)
}

// metric reads a single-series metric of an instance. known is false if it cannot be read.
func (s session) metric(ctx context.Context, namespace, instance, name string) (value float64, known bool) {
	return parseMetric(s.metrics(ctx, namespace, instance), name)
}

// metrics returns the metrics of an instance, or nil if they cannot be read.
func (s session) metrics(ctx context.Context, namespace, instance string) []byte {
	ctx, cancel := context.WithTimeout(ctx, metricsTimeout)
	defer cancel()
	text, err := s.ReadMetrics(ctx, s.flags, types.NamespacedName{Namespace: namespace, Name: instance})
	if err != nil {
		return nil
	}
	return text
}

// parseMetric returns the value of the first series of a gauge in the Prometheus text format, whatever its labels are.
func parseMetric(text []byte, name string) (value float64, known bool) {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(text))
	series := families[name].GetMetric()
	switch {
	case err != nil || len(series) == 0:
		return 0, false
	case series[0].GetGauge() != nil:
		return series[0].GetGauge().GetValue(), true
	}
	return series[0].GetUntyped().GetValue(), series[0].GetUntyped() != nil
}
