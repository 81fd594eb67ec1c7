// SPDX-License-Identifier: Apache-2.0

// Package rehearse runs a cluster's statements on a restored copy, before and after an upgrade (ADR 0106).
//
// A sample contains literals, and so may its result and the server's error for it. None of them leaves the work volume.
package rehearse
