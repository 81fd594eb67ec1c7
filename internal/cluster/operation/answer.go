// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// Answer says whether a request may start. The zero value lets it start.
type Answer struct {
	// Verdict is Wait, Refuse or empty.
	Verdict Verdict
	// By is the operation that is in the way.
	By Kind
	// Message names that operation for the user, and how to end it if it does not end automatically.
	Message string
}

// Blocks reports whether the request must not start now.
func (a Answer) Blocks() bool { return a.Verdict != "" }

// Ask answers a request. A refusal takes precedence over a wait, and otherwise the first operation of the set is named.
func (s Set) Ask(request Kind) Answer {
	if i := slices.IndexFunc(s, func(r Running) bool { return cell(request, r.Kind) == Refuse }); i >= 0 {
		message := s[i].Fact + "; " + cmp.Or(s[i].Remedy, "wait until that has ended") + ", and try again"
		return Answer{Verdict: Refuse, By: s[i].Kind, Message: message}
	}
	i := slices.IndexFunc(s, func(r Running) bool { return cell(request, r.Kind) == Wait })
	if i < 0 {
		return Answer{}
	}
	message := "waiting while " + s[i].Fact
	if s[i].Remedy != "" {
		message += "; to continue, " + s[i].Remedy
	}
	return Answer{Verdict: Wait, By: s[i].Kind, Message: message}
}

// WaitForPrimary returns why a request that works on the open primary cannot start now, or "".
func WaitForPrimary(request Kind, c *mysqlv1.MySQLCluster) string {
	// The time only ends the update of a read replica, which no such request waits for.
	if answer := Of(c, time.Time{}).Ask(request); answer.Blocks() {
		return answer.Message
	}
	available := meta.IsStatusConditionTrue(c.Status.Conditions, string(mysqlv1.ConditionAvailable))
	if ha := c.Status.HA; ha == nil || !ha.Bootstrapped || !ha.Opened || !available {
		return fmt.Sprintf("MySQLCluster %s has no primary that accepts writes", c.Name)
	}
	return ""
}
