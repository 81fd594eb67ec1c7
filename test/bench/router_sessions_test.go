// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	_ "github.com/go-sql-driver/mysql" // registers the driver
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// TestRouterSessions prints the longest request of a switchover. Its clients run on this machine, so Service addresses
// must be routable from it.
func TestRouterSessions(t *testing.T) {
	const active = 16
	k := keelson{cluster(t, namespace(t), "routed", 3, func(s *mysqlv1.MySQLClusterSpec) {
		s.Router = &mysqlv1.RouterSpec{}
		s.Resources.Limits[corev1.ResourceMemory] = resource.MustParse("4Gi")
		s.MySQL.Config = map[string]string{"max_connections": "2200"}
	})}
	eventually(t, func() error { return env.HasRouters(t.Context(), k.MySQLCluster, mysqlv1.DefaultRouterReplicas) })
	db := k.openRouter(t)
	_, err := db.ExecContext(t.Context(), "CREATE TABLE requests (id BIGINT AUTO_INCREMENT PRIMARY KEY)")
	must(t, err)
	table := []string{
		title(t, "A switchover through the router, with 16 active sessions"),
		"| idle sessions | longest request, median | maximum | whole switchover, median | failed requests |", "|--:|--:|--:|--:|--:|",
	}
	writers := openSessions(t, db, active)
	for _, count := range []int{0, 2000} {
		idle, failed := openSessions(t, db, count), 0
		var longest, whole []time.Duration
		for range runs {
			stop := insertUntilStopped(t.Context(), writers)
			<-time.After(2 * time.Second) // the others become idle
			began := time.Now()
			switchOver(t, k)
			whole = append(whole, time.Since(began))
			took, errs := stop()
			for _, conn := range idle {
				errs = append(errs, conn.PingContext(t.Context()))
			}
			errs = slices.DeleteFunc(errs, func(err error) bool { return err == nil })
			longest, failed = append(longest, took), failed+len(errs)
			t.Logf("%d idle: longest %s, whole %s, %v", count, took, whole[len(whole)-1], errors.Join(errs[:min(len(errs), 3)]...))
		}
		table = append(table, fmt.Sprintf("| %d | %s | %s | %s | %d |", count, ledger.Percentile(longest, 50).Round(time.Millisecond),
			slices.Max(longest).Round(time.Millisecond), ledger.Percentile(whole, 50).Round(time.Millisecond), failed))
	}
	fmt.Println(strings.Join(table, "\n"))
}

func (k keelson) openRouter(t *testing.T) *sql.DB {
	t.Helper()
	secret, service := &corev1.Secret{}, &corev1.Service{}
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: k.Namespace, Name: k.secret()}, secret))
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: k.Namespace, Name: naming.Router(k.Name)}, service))
	db, err := sql.Open("mysql", strings.Replace(string(secret.Data[naming.KeyAppGoDSN]), string(secret.Data[naming.KeyAppHost]), service.Spec.ClusterIP, 1))
	must(t, err)
	t.Cleanup(func() { _ = db.Close() })
	return db
}

// openSessions returns sessions that never reconnect.
func openSessions(t *testing.T, db *sql.DB, count int) (list []*sql.Conn) {
	t.Helper()
	for range count {
		conn, err := db.Conn(t.Context())
		must(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		list = append(list, conn)
	}
	return list
}

// insertUntilStopped pauses between requests, so that the replicas keep up.
func insertUntilStopped(ctx context.Context, sessions []*sql.Conn) (stop func() (time.Duration, []error)) {
	var stopped atomic.Bool
	var running sync.WaitGroup
	longest, errs := make([]time.Duration, len(sessions)), make([]error, len(sessions))
	for i, conn := range sessions {
		running.Go(func() {
			for pace := time.Tick(50 * time.Millisecond); !stopped.Load() && errs[i] == nil; <-pace {
				began := time.Now()
				_, errs[i] = conn.ExecContext(ctx, "INSERT INTO requests VALUES ()")
				longest[i] = max(longest[i], time.Since(began))
			}
		})
	}
	return func() (time.Duration, []error) {
		stopped.Store(true)
		running.Wait()
		return slices.Max(longest), errs
	}
}
