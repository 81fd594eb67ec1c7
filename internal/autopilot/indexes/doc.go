// SPDX-License-Identifier: Apache-2.0

// Package indexes measures indexes on a restored copy, and creates them in the cluster (ADR 0077).
//
// A sample statement contains literals, and so may the server's error for it. Neither leaves this package.
package indexes
