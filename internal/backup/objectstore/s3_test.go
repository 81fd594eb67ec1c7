// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"context"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/testing/s3"
)

// fault handles a request in place of the S3 server, which it can reach through next.
type fault func(w http.ResponseWriter, r *http.Request, next http.Handler)

func forwarder(t *testing.T, server s3.Server) http.Handler {
	t.Helper()
	target, err := url.Parse(server.Endpoint)
	must(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	return proxy
}

// behindProxy returns a store with short delays whose requests pass through f.
func behindProxy(t *testing.T, server s3.Server, f fault) *bucket {
	t.Helper()
	next := forwarder(t, server)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { f(w, r, next) }))
	t.Cleanup(proxy.Close)
	server.Endpoint = proxy.URL
	store := openBucket(t, server.Bucket, server.WriteCredentials(t))
	writeSecret(t, store, keyRegion, "us-east-1")
	return store
}

func openBucket(t *testing.T, name, credentialsDir string) *bucket {
	t.Helper()
	store := open(t, Config{Path: "s3://" + name, CredentialsDir: credentialsDir}).(*bucket)
	store.limits.firstDelay, store.limits.maxDelay = time.Millisecond, 5*time.Millisecond
	store.limits.drain = time.Minute
	return store
}

func writeSecret(t *testing.T, store *bucket, key, value string) {
	t.Helper()
	must(t, os.WriteFile(filepath.Join(store.connector.config.CredentialsDir, key), []byte(value), 0o600))
}

func wantNoOpenUploads(t *testing.T, server s3.Server) {
	t.Helper()
	client, err := openBucket(t, server.Bucket, server.CredentialsDir).connector.client(time.Minute)
	must(t, err)
	result, err := client.ListMultipartUploads(t.Context(), server.Bucket, "", "", "", "", 10)
	must(t, err)
	wantEqual(t, result.Uploads, nil)
}

func unavailable(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
	w.WriteHeader(http.StatusServiceUnavailable)
}

func reset(http.ResponseWriter, *http.Request, http.Handler) { panic(http.ErrAbortHandler) }

func hang(_ http.ResponseWriter, r *http.Request, _ http.Handler) {
	_, _ = io.Copy(io.Discard, r.Body)
	<-r.Context().Done()
}

// breakAfter sends the first bytes of the real response and then applies f.
func breakAfter(bytes int, f fault) fault {
	return func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		response := httptest.NewRecorder()
		next.ServeHTTP(response, r)
		maps.Copy(w.Header(), response.Header())
		w.WriteHeader(response.Code)
		_, _ = w.Write(response.Body.Next(bytes))
		if response.Body.Len() > 0 {
			w.(http.Flusher).Flush()
			f(w, r, next)
		}
	}
}

// when applies f to the requests that match, and forwards the others.
func when(match func(*http.Request) bool, f fault) fault {
	return func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if match(r) {
			f(w, r, next)
			return
		}
		next.ServeHTTP(w, r)
	}
}

func first(match func(*http.Request) bool) func(*http.Request) bool {
	var seen atomic.Bool
	return func(r *http.Request) bool { return match(r) && !seen.Swap(true) }
}

func method(name string) func(*http.Request) bool {
	return func(r *http.Request) bool { return r.Method == name }
}

func TestS3RetriesTransientFailures(t *testing.T) {
	server := s3.Start(t)
	for name, f := range map[string]fault{"503": unavailable, "reset": reset} {
		t.Run(name, func(t *testing.T) {
			var requests atomic.Int32
			store := behindProxy(t, server, when(func(*http.Request) bool { return requests.Add(1)%3 != 0 }, f))
			for _, content := range [][]byte{randomBytes(100), randomBytes(minPart + 1)} {
				must(t, put(t.Context(), store, "a/b", content))
				wantContent(t, store, "a/b", content)
			}
			wantListing(t, store, "a", []Object{{"a/b", minPart + 1}})
			must(t, store.Delete(t.Context(), "a/b"))
			wantListing(t, store, "a", nil)
		})
	}
}

func TestS3StopsRetryingAtTimeLimit(t *testing.T) {
	store := behindProxy(t, s3.Start(t), unavailable)
	store.limits.retryFor = 30 * time.Millisecond
	wantError(t, put(t.Context(), store, "a", nil), nil, "still failing after 30ms of retries")
}

func TestS3RetriesStalledTransfers(t *testing.T) {
	server, content := s3.Start(t), randomBytes(1000)
	store := behindProxy(t, server, when(first(method(http.MethodPut)), hang))
	store.limits.stall = 500 * time.Millisecond
	must(t, put(t.Context(), store, "a", content))

	store = behindProxy(t, server, when(first(method(http.MethodGet)), breakAfter(400, hang)))
	store.limits.stall = 500 * time.Millisecond
	wantContent(t, store, "a", content)
}

func TestS3GetResumesAfterBrokenConnection(t *testing.T) {
	server, content := s3.Start(t), randomBytes(1000)
	direct := openBucket(t, server.Bucket, server.CredentialsDir)
	must(t, put(t.Context(), direct, "a", content))
	store := behindProxy(t, server, breakAfter(300, reset))
	wantContent(t, store, "a", content)
	wantContentFrom(t, store, "a", 50, content[50:])

	t.Run("but not into a replaced object", func(t *testing.T) {
		body, err := store.Get(t.Context(), "a")
		must(t, err)
		must(t, put(t.Context(), direct, "a", randomBytes(1000)))
		_, err = io.ReadAll(body)
		wantError(t, err, errReplaced, "")
		must(t, body.Close())
	})
	t.Run("but not forever without progress", func(t *testing.T) {
		store := behindProxy(t, server, breakAfter(0, reset))
		store.limits.retryFor = 30 * time.Millisecond
		_, err := get(t.Context(), store, "a")
		wantError(t, err, nil, "still failing")
	})
}

func TestS3LeavesNoMultipartUploadOpen(t *testing.T) {
	server, content := s3.Start(t), randomBytes(minPart+1)
	lastPart := func(r *http.Request) bool { return r.URL.Query().Get("partNumber") == "2" }
	t.Run("after a failure", func(t *testing.T) {
		store := behindProxy(t, server, when(lastPart, unavailable))
		store.limits.retryFor = 30 * time.Millisecond
		wantError(t, put(t.Context(), store, "a", content), nil, "part 2")
		wantNoOpenUploads(t, server)
	})
	t.Run("after cancellation", func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		store := behindProxy(t, server, when(lastPart, func(http.ResponseWriter, *http.Request, http.Handler) { cancel() }))
		wantError(t, put(ctx, store, "a", content), context.Canceled, "")
		wantNoOpenUploads(t, server)
	})
	t.Run("after the response to the completion is lost", func(t *testing.T) {
		complete := func(r *http.Request) bool { return r.Method == http.MethodPost && r.URL.Query().Has("uploadId") }
		store := behindProxy(t, server, when(first(complete), breakAfter(0, reset)))
		must(t, put(t.Context(), store, "a", content))
		wantContent(t, store, "a", content)
		wantNoOpenUploads(t, server)
	})
}

func TestS3ReportsMisconfigurationWithoutRetry(t *testing.T) {
	server := s3Server(t)
	for name, c := range map[string]struct{ bucket, key, value, want string }{
		"missing bucket":     {"missing", keySession, "", `bucket "missing" does not exist; create it`},
		"wrong access key":   {server.Bucket, keyAccessKey, "wrong", "rejects the credentials"},
		"wrong secret key":   {server.Bucket, keySecretKey, "wrong", "rejects the credentials"},
		"no secret key":      {server.Bucket, keySecretKey, "\n", "missing or incomplete"},
		"bucket in endpoint": {server.Bucket, keyEndpoint, server.Endpoint + "/bucket", "without a bucket"},
		"invalid CA":         {server.Bucket, keyCA, "text", "no PEM certificate"},
	} {
		t.Run(name, func(t *testing.T) {
			store := openBucket(t, c.bucket, server.WriteCredentials(t))
			writeSecret(t, store, keyRegion, "us-east-1")
			writeSecret(t, store, c.key, c.value)
			store.limits.retryFor = 0
			_, getErr := store.Get(t.Context(), "a")
			_, listErr := store.List(t.Context(), "")
			for _, err := range []error{
				getErr, listErr, store.Delete(t.Context(), "a"),
				put(t.Context(), store, "a", make([]byte, minPart)), put(t.Context(), store, "a", make([]byte, minPart+1)),
			} {
				wantError(t, err, ErrConfiguration, c.want)
			}
		})
	}
}

func TestS3FindsWrongCredentialsBehindResetUpload(t *testing.T) {
	store := behindProxy(t, s3.Start(t), when(method(http.MethodPut), reset))
	writeSecret(t, store, keySecretKey, "wrong")
	wantError(t, put(t.Context(), store, "a", []byte("x")), ErrConfiguration, "rejects the credentials")
}

func TestS3UsesRotatedSecretAndItsCA(t *testing.T) {
	server := s3.Start(t)
	proxy := httptest.NewUnstartedServer(forwarder(t, server))
	proxy.Config.ErrorLog = log.New(io.Discard, "", 0)
	proxy.StartTLS()
	t.Cleanup(proxy.Close)
	store := openBucket(t, server.Bucket, server.CredentialsDir)
	must(t, put(t.Context(), store, "a", []byte("x")))

	writeSecret(t, store, keyEndpoint, proxy.URL)
	_, err := store.Get(t.Context(), "a")
	wantError(t, err, ErrConfiguration, "certificate is not trusted")

	writeSecret(t, store, keyCA, "\uFEFF"+string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: proxy.Certificate().Raw})))
	wantContent(t, store, "a", []byte("x"))
}

func TestS3UsesWebIdentityOnlyOnRequest(t *testing.T) {
	server, tokenFile := s3.Start(t), filepath.Join(t.TempDir(), "token")
	t.Setenv(envRole, "role")
	t.Setenv(envTokenFile, tokenFile)
	sts := func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
		const namespace = `xmlns="https://sts.amazonaws.com/doc/2011-06-15/"`
		if r.FormValue("RoleArn") != "role" || r.FormValue("WebIdentityToken") != "valid" {
			w.WriteHeader(http.StatusForbidden)
			_, _ = fmt.Fprintf(w, `<ErrorResponse %s><Error><Code>AccessDenied</Code></Error></ErrorResponse>`, namespace)
			return
		}
		_, _ = fmt.Fprintf(w, `<AssumeRoleWithWebIdentityResponse %s><AssumeRoleWithWebIdentityResult><Credentials>
			<AccessKeyId>%s</AccessKeyId><SecretAccessKey>%s</SecretAccessKey><Expiration>2100-01-01T00:00:00Z</Expiration>
			</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`,
			namespace, server.AccessKey, server.SecretKey)
	}
	store := behindProxy(t, server, when(method(http.MethodPost), sts))
	writeSecret(t, store, keyAccessKey, "")
	writeSecret(t, store, keySecretKey, "")
	wantError(t, put(t.Context(), store, "a", nil), ErrConfiguration, "missing or incomplete")

	store.connector.config.WebIdentity = true
	wantError(t, put(t.Context(), store, "a", nil), ErrConfiguration, "cannot read the web identity token")
	must(t, os.WriteFile(tokenFile, []byte("other"), 0o600))
	wantError(t, put(t.Context(), store, "a", nil), ErrConfiguration, "STS rejects")
	must(t, os.WriteFile(tokenFile, []byte("valid\n"), 0o600))
	must(t, put(t.Context(), store, "a", []byte("x")))
	wantContent(t, store, "a", []byte("x"))
}
