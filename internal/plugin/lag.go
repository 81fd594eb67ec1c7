// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	// lagMetric is the replication lag in whole seconds. It is not in the status, which would then be written every
	// second.
	lagMetric = "mysql_instance_replication_lag_seconds"
	// sampleInterval is the time between two lag samples. It must be well above the metric's one-second resolution.
	sampleInterval = 5 * time.Second
	// metricsTimeout limits the wait for an instance that the API server cannot reach.
	metricsTimeout = 2 * time.Second
)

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

// sample is a replica's lag at one time.
type sample struct {
	at  time.Time
	lag time.Duration
}

// forecast estimates from two samples when a replica will catch up.
func forecast(name string, before, after sample) string {
	closer, took := before.lag-after.lag, after.at.Sub(before.at)
	switch {
	case after.lag == 0:
		return name + " has caught up."
	case closer <= 0:
		return fmt.Sprintf("%s is %s behind and is not catching up: its lag did not decrease in %s.", name, humanDuration(after.lag), humanDuration(took))
	}
	left := time.Duration(float64(after.lag) / float64(closer) * float64(took))
	return fmt.Sprintf("%s is %s behind and will catch up in about %s.", name, humanDuration(after.lag), humanDuration(left))
}

func humanDuration(d time.Duration) string { return duration.HumanDuration(d.Round(time.Second)) }

// forecasts samples each lagging replica twice. It returns "" immediately if none is lagging, or if the user may not
// read metrics through the API server.
func (s session) forecasts(ctx context.Context, c *mysqlv1.MySQLCluster) string {
	var names []string
	for _, i := range c.Status.Instances {
		// A replica that lags too much to serve reads has a non-empty why.
		if i.Role == naming.RoleReplica && i.Ready && i.Why != "" {
			names = append(names, i.Name)
		}
	}
	before := s.samples(ctx, c.Namespace, names)
	names = slices.DeleteFunc(names, func(name string) bool { return before[name].lag == 0 })
	if len(names) == 0 || !s.pause(ctx, sampleInterval) {
		return ""
	}
	after := s.samples(ctx, c.Namespace, names)
	var lines []string
	for _, name := range names {
		if seen, known := after[name]; known {
			lines = append(lines, forecast(name, before[name], seen))
		}
	}
	return strings.Join(lines, "\n")
}

// samples returns a sample for each instance whose lag is known.
func (s session) samples(ctx context.Context, namespace string, instances []string) map[string]sample {
	out := map[string]sample{}
	for _, name := range instances {
		if seen, known := s.lag(ctx, namespace, name); known {
			out[name] = seen
		}
	}
	return out
}

// pause waits for d. It returns false if the user interrupts it.
func (s session) pause(ctx context.Context, d time.Duration) bool {
	timer := s.Clock.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C():
		return true
	case <-ctx.Done():
		return false
	}
}

func (s session) lag(ctx context.Context, namespace, instance string) (seen sample, known bool) {
	seconds, known := s.metric(ctx, namespace, instance, lagMetric)
	return sample{at: s.Clock.Now(), lag: time.Duration(seconds * float64(time.Second))}, known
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
