// SPDX-License-Identifier: Apache-2.0

// Package servercert validates a user's server certificate and plans its introduction, so that every party trusts a
// certificate before an instance presents it (ADR 0056). It does no I/O.
package servercert
