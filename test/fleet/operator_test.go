// SPDX-License-Identifier: Apache-2.0

//go:build bench

package fleet

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

const (
	// operatorNamespace holds the Lease and its events.
	operatorNamespace = "default"
	mebibyte          = 1 << 20
)

// operator is a running `manager operator`.
type operator struct {
	f              *fleet
	pid            int
	started        time.Time
	connectedAfter time.Duration
	metrics, pprof string
	stop           func()
}

func (f *fleet) startOperator() *operator {
	o := &operator{f: f, metrics: f.freeAddress(), pprof: f.freeAddress(), started: time.Now()}
	log, err := os.OpenFile(f.logPath(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	must(f.t, err)
	command := exec.Command(*managerPath, "operator", "--leader-elect", "--webhook-port=-1", "--health-probe-bind-address=0",
		"--metrics-secure=false", "--metrics-bind-address="+o.metrics, "--pprof-bind-address="+o.pprof,
		"--operator-image=ghcr.io/keelson-dev/mysql-operator:bench")
	command.Env = []string{"KUBECONFIG=" + f.path("kubeconfig"), "POD_NAMESPACE=" + operatorNamespace, "GOMEMLIMIT=" + *memoryLimit}
	command.Stdout, command.Stderr = log, log
	must(f.t, command.Start())
	o.pid = command.Process.Pid
	var running sync.WaitGroup
	running.Go(func() {
		f.crashed.Store(command.Wait() != nil)
		_ = log.Close()
	})
	o.stop = func() {
		_ = command.Process.Signal(syscall.SIGTERM)
		running.Wait()
	}
	f.t.Cleanup(o.stop)
	return o
}

func (f *fleet) logPath() string {
	return filepath.Join(cmp.Or(*profiles, f.directory), "operator.log")
}

func (f *fleet) freeAddress() string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(f.t, err)
	must(f.t, listener.Close())
	return listener.Addr().String()
}

func (o *operator) get(address, path string) []byte {
	plain := &http.Client{Transport: &http.Transport{DisableCompression: true, DisableKeepAlives: true}}
	response, err := plain.Get("http://" + address + path)
	must(o.f.t, err)
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	must(o.f.t, err)
	return body
}

// scrape returns the sum of each metric's series, and under "series" their number.
func (o *operator) scrape() map[string]float64 {
	sums := map[string]float64{}
	for line := range strings.Lines(string(o.get(o.metrics, "/metrics"))) {
		if !strings.HasPrefix(line, "#") {
			value, err := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndex(line, " "):]), 64)
			must(o.f.t, err)
			sums[line[:strings.IndexAny(line, "{ ")]] += value
			sums["series"]++
		}
	}
	return sums
}

// memory returns a field of the process's status, such as VmRSS, in MiB.
func (o *operator) memory(field string) float64 {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", o.pid))
	must(o.f.t, err)
	kibibytes, err := strconv.ParseFloat(string(regexp.MustCompile(field + `:\s*(\d+)`).FindSubmatch(status)[1]), 64)
	must(o.f.t, err)
	return kibibytes / 1024
}

// awaitConvergence returns how long after its start the operator was connected to every instance and had reconciled
// every cluster completely, which is when it exports the cluster's Ready instances.
func (o *operator) awaitConvergence() time.Duration {
	o.f.await("the operator to connect", func() bool { return o.f.countConnected() == len(o.f.clusters) })
	o.connectedAfter = time.Since(o.started)
	o.f.await("the operator to reconcile every cluster", func() bool {
		// A scrape takes CPU time in proportion to the number of clusters.
		time.Sleep(time.Duration(len(o.f.clusters)) * time.Millisecond)
		return int(o.scrape()["mysql_operator_cluster_ready_instances"]) == replicas*len(o.f.clusters)
	})
	return time.Since(o.started)
}

// pause freezes the operator until it has lost its Lease and all streams, and returns how long it needs to reconnect.
func (o *operator) pause() time.Duration {
	must(o.f.t, syscall.Kill(o.pid, syscall.SIGSTOP))
	resume := func() { _ = syscall.Kill(o.pid, syscall.SIGCONT) }
	defer resume()
	o.f.await("the streams to time out", func() bool { return o.f.countConnected() == 0 })
	resume()
	began := time.Now()
	o.f.await("the operator to reconnect", func() bool { return o.f.countConnected() == len(o.f.clusters) })
	return time.Since(began)
}

func (f *fleet) countConnected() (n int) {
	for _, c := range f.clusters {
		if c.connected() {
			n++
		}
	}
	return n
}

// saveProfile saves a profile if -fleet.profiles is set.
func (o *operator) saveProfile(name, query string) {
	if *profiles != "" {
		path := filepath.Join(*profiles, fmt.Sprintf("%s-%d.pprof", name, len(o.f.clusters)))
		must(o.f.t, os.WriteFile(path, o.get(o.pprof, "/debug/pprof/"+query), 0o600))
	}
}
