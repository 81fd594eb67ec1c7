// SPDX-License-Identifier: Apache-2.0

// Package modelwire translates between the wire protocol and the simulated instances of package plannertest, whose
// cluster is named c.
package modelwire
