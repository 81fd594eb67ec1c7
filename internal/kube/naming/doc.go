// SPDX-License-Identifier: Apache-2.0

// Package naming defines the names of the operator's objects, labels, annotations, ports, paths, accounts, identities,
// field owners and log keys. No other package spells them out.
package naming
