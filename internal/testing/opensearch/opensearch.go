// SPDX-License-Identifier: Apache-2.0

package opensearch

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

const (
	// nobody runs the server if the test runs as root, which OpenSearch does not allow.
	nobody       = 65534
	startTimeout = 5 * time.Minute
)

// settings keep the node on loopback, and independent of how full this machine's disk is.
const settings = `discovery.type: single-node
network.host: 127.0.0.1
http.port: %d
transport.port: %d
node.processors: 1
cluster.routing.allocation.disk.threshold_enabled: false
`

// Server is a node whose address and data survive a restart.
type Server struct {
	URL string

	prefix  string
	owner   *syscall.Credential
	process *exec.Cmd
	exited  chan struct{}
}

// New copies the conda environment in KEELSON_OPENSEARCH, so that an unprivileged user can run and modify it.
func New(t *testing.T) *Server {
	t.Helper()
	installed := os.Getenv("KEELSON_OPENSEARCH") //nolint:forbidigo // set by the make target
	if installed == "" {
		t.Fatal("NOT RUN: KEELSON_OPENSEARCH is not set; use make test-audit")
	}
	dir, port := t.TempDir(), freePort(t)
	s := &Server{URL: fmt.Sprint("http://127.0.0.1:", port), prefix: filepath.Join(dir, "environment")}
	run(t, "cp", "-a", installed, s.prefix)
	run(t, "mkdir", "-p", s.home("plugins"), s.home("logs"))
	run(t, "chmod", "a+x", dir, filepath.Dir(dir))
	if err := os.WriteFile(s.home("config/opensearch.yml"), fmt.Appendf(nil, settings, port, freePort(t)), 0o600); err != nil {
		t.Fatal(err)
	}
	if os.Geteuid() == 0 {
		s.owner = &syscall.Credential{Uid: nobody, Gid: nobody}
		run(t, "chown", "-hR", fmt.Sprint(nobody), s.prefix)
	}
	t.Cleanup(func() { s.Stop(t) })
	return s
}

func (s *Server) home(name string) string {
	return filepath.Join(s.prefix, "libexec", "opensearch", name)
}

// Start returns when the node accepts writes.
func (s *Server) Start(t *testing.T) {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), "output"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = log.Close() }() // the process has its own descriptor

	process := exec.CommandContext(context.WithoutCancel(t.Context()), s.home("bin/opensearch")) //nolint:gosec // our copy
	process.Env = []string{
		"PATH=/usr/bin:/bin", "OPENSEARCH_JAVA_HOME=" + filepath.Join(s.prefix, "lib", "jvm"), "OPENSEARCH_TMPDIR=" + s.home("logs"),
		"OPENSEARCH_JAVA_OPTS=-Xms256m -Xmx256m -XX:TieredStopAtLevel=1",
	}
	process.Dir, process.Stdout, process.Stderr = s.prefix, log, log
	process.SysProcAttr = &syscall.SysProcAttr{Credential: s.owner}
	if err := process.Start(); err != nil {
		t.Fatal(err)
	}
	exited := make(chan struct{})
	s.process, s.exited = process, exited
	go func() {
		defer close(exited)
		_ = process.Wait() // it exits with 143 after SIGTERM
	}()
	err = wait.PollUntilContextTimeout(t.Context(), time.Second, startTimeout, false, func(ctx context.Context) (bool, error) {
		select {
		case <-exited:
			return false, errors.New("the process has exited")
		default:
			return s.get(ctx, "/_cluster/health?wait_for_status=yellow", &struct{}{}) == nil, nil
		}
	})
	if err != nil {
		output, _ := os.ReadFile(log.Name())
		t.Fatalf("start OpenSearch: %v\n%s", err, output)
	}
}

// Stop stops the node, if it runs, and waits until it has exited.
func (s *Server) Stop(t *testing.T) {
	t.Helper()
	if s.process == nil {
		return
	}
	if err := s.process.Process.Signal(syscall.SIGTERM); err != nil && !errors.Is(err, os.ErrProcessDone) {
		t.Fatal(err)
	}
	<-s.exited
	s.process = nil
}

// Search returns the documents that match a query string.
func Search[T any](ctx context.Context, s *Server, index, query string) ([]T, error) {
	var reply struct {
		Hits struct {
			Hits []struct {
				Source T `json:"_source"`
			} `json:"hits"`
		} `json:"hits"`
	}
	err := s.get(ctx, "/"+index+"/_search?size=10000&q="+url.QueryEscape(query), &reply)
	documents := make([]T, 0, len(reply.Hits.Hits))
	for _, hit := range reply.Hits.Hits {
		documents = append(documents, hit.Source)
	}
	return documents, err
}

func (s *Server) get(ctx context.Context, path string, into any) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, s.URL+path, http.NoBody)
	if err != nil {
		return fmt.Errorf("build request: %w", err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return fmt.Errorf("query OpenSearch: %w", err)
	}
	defer func() { _ = response.Body.Close() }() // it was only read
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("get %s: %s", path, response.Status)
	}
	return json.NewDecoder(response.Body).Decode(into)
}

func run(t *testing.T, program string, args ...string) {
	t.Helper()
	if output, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput(); err != nil { //nolint:gosec // fixed programs
		t.Fatalf("%s: %v: %s", program, err, output)
	}
}

func freePort(t *testing.T) int {
	t.Helper()
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }() // it was never used
	address, _ := listener.Addr().(*net.TCPAddr)
	return address.Port
}
