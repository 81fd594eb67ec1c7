// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/status"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

// Secrets reads and creates the Secrets of one cluster.
type Secrets interface {
	// Find returns a Secret, or an empty Secret with no name if it does not exist.
	Find(ctx context.Context, name string) (*corev1.Secret, error)
	// Adopt takes over a Secret that a user created in advance to choose the values of keys.
	Adopt(ctx context.Context, secret *corev1.Secret, keys []string) error
	// Create fails if the Secret exists.
	Create(ctx context.Context, name string, data map[string][]byte) error
}

// Input is what one reconcile of one cluster provides.
type Input struct {
	Cluster *mysqlv1.MySQLCluster
	// Objects is what the Secrets are built from.
	Objects resources.Input
	Now     time.Time
	// MayChange is false while the cluster is paused or its spec is invalid.
	MayChange bool
	// Instances are the members and read replicas that need a certificate.
	Instances []string
	// Started returns the latest reports of the instances whose pod has started.
	Started func() map[string]clusterstate.Observation

	// Client reads from the cache, and Uncached from the API server.
	Client      *kube.Client
	Uncached    client.Reader
	Secrets     Secrets
	UserSecrets *UserSecrets
	Metrics     *metrics.Operator
	// Events collects the events, which the caller publishes.
	Events *[]events.Event
}

// Result is what the calls of one reconcile have found. A later call builds on it.
type Result struct {
	CA ClusterCA
	// Problem is for the condition CertificatesValid.
	Problem status.Problem
	Server  Server
}

// pass is one call.
type pass struct {
	Input

	out *Result
}

// Load reads the CA without writing anything.
func Load(ctx context.Context, in Input, out *Result) kube.Outcome { return (&pass{in, out}).load(ctx) }

// Reconcile creates the CA once, and issues and renews a certificate for each instance.
func Reconcile(ctx context.Context, in Input, out *Result) kube.Outcome {
	return (&pass{in, out}).reconcile(ctx)
}

// Renew follows Load and only renews existing certificates, for a cluster that is paused or has an invalid spec.
// Without it, the certificates would expire within three months, and replicas and clients could no longer connect.
func Renew(ctx context.Context, in Input, out *Result) kube.Outcome {
	return (&pass{in, out}).renew(ctx)
}
