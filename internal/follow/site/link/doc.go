// SPDX-License-Identifier: Apache-2.0

// Package link connects two sites. Each connection carries one request and its reply as JSON over TLS, and may then
// continue as a MySQL session.
package link
