// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// Ask returns the stored marker and freshly read GTID sets. Callers decide from the reply what may be discarded, so it
// never comes from a snapshot (HA rule A8).
func (m *Manager) Ask(ctx context.Context, request *wire.AskRequest) (*wire.AskReply, error) {
	reply := &wire.AskReply{Instance: m.cfg.Instance, StopRequested: m.stopRequested()}
	if request.GetInstance() == naming.IdentityBackup {
		status := m.certs.Status()
		reply.ServerFingerprint, reply.ServerAnchors = status.Fingerprint, status.Anchors
	}
	if m.quarantine != "" {
		return reply, nil
	}
	rec, found := m.store.Get()
	if !found {
		return reply, nil
	}
	reply.Marker = rec.Wire(m.cfg.BootID)
	if !rec.Initialized || request.GetMarkerOnly() {
		return reply, nil
	}
	m.inbox.mu.Lock()
	db := m.inbox.db
	m.inbox.mu.Unlock()
	if db == nil {
		reply.Gtid = m.offlineSets(rec)
		return reply, nil
	}
	st, err := db.DB.BriefStatus(ctx)
	if err != nil {
		return reply, nil //nolint:nilerr // a reply without GTID sets means unknown
	}
	reply.Gtid, reply.WritingRelayLog, reply.CatchUp = wireSets(st), st.Channel.WritingRelayLog, m.hub.Reports().CatchUp
	reply.TemporaryRoomBytes = m.hub.Reports().TemporaryRoom
	for _, a := range st.Accounts {
		if a.Locked {
			reply.Locked = append(reply.Locked, a.Name)
		}
	}
	if st.Channel.Receiver == mysql.ReceiverConnected {
		reply.SourceUuid = st.Channel.SourceUUID
	}
	return reply, nil
}

func wireSets(st mysql.Status) *wire.GTIDs {
	return &wire.GTIDs{
		Executed: st.Executed.String(), Received: st.Channel.Received.String(),
		Owned: st.Owned.String(), Purged: st.Purged.String(),
	}
}

// offlineSets returns the scanned GTID set of a stopped server, or nil while it is unknown.
func (m *Manager) offlineSets(rec marker.Record) *wire.GTIDs {
	m.published.mu.Lock()
	defer m.published.mu.Unlock()
	if set := m.published.view.offline; set != nil && rec.Incarnation == m.published.view.incarnation {
		return &wire.GTIDs{Executed: set.String()}
	}
	return nil
}
