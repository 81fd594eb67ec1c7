// SPDX-License-Identifier: Apache-2.0

package s3

import (
	"bytes"
	"context"
	"crypto/rand"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// EnvServer is the path of the versitygw binary. Without it, the binary is taken from the tool cache.
const EnvServer = "KEELSON_S3_SERVER"

const (
	startTimeout = time.Minute
	// startAttempts allows for another process taking the chosen port before the server binds it.
	startAttempts = 3
)

// Server is a running S3 server with one empty bucket.
type Server struct {
	// Endpoint is the server's URL.
	Endpoint string
	Bucket   string
	// CredentialsDir has the files of a mounted S3 Secret, including the endpoint.
	CredentialsDir       string
	AccessKey, SecretKey string
	// BucketDir holds each object as a file, for tests that damage one.
	BucketDir string
}

// Start runs a server until the test ends.
func Start(t *testing.T) Server {
	t.Helper()
	data := t.TempDir()
	s := Server{Bucket: "backups", AccessKey: rand.Text(), SecretKey: rand.Text()}
	s.BucketDir = filepath.Join(data, s.Bucket)
	if err := os.Mkdir(s.BucketDir, 0o750); err != nil {
		t.Fatal(err)
	}
	for range startAttempts {
		if address := freeAddress(t); s.run(t, address, data) {
			s.Endpoint = "http://" + address
			s.CredentialsDir = s.WriteCredentials(t)
			return s
		}
	}
	t.Fatal("the S3 server did not start")
	return s
}

// WriteCredentials returns a new credentials directory for the fields of s. Change them on a copy to use a proxy or
// a wrong key.
func (s Server) WriteCredentials(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for name, value := range map[string]string{
		"AWS_ACCESS_KEY_ID": s.AccessKey, "AWS_SECRET_ACCESS_KEY": s.SecretKey, "AWS_ENDPOINT_URL": s.Endpoint,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(value+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// run starts the server and reports whether it accepts connections.
func (s Server) run(t *testing.T, address, data string) bool {
	t.Helper()
	var output bytes.Buffer
	//nolint:gosec // the test's own server
	cmd := exec.CommandContext(t.Context(), binary(t), "--quiet", "--port", address, "posix", data)
	cmd.Env = []string{"ROOT_ACCESS_KEY_ID=" + s.AccessKey, "ROOT_SECRET_ACCESS_KEY=" + s.SecretKey}
	cmd.Stdout, cmd.Stderr = &output, &output
	if err := cmd.Start(); err != nil {
		t.Fatalf("start the S3 server: %v", err)
	}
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
			t.Logf("output of the S3 server:\n%s", &output)
		}
	})
	return awaitListener(starting, address)
}

func awaitListener(ctx context.Context, address string) bool {
	for ctx.Err() == nil {
		if conn, err := new(net.Dialer).DialContext(ctx, "tcp", address); err == nil {
			return conn.Close() == nil
		}
		pause, cancel := context.WithTimeout(ctx, 10*time.Millisecond)
		<-pause.Done()
		cancel()
	}
	return false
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

func binary(t *testing.T) string {
	t.Helper()
	if path := os.Getenv(EnvServer); path != "" { //nolint:forbidigo // make passes the tool's path this way
		return path
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	found, _ := filepath.Glob(filepath.Join(cache, "keelson", "tools", "versitygw-*", "versitygw"))
	if len(found) == 0 {
		t.Fatalf("this test needs versitygw: run `make test-unit` once to build it, or set %s", EnvServer)
	}
	return found[0]
}
