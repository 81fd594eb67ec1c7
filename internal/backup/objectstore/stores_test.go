// SPDX-License-Identifier: Apache-2.0

//go:build stores

package objectstore

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/lifecycle"
	"golang.org/x/sync/errgroup"

	"github.com/keelson-dev/mysql-operator/internal/testing/checkout"
	"github.com/keelson-dev/mysql-operator/internal/testing/stores"
)

// site is a server with the tests that every object store must pass.
type site struct{ stores.Server }

// open returns a store below a new prefix.
func (s site) open(t *testing.T, changes secret) Store {
	t.Helper()
	return open(t, Config{Path: s.Path + "/some/" + rand.Text(), CredentialsDir: s.Mount(t, changes)})
}

// behind returns a store whose requests pass through f.
func (s site) behind(t *testing.T, f fault) Store {
	t.Helper()
	target, err := url.Parse(s.Secret[s.EndpointKey])
	must(t, err)
	next := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: target.Scheme, Host: target.Host})
	next.Transport, next.ErrorLog = s.Client.Transport, log.New(io.Discard, "", 0)
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { f(w, r, next) }))
	t.Cleanup(front.Close)
	return s.open(t, secret{s.EndpointKey: front.URL + target.Path})
}

func (s site) testAll(t *testing.T) {
	t.Helper()
	for name, check := range contract {
		t.Run(name, func(t *testing.T) { check(t, s.open(t, nil)) })
	}
	t.Run("reports a wrong bucket or key", s.testMisconfiguration)
	t.Run("retries and resumes", s.testFaults)
	t.Run("pages and deletes many objects", s.testManyObjects)
	t.Run("uses a proxy", func(t *testing.T) {
		proxy := startProxy(t)
		wantWorking(t, s.open(t, secret{keyProxy: proxy.url}))
		if proxy.requests.Load() == 0 {
			t.Error("the proxy was not used")
		}
		wantRefusals(t, s.open(t, secret{keyProxy: strings.Replace(proxy.url, "right", "wrong", 1)}), "the proxy's user")
	})
}

func (s site) testMisconfiguration(t *testing.T) {
	missing := open(t, Config{Path: s.Path + "-missing", CredentialsDir: s.Mount(t, nil)})
	wantRefusals(t, missing, `"backups-missing" does not exist; create it`)
	wantRefusals(t, s.open(t, secret{s.CredentialKey: s.WrongCredential}), "credentials")
	wantRefusals(t, s.open(t, secret{s.CredentialKey: ""}), "incomplete")
	wantRefusals(t, s.open(t, secret{s.CredentialKey: "not a key"}), s.CredentialKey)
}

func (s site) testFaults(t *testing.T) {
	for _, f := range []fault{unavailable, reset} {
		var requests atomic.Int32
		wantWorking(t, s.behind(t, when(func(*http.Request) bool { return requests.Add(1)%3 == 0 }, f)))
	}
	content := randomBytes(1000)
	store := s.behind(t, when(method(http.MethodGet), breakAfter(300, reset)))
	must(t, put(t.Context(), store, "a", content))
	wantContent(t, store, "a", content)
	wantContentFrom(t, store, "a", 50, content[50:])
	body, err := store.Get(t.Context(), "a")
	must(t, err)
	must(t, put(t.Context(), store, "a", randomBytes(1000)))
	_, err = io.ReadAll(body)
	wantError(t, err, errReplaced, "")
	must(t, body.Close())

	store = s.behind(t, when(first(func(r *http.Request) bool { return r.ContentLength >= minPart }), hang))
	limitsOf(store).stall = 3 * time.Second
	wantWorking(t, store)
}

// testManyObjects has more objects than fit on a page of S3 or GCS.
func (s site) testManyObjects(t *testing.T) {
	var requests atomic.Int32
	store := s.behind(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		requests.Add(1)
		next.ServeHTTP(w, r)
	})
	keys := make([]string, pageSize+100)
	var group errgroup.Group
	group.SetLimit(parallelDeletes)
	for i := range keys {
		keys[i] = fmt.Sprintf("d/%05d", i)
		group.Go(func() error { return put(t.Context(), store, keys[i], nil) })
	}
	must(t, group.Wait())
	for _, limit := range []int{0, pageSize + 50} {
		objects, err := store.ListAfter(t.Context(), "d", keys[9], limit)
		must(t, err)
		wantEqual(t, len(objects), cmp.Or(limit, len(keys)-10))
	}
	requests.Store(0)
	objects, err := store.ListAfter(t.Context(), "d", keys[pageSize+10], 1)
	must(t, err)
	wantEqual(t, objects, []Object{{keys[pageSize+11], 0}})
	wantEqual(t, requests.Load(), 1)

	started := now()
	must(t, store.Delete(t.Context(), keys...))
	t.Logf("deleted %d objects in %s", len(keys), now().Sub(started))
	wantListing(t, store, "", nil)
}

// withIdentity returns a store that has no key, in a pod with workload identity.
func (s site) withIdentity(t *testing.T) Store {
	t.Helper()
	for name, value := range s.Identity {
		t.Setenv(name, value)
	}
	return open(t, Config{Path: s.Path, CredentialsDir: s.Mount(t, secret{s.CredentialKey: ""}), WebIdentity: true})
}

// describe reads an object's properties without the store.
func (s site) describe(t *testing.T, address, authorization string) []byte {
	t.Helper()
	r := request{method: http.MethodGet, url: address, header: http.Header{"Authorization": {authorization}}}
	response, err := r.send(t.Context(), s.Client.Transport)
	must(t, err)
	defer discard(response)
	body, err := io.ReadAll(response.Body)
	must(t, err)
	return body
}

func TestStoresAzure(t *testing.T) {
	s := site{stores.Azurite(t)}
	s.testAll(t)
	t.Run("uses a SAS token", func(t *testing.T) {
		wantWorking(t, s.open(t, secret{keyAzureKey: "", keyAzureSAS: "?" + s.SAS(t, "rwdl")}))
		err := put(t.Context(), s.open(t, secret{keyAzureKey: "", keyAzureSAS: s.SAS(t, "rl")}), "a", nil)
		wantError(t, err, ErrConfiguration, "access is denied")
	})
	t.Run("uses workload identity", func(t *testing.T) {
		wantWorking(t, s.withIdentity(t))
		store := s.withIdentity(t)
		t.Setenv(envAzureClient, "other")
		wantRefusals(t, store, "No matching federated identity")
	})
	t.Run("sets the access tier", func(t *testing.T) {
		store := open(t, Config{Path: s.Path + "/tier", CredentialsDir: s.Mount(t, secret{keyAzureTier: "Cool"})})
		must(t, put(t.Context(), store, "small", []byte("x")))
		must(t, put(t.Context(), store, "large", randomBytes(minPart+1)))
		listing := s.describe(t, s.Secret[s.EndpointKey]+"/backups?restype=container&comp=list&prefix=tier/&"+s.SAS(t, "l"), "")
		wantEqual(t, strings.Count(string(listing), "<AccessTier>Cool<"), 2)
	})
	t.Run("does not trust any certificate", func(t *testing.T) {
		wantRefusals(t, s.open(t, secret{keyCA: ""}), "certificate is not trusted")
	})
}

func TestStoresGCS(t *testing.T) {
	s := site{stores.FakeGCS(t)}
	s.testAll(t)
	t.Run("uses workload identity", func(t *testing.T) { wantWorking(t, s.withIdentity(t)) })
	t.Run("sets the storage class", func(t *testing.T) {
		store := open(t, Config{Path: s.Path, CredentialsDir: s.Mount(t, secret{keyGCSClass: "NEARLINE"})})
		must(t, put(t.Context(), store, "cold", []byte("x")))
		var object struct{ StorageClass string }
		text := s.describe(t, s.Secret[s.EndpointKey]+"/storage/v1/b/backups/o/cold", "Bearer "+stores.GCSToken)
		must(t, json.Unmarshal(text, &object))
		wantEqual(t, object.StorageClass, "NEARLINE")
	})
	t.Run("starts again if the upload is lost", func(t *testing.T) {
		wantWorking(t, s.behind(t, when(first(method(http.MethodPut)), answer(http.StatusGone, ""))))
	})
}

func TestStoresS3WithObjectLock(t *testing.T) {
	server, admin := stores.MinIO(t)
	s := site{server}
	s.testAll(t)
	t.Run("keeps deleted versions", func(t *testing.T) {
		store := open(t, Config{Path: s.Path + "/locked", CredentialsDir: s.Mount(t, nil)})
		wantWorking(t, store)
		locked := 0
		options := minio.ListObjectsOptions{Prefix: "locked/", Recursive: true, WithVersions: true}
		for version := range admin.ListObjectsIter(t.Context(), stores.Bucket, options) {
			must(t, version.Err)
			if !version.IsDeleteMarker {
				err := admin.RemoveObject(t.Context(), stores.Bucket, version.Key, minio.RemoveObjectOptions{VersionID: version.VersionID})
				wantError(t, err, nil, "WORM")
				locked++
			}
		}
		wantEqual(t, locked, 2)
	})
	t.Run("accepts the manual's lifecycle rule", func(t *testing.T) { testLifecycleRule(t, admin) })
	t.Run("sets encryption and the storage class", func(t *testing.T) {
		changes := secret{keyEncryption: "aws:kms", keyKMSKey: stores.KMSKey, keyStorageClass: "REDUCED_REDUNDANCY"}
		store := open(t, Config{Path: s.Path, CredentialsDir: s.Mount(t, changes)})
		for _, content := range [][]byte{randomBytes(10), randomBytes(minPart + 1)} {
			must(t, put(t.Context(), store, "sealed", content))
			wantContentFrom(t, store, "sealed", len(content)-5, content[len(content)-5:])
			info, err := admin.StatObject(t.Context(), stores.Bucket, "sealed", minio.StatObjectOptions{})
			must(t, err)
			wantEqual(t, info.Metadata.Get("X-Amz-Server-Side-Encryption-Aws-Kms-Key-Id"), "arn:aws:kms:"+stores.KMSKey)
			wantEqual(t, info.Metadata.Get("X-Amz-Storage-Class"), "REDUCED_REDUNDANCY")
		}
		wantError(t, put(t.Context(), s.open(t, secret{keyStorageClass: "NONE"}), "a", nil), ErrConfiguration, keyStorageClass)
		err := put(t.Context(), s.open(t, secret{keyEncryption: "aws:kms", keyKMSKey: "other"}), "a", nil)
		wantError(t, err, ErrConfiguration, keyKMSKey)
	})
}

func testLifecycleRule(t *testing.T, admin *minio.Client) {
	t.Helper()
	root, err := checkout.Root()
	must(t, err)
	page, err := os.ReadFile(filepath.Join(root, "docs/backup-storage.md"))
	must(t, err)
	var rules lifecycle.Configuration
	must(t, json.Unmarshal(regexp.MustCompile(`(?s)\{"Rules".*?\]\}`).Find(page), &rules))
	must(t, admin.SetBucketLifecycle(t.Context(), stores.Bucket, &rules))
	stored, err := admin.GetBucketLifecycle(t.Context(), stores.Bucket)
	must(t, err)
	rule := stored.Rules[0]
	if rule.NoncurrentVersionExpiration.IsDaysNull() || !rule.Expiration.IsDaysNull() || !rule.Expiration.DeleteMarker.IsEnabled() {
		t.Errorf("the rule must expire deleted versions and their markers, and no current object: %+v", rule)
	}
}
