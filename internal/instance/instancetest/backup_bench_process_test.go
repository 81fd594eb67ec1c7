// SPDX-License-Identifier: Apache-2.0

//go:build bench

package instancetest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// benchTimeout bounds one step of the benchmark.
const benchTimeout = time.Hour

// taskProcess is `manager task`, run as a backup pod runs it.
type taskProcess struct {
	w                   *world
	cmd                 *exec.Cmd
	address, resultFile string
	began               time.Time
	exited              chan struct{}

	// The other fields may be read once exited is closed.
	ended   time.Time
	failure error
	log     bytes.Buffer
	peakKiB int
}

func (w *world) startTask(t task.Task) *taskProcess {
	w.t.Helper()
	encoded, err := t.Encode()
	w.must(err)
	p := &taskProcess{
		w: w, address: local(mysqld.FreePort(w.t)), resultFile: filepath.Join(w.t.TempDir(), "result"),
		exited: make(chan struct{}),
	}
	p.cmd = exec.Command(*benchManager, task.Command, "--status-address", p.address, "--result-file", p.resultFile)
	p.cmd.Env = []string{task.Env + "=" + encoded, w.programPath()}
	p.cmd.Stdout, p.cmd.Stderr = &p.log, &p.log
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	p.began = time.Now()
	w.must(p.cmd.Start())
	go p.watch()
	w.t.Cleanup(func() { p.terminate(); <-p.exited })
	return p
}

// programPath returns a PATH variable in which the MySQL programs under test come first.
func (w *world) programPath() string {
	return "PATH=" + w.bin + ":" + os.Getenv("PATH") //nolint:forbidigo // passed on to child processes
}

// watch samples VmHWM until the process exits. The resource usage from wait would include the temporary mysqld.
func (p *taskProcess) watch() {
	defer close(p.exited)
	done := make(chan error, 1)
	go func() { done <- p.cmd.Wait() }()
	highWater := regexp.MustCompile(`VmHWM:\s*(\d+) kB`)
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		text, _ := os.ReadFile("/proc/" + strconv.Itoa(p.cmd.Process.Pid) + "/status") // it may have exited
		if match := highWater.FindSubmatch(text); match != nil {
			p.peakKiB, _ = strconv.Atoi(string(match[1]))
		}
		select {
		case p.failure = <-done:
			p.ended = time.Now()
			return
		case <-tick.C:
		}
	}
}

func (p *taskProcess) terminate() { _ = p.cmd.Process.Signal(syscall.SIGTERM) } // it may have exited

// wait returns the final status of a task that must succeed.
func (p *taskProcess) wait() task.Status {
	p.w.t.Helper()
	select {
	case <-p.exited:
	case <-time.After(benchTimeout):
		p.w.t.Fatalf("the task did not finish within %s", benchTimeout)
	}
	if p.failure != nil {
		p.w.t.Fatalf("the task failed: %v\n%s", p.failure, &p.log)
	}
	p.logStages()
	text, err := os.ReadFile(p.resultFile)
	p.w.must(err)
	status, ok := task.ParseStatus(text)
	if !ok {
		p.w.t.Fatalf("the task left the result %q", text)
	}
	return status
}

func (p *taskProcess) stop() {
	p.w.t.Helper()
	p.terminate()
	p.wait()
}

// await polls the status endpoint of a task that must keep running.
func (p *taskProcess) await(what string, cond func(task.Status) bool) (status task.Status) {
	p.w.t.Helper()
	p.w.awaitLong(what, func() bool {
		select {
		case <-p.exited:
			p.w.t.Fatalf("the task exited before %s: %v\n%s", what, p.failure, &p.log)
		default:
		}
		status = p.status()
		return cond(status)
	})
	return status
}

// status is empty until the process listens.
func (p *taskProcess) status() task.Status {
	client := http.Client{Timeout: 10 * time.Second}
	response, err := client.Get("http://" + p.address + task.StatusPath)
	if err != nil {
		return task.Status{}
	}
	defer func() { _ = response.Body.Close() }()
	text, _ := io.ReadAll(response.Body) // a partial answer does not parse
	status, _ := task.ParseStatus(text)
	return status
}

type stageStart struct {
	Time  time.Time
	Stage string
}

// stages reads the log of a task that has exited. Polling could miss a short stage.
func (p *taskProcess) stages() (starts []stageStart) {
	for line := range bytes.Lines(p.log.Bytes()) {
		var entry stageStart
		if json.Unmarshal(line, &entry) == nil && entry.Stage != "" {
			starts = append(starts, entry)
		}
	}
	return starts
}

// logStages shows where a task spent its time.
func (p *taskProcess) logStages() {
	var parts []string
	starts := append(p.stages(), stageStart{Time: p.ended})
	for i, next := range starts[1:] {
		parts = append(parts, fmt.Sprintf("%s %.1f s", starts[i].Stage, next.Time.Sub(starts[i].Time).Seconds()))
	}
	if len(parts) > 1 {
		p.w.t.Log(strings.Join(parts, ", "))
	}
}

// lastBegan returns when a task that has exited last began a stage.
func (p *taskProcess) lastBegan(stage string) (at time.Time) {
	p.w.t.Helper()
	for _, entry := range p.stages() {
		if entry.Stage == stage {
			at = entry.Time
		}
	}
	if at.IsZero() {
		p.w.t.Fatalf("the task did not log the stage %s:\n%s", stage, &p.log)
	}
	return at
}

// awaitLong is eventually for steps whose duration depends on the size of the data.
func (w *world) awaitLong(what string, cond func() bool) {
	w.t.Helper()
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(benchTimeout); !cond(); <-tick.C {
		if time.Now().After(deadline) {
			w.t.Fatalf("timed out waiting until %s", what)
		}
	}
}
