// SPDX-License-Identifier: Apache-2.0

package naming

import "time"

// Paths of the probes on PortProbes.
const (
	ProbeStartup   = "/startupz"
	ProbeLiveness  = "/livez"
	ProbeReadiness = "/readyz"
)

// SlowDiskWrite is how long a small file may take to be written and synced until that is called slow, by the condition Degraded and by the alert alike.
const SlowDiskWrite = 300 * time.Millisecond
