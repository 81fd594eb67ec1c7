// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"time"

	"k8s.io/client-go/tools/leaderelection"
)

// leaseTimes is the timing of leader election.
type leaseTimes struct{ duration, renewDeadline, retryPeriod time.Duration }

// defaultLease is much shorter than the usual 15, 10 and 2 seconds. If the leader's node fails, no failover happens and
// no failed replica is removed from the in-sync set until the standby takes over. Two simultaneous leaders are safe,
// because each decision is a compare-and-swap. The deadline is nearly as long as the Lease, so that the leader survives
// a brief API server outage.
func defaultLease() leaseTimes {
	return leaseTimes{duration: 6 * time.Second, renewDeadline: 5 * time.Second, retryPeriod: time.Second}
}

func (l leaseTimes) validate() error {
	switch {
	case l.retryPeriod <= 0:
		return errors.New("--leader-elect-retry-period must be positive")
	case float64(l.renewDeadline) <= leaderelection.JitterFactor*float64(l.retryPeriod):
		return errors.New("--leader-elect-renew-deadline must be more than 1.2 times --leader-elect-retry-period")
	case l.duration <= l.renewDeadline:
		return errors.New("--leader-elect-lease-duration must be longer than --leader-elect-renew-deadline")
	case l.duration%time.Second != 0:
		return errors.New("--leader-elect-lease-duration must be a whole number of seconds, because a Lease stores seconds")
	}

	return nil
}
