// SPDX-License-Identifier: Apache-2.0

package backup_test

import (
	"context"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

// The client is like the operator's: its reads wait until the cache shows its writes.
func TestCredentialsOutsideTheCacheCanBeStoredAgain(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	ofClusters, err := labels.Parse(naming.LabelCluster)
	e.must(err)
	informers, err := cache.New(server.Config(t), cache.Options{
		Scheme: kubeapi.Scheme(t), DefaultLabelSelector: ofClusters, DefaultNamespaces: map[string]cache.Config{e.namespace: {}},
	})
	e.must(err)
	go func() { _ = informers.Start(ctx) }() // a failure makes the reads fail
	informers.WaitForCacheSync(ctx)
	cached, err := client.New(server.Config(t), client.Options{
		Scheme: kubeapi.Scheme(t), Cache: &client.CacheOptions{Reader: informers, EnableReadYourWritesConsistency: new(true)},
	})
	e.must(err)

	pod := backuppod.Pod{
		Namespace: e.namespace, Paths: []mysqlv1.StoragePath{"s3://one"},
		Owner: metav1.OwnerReference{APIVersion: mysqlv1.GroupVersion.String(), Kind: "MySQLBackupSchedule", Name: "nightly", UID: "1"},
	}
	pod.Platform.Proxy = map[string]string{"HTTPS_PROXY": proxyURL}
	runner := taskpod.Runner{Client: kube.NewClient(cached, e.api)}
	for range 2 {
		if version, err := runner.StoreCredentials(ctx, pod); err != nil || version == "" {
			t.Fatalf("got the version %q and %v", version, err)
		}
	}
}
