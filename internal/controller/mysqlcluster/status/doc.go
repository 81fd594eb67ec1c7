// SPDX-License-Identifier: Apache-2.0

// Package status computes the conditions and the phase of a MySQLCluster from the Facts that a reconcile has gathered.
// Its functions are pure.
package status
