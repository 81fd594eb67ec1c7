// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"math/rand/v2"
	"time"
)

const (
	// SoonInterval is the delay after a conflict, long enough for the cache to see the other write.
	SoonInterval = 50 * time.Millisecond
	// ResyncInterval is how often every cluster is reconciled without a change. It covers the Prometheus operator's
	// objects, which are not watched, and any missed event. controller-runtime adds 10% jitter.
	ResyncInterval = 10 * time.Minute
	// ReconcileTimeout limits one reconcile, so that one cluster cannot hold a worker forever.
	ReconcileTimeout = time.Minute
	// OrderRetryInterval is the delay before planning again after an order failed.
	OrderRetryInterval = time.Second
	// DeletionInterval is the requeue delay while a deletion waits for pods. Pod events usually come first.
	DeletionInterval = 10 * time.Second
	// VolumeInterval is the requeue delay while a volume is expanding. PVC events usually come first.
	VolumeInterval = 15 * time.Second
	// ImageInterval is the requeue delay after deleting a pod. Pod events usually come first.
	ImageInterval = 30 * time.Second
	// LagInterval is the requeue delay while a replica has transactions to apply. Lag is reported in whole seconds.
	LagInterval = time.Second
	// CertificateInterval is the retry delay for the webhook certificate.
	CertificateInterval = 10 * time.Second
	// IntegrationsInterval is the first retry delay for the operator's own NetworkPolicies and monitoring objects. It
	// doubles up to FeatureInterval.
	IntegrationsInterval = 5 * time.Second
	// StandbyInterval is how often the standby checks its client certificates.
	StandbyInterval = time.Minute
	// WatchInterval is the delay before a watch request is repeated while the API server is unreachable.
	WatchInterval = time.Second
	// FeatureInterval is how often optional APIs are discovered.
	FeatureInterval = 10 * time.Minute
)

// Jitter adds up to 10% to d, so that clusters that were created together are not reconciled in lockstep.
func Jitter(d time.Duration) time.Duration {
	if d < 10 {
		return d
	}
	return d + rand.N(d/10) //nolint:gosec // spreads load, guards nothing
}
