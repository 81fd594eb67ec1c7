// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Sysbench runs sysbench on this machine against one Service of a cluster, with the application's account. Service
// addresses must be routable from this machine, as they are with the development cluster.
type Sysbench struct{ options []string }

// Sysbench returns a runner for a Service, such as naming.ServiceRW(c.Name), and a table of the given number of rows.
func (k *Kubernetes) Sysbench(ctx context.Context, c *mysqlv1.MySQLCluster, service string, rows int) (*Sysbench, error) {
	if _, err := exec.LookPath("sysbench"); err != nil {
		return nil, fmt.Errorf("install sysbench (on Debian: apt-get install sysbench): %w", err)
	}
	if ptr.Deref(c.Spec.TLS.Required, true) {
		return nil, errors.New("set spec.tls.required to false: sysbench cannot use TLS without a client certificate")
	}
	secret, target := &corev1.Secret{}, &corev1.Service{}
	err := errors.Join(k.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: naming.SecretApp(c.Name)}, secret),
		k.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: service}, target))
	if err != nil {
		return nil, fmt.Errorf("read Secret and Service of %s: %w", c.Name, err)
	}
	return &Sysbench{options: []string{
		"--db-driver=mysql", "--mysql-host=" + target.Spec.ClusterIP, "--mysql-port=" + strconv.Itoa(naming.PortMySQL),
		"--mysql-user=" + string(secret.Data[naming.KeyAppUsername]),
		"--mysql-password=" + string(secret.Data[naming.KeyAppPassword]),
		"--mysql-db=" + string(secret.Data[naming.KeyAppDatabase]),
		"--tables=1", "--table-size=" + strconv.Itoa(rows),
	}}, nil
}

// Prepare creates and fills the table sbtest1.
func (s *Sysbench) Prepare(ctx context.Context) error {
	_, err := s.execute(ctx, "oltp_read_write", "prepare", nil)
	return err
}

// Run runs a workload once and returns the report. Options such as --time=5, --rate=100 and --threads=2 are passed on.
func (s *Sysbench) Run(ctx context.Context, workload string, options ...string) (string, error) {
	return s.execute(ctx, workload, "run", options)
}

// Start runs a workload in the background until stop is called or ctx is canceled. Whenever sysbench exits, because
// --time has elapsed or a connection was lost, it is started again with new connections. Without --time it runs for ten
// minutes at a time, so that it does not outlive a killed test for long.
//
// stop waits for the process and returns the last failure, if any. It may be called more than once.
func (s *Sysbench) Start(ctx context.Context, workload string, options ...string) (stop func() error) {
	ctx, cancel := context.WithCancel(ctx)
	options = slices.Concat([]string{"--time=600"}, options)
	var failed error
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil {
			if _, err := s.Run(ctx, workload, options...); err != nil && ctx.Err() == nil {
				failed = err
				waitBeforeRestart(ctx)
			}
		}
	})
	return func() error {
		cancel()
		running.Wait()
		return failed
	}
}

// waitBeforeRestart keeps a workload that cannot connect from being restarted in a busy loop.
func waitBeforeRestart(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(time.Second):
	}
}

func (s *Sysbench) execute(ctx context.Context, workload, command string, options []string) (string, error) {
	arguments := slices.Concat([]string{workload}, lastOfEach(slices.Concat(s.options, options)), []string{command})
	out, err := exec.CommandContext(ctx, "sysbench", arguments...).CombinedOutput()
	if err != nil {
		return string(out), fmt.Errorf("sysbench %s %s: %w: %s", workload, command, err, out)
	}
	return string(out), nil
}

// lastOfEach keeps the last value of each option, so that a caller can override a default.
func lastOfEach(options []string) []string {
	last := map[string]string{}
	for _, option := range options {
		name, _, _ := strings.Cut(option, "=")
		last[name] = option
	}
	return slices.Sorted(maps.Values(last))
}
