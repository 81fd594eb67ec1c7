// SPDX-License-Identifier: Apache-2.0

package stores

import (
	"context"
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
)

const (
	// GCSToken is the access token that FakeGCS accepts.
	GCSToken   = "token-for-storage"
	gcsAccount = "backups@project.example"
)

// FakeGCS starts fake-gcs-server. That has no authentication, so it runs behind a mock that requires an access token,
// and issues one as Google's token service and the GKE metadata server do.
func FakeGCS(t *testing.T) Server {
	t.Helper()
	port := freePort(t)
	backend := &url.URL{Scheme: "http", Host: "127.0.0.1:" + port}
	process{variable: "KEELSON_FAKE_GCS", args: []string{
		"-scheme", "http", "-host", "127.0.0.1", "-port", port, "-backend", "memory", "-log-level", "error",
	}}.run(t, func(ctx context.Context) error {
		header := http.Header{"Content-Type": {"application/json"}}
		return call(ctx, http.DefaultClient, "POST "+backend.String()+"/storage/v1/b", header, `{"name":"`+Bucket+`"}`)
	})
	key := newRSAKey(t)
	front := httptest.NewServer(gcsFront(backend, &key.PublicKey))
	t.Cleanup(front.Close)
	return Server{
		Path: "gs://" + Bucket, EndpointKey: "GCS_ENDPOINT_URL", CredentialKey: "credentials.json",
		WrongCredential: keyFile(t, newRSAKey(t), front.URL), Client: front.Client(),
		Secret:   map[string]string{"GCS_ENDPOINT_URL": front.URL, "credentials.json": keyFile(t, key, front.URL)},
		Identity: map[string]string{"GCE_METADATA_HOST": front.Listener.Addr().String()},
	}
}

func gcsFront(backend *url.URL, key *rsa.PublicKey) http.HandlerFunc {
	proxy := httputil.NewSingleHostReverseProxy(backend)
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	return func(w http.ResponseWriter, r *http.Request) {
		fromPod := r.URL.Path == "/computeMetadata/v1/instance/service-accounts/default/token" &&
			r.Header.Get("Metadata-Flavor") == "Google"
		switch {
		case fromPod, r.URL.Path == "/token" && isSigned(r, key):
			_, _ = fmt.Fprintf(w, `{"access_token":%q,"expires_in":3599,"token_type":"Bearer"}`, GCSToken)
		case r.URL.Path == "/token":
			http.Error(w, `{"error":"invalid_grant","error_description":"Invalid JWT Signature."}`, http.StatusBadRequest)
		case r.Header.Get("Authorization") != "Bearer "+GCSToken:
			http.Error(w, `{"error":{"message":"Invalid Credentials","errors":[{"reason":"authError"}]}}`, http.StatusUnauthorized)
		default:
			proxy.ServeHTTP(w, r)
		}
	}
}

// isSigned reports whether a token request has a JWT of the service account.
func isSigned(r *http.Request, key *rsa.PublicKey) bool {
	parts := strings.Split(r.PostFormValue("assertion"), ".")
	if len(parts) != 3 || r.PostFormValue("grant_type") != "urn:ietf:params:oauth:grant-type:jwt-bearer" {
		return false
	}
	var claims struct {
		Iss   string `json:"iss"`
		Aud   string `json:"aud"`
		Scope string `json:"scope"`
		Iat   int64  `json:"iat"`
		Exp   int64  `json:"exp"`
	}
	text, _ := base64.RawURLEncoding.DecodeString(parts[1])
	signature, _ := base64.RawURLEncoding.DecodeString(parts[2])
	digest := sha256.Sum256([]byte(parts[0] + "." + parts[1]))
	return rsa.VerifyPKCS1v15(key, crypto.SHA256, digest[:], signature) == nil && json.Unmarshal(text, &claims) == nil &&
		claims.Iss == gcsAccount && claims.Aud == "http://"+r.Host+"/token" && claims.Exp-claims.Iat <= 3600 &&
		strings.HasSuffix(claims.Scope, "/devstorage.read_write")
}

func newRSAKey(t *testing.T) *rsa.PrivateKey {
	t.Helper()
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	must(t, err)
	return key
}

func keyFile(t *testing.T, key *rsa.PrivateKey, server string) string {
	t.Helper()
	private, err := x509.MarshalPKCS8PrivateKey(key)
	must(t, err)
	text, err := json.Marshal(map[string]string{
		"type": "service_account", "client_email": gcsAccount, "private_key_id": "1", "token_uri": server + "/token",
		"private_key": string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})),
	})
	must(t, err)
	return string(text)
}
