// SPDX-License-Identifier: Apache-2.0

package wire

import "time"

// LongTransaction is how long an applier must commit nothing before a single transaction can count as the cause.
const LongTransaction = 2 * time.Second

// Time returns the estimated catch-up time.
func (x *CatchUp) Time() time.Duration { return time.Duration(x.GetMilliseconds()) * time.Millisecond }

// IsStalled reports whether the applier has committed nothing for LongTransaction.
func (x *CatchUp) IsStalled() bool {
	return x.GetStalledMilliseconds() >= LongTransaction.Milliseconds()
}

// InLongTransaction reports whether one transaction or statement is the main cause of the backlog. An overloaded
// applier also commits nothing for seconds, but the backlog that it already had takes longer.
func (x *CatchUp) InLongTransaction() bool {
	return x.IsStalled() && x.GetStalledMilliseconds() >= x.GetEarlierMilliseconds()
}
