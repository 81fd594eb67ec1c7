// SPDX-License-Identifier: Apache-2.0

// Package content reads the tables and the other definitions of a server, in a form that can be compared with
// those of another server, and created in the cluster.
package content
