// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
)

// These tests cover answers that Azurite and fake-gcs-server never give. The others are in stores_test.go.

// mocked returns a store whose server and token service are a mock, and the number of tokens that it has issued.
func mocked(t *testing.T, path string, changes secret, f fault) (Store, *atomic.Int32) {
	t.Helper()
	var tokens atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/token") {
			_, _ = fmt.Fprintf(w, `{"access_token":"%d","expires_in":3600}`, tokens.Add(1))
			return
		}
		f(w, r, nil)
	}))
	t.Cleanup(server.Close)
	t.Setenv("GCE_METADATA_HOST", server.Listener.Addr().String())
	t.Setenv(envAzureClient, "")
	dir := t.TempDir()
	for _, s := range []secret{
		{keyGCSEndpoint: server.URL, keyAzureEndpoint: server.URL, keyAzureAccount: "account", keyAzureSAS: "sv=1&sig=hidden"},
		changes,
	} {
		for key, value := range s {
			must(t, os.WriteFile(filepath.Join(dir, key), []byte(value), 0o600))
		}
	}
	return open(t, Config{Path: path, CredentialsDir: dir, WebIdentity: true}), &tokens
}

func TestRemoteRefusesAWrongSecretWithoutARequest(t *testing.T) {
	for _, c := range []struct{ path, key, value, want string }{
		{"azure://c", keyAzureAccount, "a.example/", "name of the storage account"},
		{"azure://c", keyAzureKey, "AccountName=a;AccountKey=b", "not the connection string"},
		{"azure://c", keyAzureSAS, "text", "not a SAS token"},
		{"azure://c", keyAzureSAS, "", "no workload identity"},
		{"azure://c", keyAzureTier, "Archive", "Hot, Cool or Cold"},
		{"azure://c", keyAzureEndpoint, "http://127.0.0.1:1?sig=hidden", "without a user or a query"},
		{"gs://b", keyGCSKey, `{"type":"external_account"}`, "not a service account key"},
		{"gs://b", keyGCSEndpoint, "127.0.0.1:1", keyGCSEndpoint},
	} {
		store, _ := mocked(t, c.path, secret{c.key: c.value}, func(http.ResponseWriter, *http.Request, http.Handler) {
			t.Errorf("%s: a request was sent", c.key)
		})
		wantRefusals(t, store, c.want)
	}
}

func TestRemoteDoesNotTakeAnotherDocumentForAnEmptyListing(t *testing.T) {
	for _, path := range []string{"azure://c", "gs://b"} {
		for _, body := range []string{"", "{}", "<html></html>"} {
			store, _ := mocked(t, path, nil, answer(http.StatusOK, body))
			_, err := store.List(t.Context(), "")
			wantError(t, err, ErrConfiguration, "the response is not")
		}
	}
}

func TestRemoteExplainsImmutableObjects(t *testing.T) {
	for path, f := range map[string]fault{
		"azure://c": answer(http.StatusConflict, "\ufeff<Error><Code>BlobImmutableDueToPolicy</Code></Error>"),
		"gs://b":    answer(http.StatusForbidden, `{"error":{"errors":[{"reason":"retentionPolicyNotMet"}]}}`),
	} {
		store, _ := mocked(t, path, nil, f)
		wantError(t, store.Delete(t.Context(), "a"), ErrConfiguration, "versioning or soft delete")
	}
}

func TestAzureKeepsTheSASTokenOutOfErrors(t *testing.T) {
	store, _ := mocked(t, "azure://c", nil, reset)
	limitsOf(store).retryFor = 0
	if _, err := store.Get(t.Context(), "a"); err == nil || strings.Contains(err.Error(), "hidden") {
		t.Errorf("got error %v, want one without the token", err)
	}
}

func TestAzureListsPastAnEmptyPage(t *testing.T) {
	store, _ := mocked(t, "azure://c", nil, func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
		_, _ = fmt.Fprintf(w, "<EnumerationResults>%s</EnumerationResults>", map[string]string{
			"":  "<Blobs><Blob><Name>a</Name></Blob></Blobs><NextMarker>1</NextMarker>",
			"1": "<Blobs/><NextMarker>2</NextMarker>",
			"2": "<Blobs><Blob><Name>b</Name></Blob><Blob><Name>c</Name></Blob></Blobs><NextMarker>unused</NextMarker>",
		}[r.URL.Query().Get("marker")])
	})
	objects, err := store.ListAfter(t.Context(), "", "a", 1)
	must(t, err)
	wantEqual(t, objects, []Object{{"b", 0}})
}

func TestAzureListsALargeDirectoryInStepsWithFewRequests(t *testing.T) {
	const total, step = 100, 2
	var requests atomic.Int32
	store, _ := mocked(t, "azure://c", nil, func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
		requests.Add(1)
		from, _ := strconv.Atoi(r.URL.Query().Get("marker"))
		blobs, next := "", ""
		for i := from; i < from+5; i++ {
			blobs += fmt.Sprintf("<Blob><Name>%03d</Name></Blob>", i)
		}
		if from+5 < total {
			next = strconv.Itoa(from + 5)
		}
		_, _ = fmt.Fprintf(w, "<EnumerationResults><Blobs>%s</Blobs><NextMarker>%s</NextMarker></EnumerationResults>", blobs, next)
	})
	// The second pass starts before the bookmark of the first.
	for range 2 {
		for i, after := 0, ""; i < total; i += step {
			objects, err := store.ListAfter(t.Context(), "", after, step)
			must(t, err)
			after = fmt.Sprintf("%03d", i+1)
			wantEqual(t, objects, []Object{{fmt.Sprintf("%03d", i), 0}, {after, 0}})
		}
	}
	if got := requests.Load(); got > 2*2*total/step {
		t.Errorf("%d requests, want at most two for each step", got)
	}
}

func TestRemoteNamesTheEncryptionKeyInEachUpload(t *testing.T) {
	for _, path := range []string{"azure://c", "gs://b"} {
		store, _ := mocked(t, path, secret{keyAzureScope: "key", keyGCSKMSKey: "key"}, func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
			_, _ = io.Copy(io.Discard, r.Body)
			w.Header().Set("Location", "http://"+r.Host+"/session?"+r.URL.RawQuery)
			if r.Header.Get("X-Ms-Encryption-Scope")+r.URL.Query().Get("kmsKeyName") != "key" {
				w.WriteHeader(http.StatusForbidden)
				return
			}
			w.WriteHeader(http.StatusCreated)
		})
		must(t, put(t.Context(), store, "a", []byte("x")))
		limitsOf(store).singlePut = 0
		must(t, put(t.Context(), store, "a", []byte("x")))
	}
}

func TestGCSSendsAgainWhatTheServerDidNotKeep(t *testing.T) {
	var stored atomic.Value
	stored.Store("")
	store, _ := mocked(t, "gs://b", nil, func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
		w.Header().Set("Location", "http://"+r.Host+"/session")
		body, _ := io.ReadAll(r.Body)
		kept := stored.Load().(string)
		if !strings.HasPrefix(r.Header.Get("Content-Range"), fmt.Sprintf("bytes %d-", len(kept))) {
			return
		}
		kept += string(body[:min(len(body), 3)])
		if stored.Store(kept); len(kept) < 10 {
			w.Header().Set("Range", fmt.Sprintf("bytes=0-%d", len(kept)-1))
			w.WriteHeader(http.StatusPermanentRedirect)
		}
	})
	limitsOf(store).singlePut, limitsOf(store).part = 4, 4
	must(t, put(t.Context(), store, "a", []byte("0123456789")))
	wantEqual(t, stored.Load(), "0123456789")
}

func TestAccessTokenIsKeptUntilItIsRefused(t *testing.T) {
	store, tokens := mocked(t, "gs://b", nil, func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
		if r.Header.Get("Authorization") == "Bearer 1" {
			w.WriteHeader(http.StatusUnauthorized)
		}
	})
	wantError(t, store.Delete(t.Context(), "a"), ErrConfiguration, "access is denied")
	must(t, store.Delete(t.Context(), "a", "b", "c"))
	wantEqual(t, tokens.Load(), 2)
}
