// SPDX-License-Identifier: Apache-2.0

// Package drain takes the router's sessions off an instance before a planned change closes it.
//
// A Move leads all router pods through the same steps, in which they move their sessions (ADR 0103). The HAProxy pods
// of release 0.5.0 cannot do that. Once each of them holds new connections, a Drain closes their sessions between
// transactions, and the clients reconnect (ADR 0085).
//
// Both only prevent errors. The instance closes after a deadline, whatever they have achieved.
package drain
