// SPDX-License-Identifier: Apache-2.0

package stores

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const (
	// Bucket is the name of each server's bucket or container.
	Bucket       = "backups"
	startTimeout = 3 * time.Minute
)

// Server is a running object store with an empty bucket.
type Server struct {
	// Path is the storage path of the bucket.
	Path string
	// Secret is the content of a Secret with a key for the bucket.
	Secret map[string]string
	// EndpointKey is the key of Secret that holds the server's URL, and CredentialKey the one that holds the key.
	EndpointKey, CredentialKey string
	// WrongCredential is a well-formed key that the server refuses.
	WrongCredential string
	// Identity holds the variables that a platform would give a pod with workload identity. They refer to loopback.
	Identity map[string]string
	// Client trusts the server's certificate.
	Client *http.Client
}

// Mount writes the Secret to a new directory, with changes. An empty value counts as a missing key.
func (s Server) Mount(t *testing.T, changes map[string]string) string {
	t.Helper()
	dir, files := t.TempDir(), maps.Clone(s.Secret)
	maps.Copy(files, changes)
	for name, value := range files {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(value), 0o600))
	}
	return dir
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func writeFile(t *testing.T, content []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(path, content, 0o600))
	return path
}

func freePort(t *testing.T) string {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	defer func() { _ = listener.Close() }()
	_, port, _ := net.SplitHostPort(listener.Addr().String())
	return port
}

// process is a server that runs until the test ends. It gets none of the test's variables, which could name a proxy.
type process struct {
	// variable holds the path of the program.
	variable  string
	args, env []string
}

// run returns once setUp succeeds, which it calls until the server answers.
func (p process) run(t *testing.T, setUp func(context.Context) error) {
	t.Helper()
	program, path := os.Getenv(p.variable), os.Getenv("PATH") //nolint:forbidigo // make passes the tool's path this way
	if program == "" {
		t.Fatalf("this test needs a server: run `make test-stores`, or set %s", p.variable)
	}
	var output bytes.Buffer
	cmd := exec.CommandContext(t.Context(), program, p.args...) //nolint:gosec // the test's own server
	cmd.Dir, cmd.Stdout, cmd.Stderr = t.TempDir(), &output, &output
	cmd.Env = append([]string{"PATH=" + path, "HOME=" + cmd.Dir}, p.env...)
	must(t, cmd.Start())
	starting, cancel := context.WithTimeout(t.Context(), startTimeout)
	defer cancel()
	exited := make(chan struct{})
	go func() {
		_ = cmd.Wait()
		cancel()
		close(exited)
	}()
	t.Cleanup(func() {
		<-exited
		if t.Failed() {
			t.Logf("output of %s:\n%s", filepath.Base(program), output.Bytes()[max(0, output.Len()-4096):])
		}
	})
	for err := setUp(starting); err != nil; err = setUp(starting) {
		pause, stop := context.WithTimeout(starting, 50*time.Millisecond)
		<-pause.Done()
		stop()
		if starting.Err() != nil {
			t.Fatalf("%s did not start: %v", filepath.Base(program), err)
		}
	}
}

// call sends a request of the set-up. line is "METHOD URL".
func call(ctx context.Context, client *http.Client, line string, header http.Header, body string) error {
	method, address, _ := strings.Cut(line, " ")
	request, err := http.NewRequestWithContext(ctx, method, address, strings.NewReader(body))
	if err != nil {
		return err
	}
	request.Header = header
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("%s: %s", line, response.Status)
	}
	return nil
}

func randomKey() string {
	key := make([]byte, 32)
	rand.Read(key)
	return base64.StdEncoding.EncodeToString(key)
}
