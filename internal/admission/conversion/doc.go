// SPDX-License-Identifier: Apache-2.0

// Package conversion converts a MySQLCluster between API versions without losing information.
//
// v1 is the hub: objects are stored in it, and the operator uses only v1. A v1alpha1 client sees:
//
//	v1                              v1alpha1
//	spec.replicas, version       →  spec.replicas, version
//	spec.storage.size            →  spec.storageSize
//	spec.backup                  →  spec.backup (schedule, retentionDays, storagePath)
//	annotation v1alpha1-backup   →  spec.backup, if v1 has none (stored by release 0.2.0)
//	spec, all of it              →  annotation v1-spec, and status.v1.spec
//	status, all of it            →  status.v1.status; phase, readyReplicas, masterNode and conditions are copies
//
// When converting back, the v1alpha1 fields take precedence, because they are all that such a client can intend to
// change. The rest comes from status.v1, which the API server preserves regardless of what a client writes. Otherwise,
// replacing the object with a bare manifest would drop the StorageClass, which is immutable and could not be set again.
// A new object has no status, so the rest comes from the annotation, and a copy of a cluster has the original's
// settings.
//
// Objects are converted as JSON. The Go types would rewrite 1024Mi as 1Gi and 60s as 1m0s, drop the fields of a newer
// release, and parse unvalidated quantities, which can take hours. A spec from the annotation or from status.v1 is also
// decoded into the Go types, after its quantities are checked, to verify that the operator can read it. The API server
// does not validate it.
//
// status.v1 includes status.ha, on which every HA decision is based. Without it the cluster would look as if its status
// had been lost, and an annotation could be edited.
package conversion
