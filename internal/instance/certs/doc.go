// SPDX-License-Identifier: Apache-2.0

// Package certs loads the instance's mounted certificates for the manager's own connections, copies them for mysqld,
// and reloads both when the certificates are renewed.
package certs
