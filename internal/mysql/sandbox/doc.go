// SPDX-License-Identifier: Apache-2.0

// Package sandbox runs the statements of a cluster's clients on a server with disposable data. They are users' text,
// so they run as an account without administrative privileges, and for a limited time.
package sandbox
