// SPDX-License-Identifier: Apache-2.0

// Package backoff computes the delays between retries. Unlike k8s.io/apimachinery/pkg/util/wait, it may be imported by
// the backup packages, which must not depend on Kubernetes, and it works with a stored count of attempts.
//
// The restarts of mysqld and of its replication threads, and the streams to the instances, have rules of their own,
// because they determine the timing of a failover.
package backoff
