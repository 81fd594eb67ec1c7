// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/minio/minio-go/v7/pkg/signer"

	"github.com/keelson-dev/mysql-operator/internal/testing/s3"
)

func answer(status int, body string) fault {
	return func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
		_, _ = io.Copy(io.Discard, r.Body)
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}
}

func TestS3AddsTheChecksumThatObjectLockRequires(t *testing.T) {
	server := s3.Start(t)
	lacksChecksum := func(r *http.Request) bool { return r.Method == http.MethodPut && r.Header.Get("Content-MD5") == "" }
	for _, refuse := range []fault{answer(http.StatusBadRequest, "<Error><Code>InvalidRequest</Code></Error>"), reset} {
		for _, content := range [][]byte{randomBytes(10), randomBytes(minPart + 1)} {
			store := behindProxy(t, server, when(lacksChecksum, refuse))
			must(t, put(t.Context(), store, "a", content))
			wantContent(t, store, "a", content)
		}
	}
}

func TestS3ExplainsAndMeetsAPolicyThatRequiresEncryption(t *testing.T) {
	violates := func(r *http.Request) bool {
		creates := r.Method == http.MethodPut && !r.URL.Query().Has("uploadId") || r.URL.Query().Has("uploads")
		return creates && (r.Header.Get("X-Amz-Server-Side-Encryption") != "AES256" || r.Header.Get("X-Amz-Storage-Class") != "STANDARD")
	}
	server, policy := s3.Start(t), when(violates, answer(http.StatusForbidden, "<Error><Code>AccessDenied</Code></Error>"))
	store := behindProxy(t, server, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		policy(w, r, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.Header.Del("X-Amz-Server-Side-Encryption") // the server has no encryption
			next.ServeHTTP(w, signer.SignV4(*r, server.AccessKey, server.SecretKey, "", "us-east-1"))
		}))
	})
	for _, size := range []int{1, minPart + 1} {
		wantError(t, put(t.Context(), store, "a", make([]byte, size)), ErrConfiguration, "if a policy requires encryption")
	}
	writeSecret(t, store, keyEncryption, "AES256")
	writeSecret(t, store, keyStorageClass, "STANDARD")
	wantWorking(t, store)

	writeSecret(t, store, keyKMSKey, "key")
	wantRefusals(t, store, "aws:kms")
	writeSecret(t, store, keyStorageClass, "GLACIER")
	wantRefusals(t, store, "cannot be read at once")
}

func TestS3ExplainsThatTheServerHasNoEncryption(t *testing.T) {
	server := s3.Start(t)
	store := openBucket(t, server.Bucket, server.WriteCredentials(t))
	writeSecret(t, store, keyEncryption, "AES256")
	wantError(t, put(t.Context(), store, "a", []byte("x")), ErrConfiguration, keyEncryption)
}

func TestS3RetriesAnUploadThatOutlastsTheTimeLimit(t *testing.T) {
	var uploads atomic.Int32
	breaks := func(r *http.Request) bool { return r.Method == http.MethodPut && uploads.Add(1) < minAttempts }
	store := behindProxy(t, s3.Start(t), when(breaks, reset))
	store.limits.retryFor = 0
	must(t, put(t.Context(), store, "a", []byte("x")))
}

func TestS3UsesAndRenewsPodIdentity(t *testing.T) {
	server, tokenFile := s3.Start(t), filepath.Join(t.TempDir(), "token")
	var issued atomic.Int32
	agent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "valid" {
			http.Error(w, "AccessDeniedException: not authorized", http.StatusBadRequest)
			return
		}
		// The first credentials have already expired.
		expiry := now().Add(time.Duration(issued.Add(1)-1) * time.Hour).Format(time.RFC3339)
		_, _ = fmt.Fprintf(w, `{"AccessKeyId":%q,"SecretAccessKey":%q,"Expiration":%q}`, server.AccessKey, server.SecretKey, expiry)
	}))
	t.Cleanup(agent.Close)
	t.Setenv(envTokenFile, "")
	t.Setenv(envAgent, agent.URL+"/v1/credentials")
	t.Setenv(envAgentTokenFile, tokenFile)
	store, proxy := openBucket(t, server.Bucket, server.CredentialsDir), startProxy(t)
	for key, value := range (secret{keyAccessKey: "", keySecretKey: "", keyProxy: proxy.url}) {
		writeSecret(t, store, key, value)
	}
	wantRefusals(t, store, "missing or incomplete")

	store.connector.config.WebIdentity = true
	wantRefusals(t, store, envAgentTokenFile)
	must(t, os.WriteFile(tokenFile, []byte("other"), 0o600))
	wantRefusals(t, store, "Pod Identity Agent refuses")
	wantEqual(t, proxy.requests.Load(), 0)
	must(t, os.WriteFile(tokenFile, []byte("valid\n"), 0o600))
	wantWorking(t, store)
	wantEqual(t, issued.Load(), 2)
}

func TestPodIdentityTokenGoesOnlyToAnAgent(t *testing.T) {
	for address, want := range map[string]bool{
		"http://127.0.0.1:1/v1": true, "https://agent.example": true, "http://agent.example": false, "agent": false,
	} {
		wantEqual(t, isAgent(address), want)
	}
}
