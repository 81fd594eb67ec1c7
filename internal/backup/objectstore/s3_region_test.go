// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"
)

// inMemory is a transport that opens no connection.
type inMemory http.HandlerFunc

func (h inMemory) RoundTrip(r *http.Request) (*http.Response, error) {
	recorder := httptest.NewRecorder()
	h(recorder, r)
	return recorder.Result(), nil
}

func TestS3UsesTheRegionOfThePodUnlessTheBucketIsElsewhere(t *testing.T) {
	t.Setenv(keyRegion, "eu-west-1")
	for reported, want := range map[string]string{"": "eu-west-1", "eu-north-1": "eu-north-1"} {
		server := inMemory(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("X-Amz-Bucket-Region", reported)
			if r.Method == http.MethodDelete && strings.Contains(r.URL.Host, want) && strings.Contains(r.Header.Get("Authorization"), want) {
				w.WriteHeader(http.StatusNoContent)
				return
			}
			wantEqual(t, r.Method+" "+r.URL.Host+r.URL.Path, "HEAD s3.eu-west-1.amazonaws.com/bucket")
			w.WriteHeader(http.StatusForbidden)
		})
		c, err := connectS3(Config{Path: "s3://bucket/prefix"}, secret{keyAccessKey: "id", keySecretKey: "key"}, network{remote: server})
		must(t, err)
		must(t, c.RemoveObject(t.Context(), "bucket", "a", minio.RemoveObjectOptions{}))
	}
}
