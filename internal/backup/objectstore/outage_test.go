// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"errors"
	"net/http"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/testing/s3"
)

func TestOutageIsReportedWhileARequestIsRetried(t *testing.T) {
	var down atomic.Bool
	down.Store(true)
	store := behindProxy(t, s3.Start(t), when(func(*http.Request) bool { return down.Load() }, unavailable))
	var causes []string
	ctx := WatchRetries(t.Context(), func(err error) {
		causes = append(causes, Cause(err))
		down.Store(false)
	})
	must(t, put(ctx, store, "a", nil))
	wantEqual(t, causes, []string{"server error", ""})

	server := s3.Start(t)
	store = openBucket(t, server.Bucket, server.CredentialsDir)
	store.limits.retryFor = 10 * time.Millisecond
	writeSecret(t, store, keyEndpoint, "http://127.0.0.1:"+strconv.Itoa(mysqld.FreePort(t)))
	wantEqual(t, Cause(put(t.Context(), store, "a", nil)), "connection refused")
	wantEqual(t, Cause(errors.New("the cluster has no open primary")), "")
}
