// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestForecast(t *testing.T) {
	const took = 5 * time.Second
	tests := map[string]struct {
		before, after time.Duration
		want          string
	}{
		"it comes closer":          {125 * time.Second, 120 * time.Second, "c-1 is 2m behind and will catch up in about 2m."},
		"it comes closer slowly":   {121 * time.Second, 120 * time.Second, "c-1 is 2m behind and will catch up in about 10m."},
		"it is nearly there":       {30 * time.Second, 3 * time.Second, "c-1 is 3s behind and will catch up in about 1s."},
		"it falls behind":          {120 * time.Second, 125 * time.Second, "c-1 is 2m5s behind and is not catching up: its lag did not decrease in 5s."},
		"it keeps its distance":    {time.Hour, time.Hour, "c-1 is 60m behind and is not catching up: its lag did not decrease in 5s."},
		"it caught up in the time": {10 * time.Second, 0, "c-1 has caught up."},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			if got := forecast("c-1", sample{now, test.before}, sample{now.Add(took), test.after}); got != test.want {
				t.Errorf("forecast() = %q, want %q", got, test.want)
			}
		})
	}
}

// lagging returns a cluster in which orders-1 lags too much to serve reads.
func lagging() *mysqlv1.MySQLCluster {
	c := healthy()
	c.Status.Instances[1].Why = "lagging; will serve reads through orders-ro when it is less than 5s behind"
	return c
}

// measured runs forecasts for a replica whose lag starts at lag (unknown if negative) and falls by two seconds each
// second. It also returns how long that took.
func measured(t *testing.T, ctx context.Context, c *mysqlv1.MySQLCluster, lag float64) (text string, took time.Duration) { //nolint:revive // t comes first
	t.Helper()
	begin := clock.RealClock{}.Now()
	s := session{Tool: Tool{
		Clock: clock.RealClock{},
		ReadMetrics: func(_ context.Context, _ genericclioptions.RESTClientGetter, pod types.NamespacedName) ([]byte, error) {
			if pod != (types.NamespacedName{Namespace: "shop", Name: "orders-1"}) {
				t.Errorf("%s was asked, and nothing is said of its lag", pod)
			}
			if lag < 0 {
				return []byte("mysql_instance_up 1\n"), nil
			}
			return fmt.Appendf(nil, "# HELP %[1]s How far.\n%[1]s %v\nmysql_instance_up 1\n", lagMetric, lag-2*clock.RealClock{}.Since(begin).Seconds()), nil
		},
	}}
	text = s.forecasts(ctx, c)
	return text, clock.RealClock{}.Since(begin)
}

// Sampling twice would make status take five seconds even for a healthy cluster.
func TestOnlyLaggingReplicasAreSampled(t *testing.T) {
	tests := map[string]struct {
		cluster *mysqlv1.MySQLCluster
		lag     float64
		want    string
		took    time.Duration
	}{
		"a replica lags":         {lagging(), 130, "orders-1 is 2m behind and will catch up in about 60s.", sampleInterval},
		"it has caught up since": {lagging(), 0, "", 0},
		"its lag is unknown":     {lagging(), -1, "", 0},
		"all is well":            {healthy(), 130, "", 0},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				text, took := measured(t, t.Context(), test.cluster, test.lag)
				if text != test.want || took != test.took {
					t.Errorf("%q after %s, want %q after %s", text, took, test.want, test.took)
				}
			})
		})
	}
}

func TestStatusEndsWithTheForecast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := run(t, interceptor.Funcs{}, pods(lagging()), "", "status", "orders")
		if r.err != nil {
			t.Fatal(r.err)
		}
		mustContain(t, r.out, "\n\norders-1 is 7s behind and is not catching up")
	})
}

func TestForecastCanBeInterrupted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if text, took := measured(t, ctx, lagging(), 130); text != "" || took != time.Second {
			t.Errorf("%q after %s", text, took)
		}
	})
}

func TestStatusWorksWithoutPermissionToReadMetrics(t *testing.T) {
	s := session{Tool: Tool{Clock: clock.RealClock{}, ReadMetrics: func(context.Context, genericclioptions.RESTClientGetter, types.NamespacedName) ([]byte, error) {
		return nil, errors.New("pods/proxy is forbidden")
	}}}
	if text := s.forecasts(t.Context(), lagging()); text != "" {
		t.Errorf("it says %q", text)
	}
}

func TestMetricsAreReadThroughTheAPIServer(t *testing.T) {
	const want = "/api/v1/namespaces/shop/pods/http:orders-1:9104/proxy/metrics"
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != want {
			t.Errorf("asked for %s, want %s", r.URL.Path, want)
		}
		_, _ = w.Write([]byte(lagMetric + " 7\n"))
	}))
	defer server.Close()
	flags := genericclioptions.NewConfigFlags(false)
	flags.APIServer = &server.URL
	text, err := ReadMetrics(t.Context(), flags, types.NamespacedName{Namespace: "shop", Name: "orders-1"})
	if err != nil || !bytes.HasPrefix(text, []byte(lagMetric)) {
		t.Errorf("ReadMetrics() = %q, %v", text, err)
	}
}

// The page is generated from the instance's metrics. A rename there would silently disable all forecasts.
func TestStatusMetricsExist(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/metrics.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{lagMetric, executedMetric, unappliedMetric} {
		if !strings.Contains(string(page), "`"+name+"`") {
			t.Errorf("no instance has the metric %s", name)
		}
	}
}

func TestParseMetricReadsTheTextFormat(t *testing.T) {
	for text, want := range map[string]bool{
		"m 7\n":                            true,
		"# TYPE m gauge\nm{pod=\"a\"} 7\n": true,
		"m 7 1700000000000\n":              true,
		"m_total 7\n":                      false,
		"# TYPE m counter\nm 7\n":          false,
		"<html>bad gateway</html>\n":       false,
	} {
		if value, known := parseMetric([]byte(text), "m"); known != want || known && value != 7 {
			t.Errorf("parseMetric(%q) = %v, %t", text, value, known)
		}
	}
}
