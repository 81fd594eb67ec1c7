// SPDX-License-Identifier: Apache-2.0

package naming

// Log keys, in lowerCamelCase. Use the same key for the same thing everywhere.
const (
	LogInstance = "instance"
	LogPrimary  = "primary"
	LogEpoch    = "epoch"
	LogRevision = "revision"
	LogKind     = "kind"
	LogReason   = "reason"
	LogFacts    = "facts"
	LogPhase    = "phase"
)
