// SPDX-License-Identifier: Apache-2.0

// Package audittrail records the changes that the API server has stored, and the automatic actions of the cluster
// controller. It only watches, and writes nothing to the API server.
package audittrail
