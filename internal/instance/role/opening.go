// SPDX-License-Identifier: Apache-2.0

package role

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// This file asks the members whether a primary may open.

func (p *pass) mayOpen(want Primary) error {
	switch {
	case !p.Memory.opened:
		return p.everyMemberHolds(want)
	case p.Memory.closed:
		return p.noMemberIsAhead(want)
	}
	return nil
}

// noMemberIsAhead is the condition for reopening after a drain. The order to reopen can be read after a failover, if
// the node was paused. A member that does not respond is no obstacle: the operator removes it only once commits wait.
func (p *pass) noMemberIsAhead(want Primary) error {
	return objections(want.Peers, func(peer Peer) string {
		if a, err := p.Asker.Ask(p.ctx, peer.Name); err == nil && a.ClusterUID == p.ClusterUID && a.Epoch > want.Epoch {
			return "knows of a later election"
		}
		return ""
	})
}

// objections asks all members at once.
func objections(peers []Peer, ask func(Peer) string) error {
	reasons := make([]string, len(peers))
	var asking sync.WaitGroup
	for i, peer := range peers {
		asking.Go(func() {
			if why := ask(peer); why != "" {
				reasons[i] = peer.Name + " " + why
			}
		})
	}
	asking.Wait()
	if reasons = slices.DeleteFunc(reasons, func(why string) bool { return why == "" }); len(reasons) == 0 {
		return nil
	}
	slices.Sort(reasons)
	return PendingError{For: "not open yet: " + strings.Join(reasons, "; ")}
}

// everyMemberHolds is the condition for opening (HA rules B3, C11). Each member must report that it has this server's
// executed set and that its receiver is connected here, and this server must see that connection. The server is closed,
// so its set does not change.
func (p *pass) everyMemberHolds(want Primary) error {
	if err := objections(want.Peers, p.memberLacks); err != nil {
		return err
	}
	if want.WaitFor > 0 && (!p.st.SourceStatus || p.st.Clients < want.WaitFor) {
		return PendingError{For: fmt.Sprintf("not open yet: %d members must acknowledge, but %d do", want.WaitFor, p.st.Clients)}
	}
	return nil
}

func (p *pass) memberLacks(peer Peer) string {
	a, err := p.Asker.Ask(p.ctx, peer.Name)
	switch {
	case err != nil:
		return "is not responding"
	case a.ClusterUID != p.ClusterUID:
		return "belongs to another cluster"
	case a.Incarnation != peer.Incarnation:
		return "has a different incarnation"
	case !a.Known:
		return "cannot report its GTID set"
	case !a.Held.Contains(p.st.Executed):
		// The missing set is only logged: it changes with every pass, and the message is stored in the cluster's status.
		p.Log.V(1).Info("A member lacks transactions", "member", peer.Name, "gtid", p.st.Executed.Subtract(a.Held).String())
		return "lacks transactions"
	case a.SourceUUID != p.st.ServerUUID || !p.hasDumpThread(peer.Account):
		return "is not connected to this server"
	}
	return ""
}

func (p *pass) hasDumpThread(account string) bool {
	return slices.ContainsFunc(p.st.DumpThreads, func(d mysql.Session) bool { return d.User == account })
}
