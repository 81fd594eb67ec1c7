// SPDX-License-Identifier: Apache-2.0

package partition

import (
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

const (
	// suspectAfter is two polls. The operator has the rest of the limit for its first ping.
	suspectAfter = 2 * time.Second
	// margin is one poll, by which a member's last reply may precede the partition.
	margin = time.Second
	// maxStep is the most that one step adds to a silence. Without it, a primary would blame the others for the time in
	// which it did not run itself.
	maxStep = 500 * time.Millisecond
)

// Input is what the primary knows at one step.
type Input struct {
	Self     string
	Record   marker.Record
	Failover *wire.Failover
	// Pings counts the operator's pings.
	Pings uint64
}

// Verdict is what the primary must do.
type Verdict struct {
	// WantsPing asks the operator to show that it still reaches this instance.
	WantsPing bool
	// Close, if not empty, explains why the primary must close.
	Close string
}

// silences holds how long the operator has not pinged, and how long each member has not supported the primary.
type silences struct {
	operator time.Duration
	pings    uint64
	members  map[marker.Member]time.Duration
}

// step adds the elapsed time and the markers that members have reported meanwhile.
func (s *silences) step(in Input, elapsed time.Duration, reported map[marker.Member]*wire.Marker) Verdict {
	elapsed = min(elapsed, maxStep)
	if s.operator += elapsed; in.Pings != s.pings {
		s.operator, s.pings = 0, in.Pings
	}
	before := s.members
	s.members = map[marker.Member]time.Duration{}
	for _, member := range in.Record.Order.Members {
		switch theirs := reported[member]; {
		case member.Name == in.Self || supports(theirs, member, in.Record):
		case namesSuccessor(theirs, in):
			return Verdict{Close: member.Name + " reports another primary"}
		default:
			s.members[member] = before[member] + elapsed
		}
	}
	limit := time.Duration(in.Failover.GetTimeoutMilliseconds())*time.Millisecond + margin
	if lost := s.enoughLost(in, limit); lost != "" && s.operator >= limit {
		return Verdict{Close: "the operator and " + lost + " are out of reach, and may have replaced this primary"}
	}
	return Verdict{WantsPing: s.enoughLost(in, suspectAfter) != ""}
}

func supports(theirs *wire.Marker, member marker.Member, rec marker.Record) bool {
	return theirs != nil && theirs.GetIncarnation() == member.Incarnation && theirs.GetEpoch() <= rec.Order.Epoch
}

func namesSuccessor(theirs *wire.Marker, in Input) bool {
	return theirs.GetClusterUid() == in.Record.ClusterUID && theirs.GetEpoch() > in.Record.Order.Epoch &&
		theirs.GetPrimary() != "" && theirs.GetPrimary() != in.Self
}

// enoughLost names the members that have been silent for that long, if one of them could open. Instances that are not
// members cannot be elected, but can hold the further copies.
func (s *silences) enoughLost(in Input, limit time.Duration) string {
	order := in.Record.Order
	var lost []string
	for _, member := range order.Members {
		if s.members[member] >= limit {
			lost = append(lost, member.Name)
		}
	}
	if others := max(0, int(in.Failover.GetInstances())-len(order.Members)); len(lost)+others < int(order.MinInSync) {
		return ""
	}
	return strings.Join(lost, ", ")
}
