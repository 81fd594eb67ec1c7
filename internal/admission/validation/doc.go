// SPDX-License-Identifier: Apache-2.0

// Package validation validates a MySQLCluster and returns errors that state the remedy. It is pure.
//
// The CRD's CEL rules apply even while the operator is down. This package repeats them with identical messages, because
// a stored object may predate a rule and the operator must not act on a spec that it would reject. It also has the
// rules that CEL cannot express. A test compares the messages of both.
package validation
