// SPDX-License-Identifier: Apache-2.0

package role

import "github.com/keelson-dev/mysql-operator/internal/mysql"

// stopReplication stops the receiver, waits until the backlog is applied, and stops the applier. The semi-sync source
// side is enabled afterward, because the applier would wait for acknowledgements too (HA rule F7). The channel is left
// for resetReplicaLate unless it shows an error, which would make the new primary look broken.
func (p *pass) stopReplication() error {
	c := p.st.Channel
	if !c.Configured {
		return nil
	}
	if p.Memory.serves {
		p.noticeReverted("made the primary replicate from "+c.SourceHost, "import a dump instead")
	}
	if c.Receiver != mysql.ReceiverOff {
		if err := p.stopReceiver(stopTimeout); err != nil {
			return err
		}
		if err := p.refresh(); err != nil {
			return err
		}
	}
	if left := p.st.Channel.Received.Subtract(p.st.Executed); !left.IsEmpty() {
		return p.applyBacklog()
	}
	if p.st.Channel.Applier {
		if err := p.do(p.DB.StopApplier); err != nil {
			return stuckOnTimeout(err)
		}
	}
	p.Memory.applier, p.Memory.receiver = threadRetry{}, threadRetry{} // nothing would clear these later
	if p.st.Channel.ApplierError != "" || p.st.Channel.NeedsClone() {
		return p.resetReplica() // for example, the applier was killed in a partial transaction
	}
	return nil
}

// resetReplicaLate removes the channel and its relay logs, which takes as long as all earlier steps together. It
// therefore waits for the pass after the one that read the barrier, or until the primary is to open. By then the GTID
// set is published, and the replicas connect in parallel.
func (p *pass) resetReplicaLate(want Primary) error {
	if !p.st.Channel.Configured || p.Memory.barrier == nil && !want.Open {
		return nil
	}
	return p.resetReplica()
}

func (p *pass) resetReplica() error {
	p.AllInBinlog()
	p.Memory.configured = ""
	return p.do(p.DB.ResetReplica)
}

// applyBacklog keeps the applier running until all received transactions are applied. It kills backup sessions, which
// could block the applier for hours.
func (p *pass) applyBacklog() error {
	if err := p.killLockHolders("this instance is being promoted; take the backup from another one"); err != nil {
		p.Log.Error(err, "Failed to check for backups that block the applier")
	}
	if err := p.keepApplying(p.CannotApply); err != nil {
		return err
	}
	return waitf("applying received transactions")
}
