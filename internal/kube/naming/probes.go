// SPDX-License-Identifier: Apache-2.0

package naming

import "time"

// Paths of the probes on PortProbes.
const (
	ProbeStartup   = "/startupz"
	ProbeLiveness  = "/livez"
	ProbeReadiness = "/readyz"
)

// SlowDiskWrite is the time to write and sync a small file above which both the Degraded condition and the alert
// report a slow disk.
const SlowDiskWrite = 300 * time.Millisecond
