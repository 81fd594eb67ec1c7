// SPDX-License-Identifier: Apache-2.0

// Package outside reads the server that a cluster imports. Only Fence and Unfence change it.
package outside
