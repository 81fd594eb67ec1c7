// SPDX-License-Identifier: Apache-2.0

// Package client is the operator's side of the instance protocol. It maintains one Watch stream to each instance, holds
// the latest snapshot with its age, and sends orders.
//
//	Ensure ──▶ dial ──▶ Watch ──▶ snapshot … snapshot ──▶ (idle 5 s, or error) ──▶ close, back off, dial …
//	                                 │
//	                                 └──▶ Get (snapshot, age)      Changes (keys, coalesced)
//
// An idle stream is closed together with its connection, and the name is resolved again. A recreated pod has another
// address, and a TCP connection to a failed node reports no error for minutes.
package client
