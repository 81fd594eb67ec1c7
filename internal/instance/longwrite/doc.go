// SPDX-License-Identifier: Apache-2.0

// Package longwrite reports the long statements of a primary, such as a table rebuild. The primary cannot close while
// one runs, and its replicas need about as long again after it has ended. See ADR 0096.
package longwrite
