// SPDX-License-Identifier: Apache-2.0

// Package diagnosis decides when an instance is crash-looping, and builds the report about it. It has no clock and does
// no I/O. A report holds no secret and no SQL literal, so that it can be attached to a ticket.
package diagnosis
