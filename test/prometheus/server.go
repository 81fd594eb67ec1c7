// SPDX-License-Identifier: Apache-2.0

package prometheus

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// requestTimeout limits one request to the server.
const requestTimeout = 30 * time.Second

// Server is a Prometheus server on loopback.
type Server struct{ url string }

// Start starts a server with a configuration file, and stops it when the test ends. The server may need a moment before
// it answers.
func Start(t *testing.T, config string) *Server {
	t.Helper()
	program, err := Program(t.Context(), "prometheus")
	if err != nil {
		t.Fatal(err)
	}
	dir, address := t.TempDir(), freeAddress(t)
	log, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	server := exec.CommandContext(t.Context(), program, "--config.file="+config, "--web.listen-address="+address,
		"--storage.tsdb.path="+filepath.Join(dir, "data"), "--log.level=warn")
	server.Stderr = log
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = server.Wait() // the test's context has killed it
		_ = log.Close()
		if t.Failed() {
			text, err := os.ReadFile(log.Name())
			t.Logf("log of Prometheus (%v):\n%s", err, text)
		}
	})
	return &Server{url: "http://" + address}
}

func freeAddress(t *testing.T) string {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	return listener.Addr().String()
}

// Sample is one series in the result of a query. Value holds the time, and the number as a string.
type Sample struct {
	Metric map[string]string
	Value  [2]any
}

// Query evaluates an expression now.
func (s *Server) Query(ctx context.Context, expr string) ([]Sample, error) {
	var data struct{ Result []Sample }
	err := s.get(ctx, "query?"+url.Values{"query": {expr}}.Encode(), &data)
	return data.Result, err
}

// Alert is a pending or firing alert.
type Alert struct {
	Labels, Annotations map[string]string
	State               string
}

// Rule is an alerting rule and the result of its last evaluation.
type Rule struct {
	Name, Health, LastError string
	Alerts                  []Alert
}

// Rules returns the rules of all groups.
func (s *Server) Rules(ctx context.Context) ([]Rule, error) {
	var data struct{ Groups []struct{ Rules []Rule } }
	if err := s.get(ctx, "rules", &data); err != nil {
		return nil, err
	}
	var all []Rule
	for _, group := range data.Groups {
		all = append(all, group.Rules...)
	}
	return all, nil
}

func (s *Server) get(ctx context.Context, path string, data any) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, s.url+"/api/v1/"+path, nil)
	if err != nil {
		return fmt.Errorf("build request: %w", err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return fmt.Errorf("ask Prometheus: %w", err)
	}
	defer func() { _ = response.Body.Close() }()
	answer := struct {
		Error string
		Data  any
	}{Data: data}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		return fmt.Errorf("read answer with status %s: %w", response.Status, err)
	}
	if answer.Error != "" {
		return fmt.Errorf("ask Prometheus: %s", answer.Error)
	}
	return nil
}
