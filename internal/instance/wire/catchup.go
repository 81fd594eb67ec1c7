// SPDX-License-Identifier: Apache-2.0

package wire

import "time"

// longTransaction is how long an applier must commit nothing before a single transaction counts as the cause.
const longTransaction = 2 * time.Second

// Time returns the estimated catch-up time.
func (x *CatchUp) Time() time.Duration { return time.Duration(x.GetMilliseconds()) * time.Millisecond }

// InLongTransaction reports whether one transaction or statement holds up the applier.
func (x *CatchUp) InLongTransaction() bool {
	return x.GetStalledMilliseconds() >= longTransaction.Milliseconds()
}
