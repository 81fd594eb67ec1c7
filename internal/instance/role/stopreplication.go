// SPDX-License-Identifier: Apache-2.0

package role

import "github.com/keelson-dev/mysql-operator/internal/mysql"

// stopReplication stops the receiver, has the rest applied, and stops the applier. The source side of semi-sync comes after it: an applier would wait for
// acknowledgements too (F7). The channel stays for resetReplicaLate, unless it shows an error: others would take the new primary for broken.
func (p *pass) stopReplication() error {
	c := p.st.Channel
	if !c.Configured {
		return nil
	}
	if p.Memory.serves {
		p.noticeReverted("told the primary to follow "+c.SourceHost, "load a dump instead")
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
	p.Memory.applier, p.Memory.receiver = threadRetry{}, threadRetry{} // it is over: nobody would note that later
	if p.st.Channel.ApplierError != "" || p.st.Channel.NeedsClone() {
		return p.resetReplica() // one that had begun half a transaction was replaced at once
	}
	return nil
}

// resetReplicaLate removes the channel with its relay logs, which takes as long as all steps before it. So it waits for the pass after the one that read the
// barrier, at most until the primary is to open: by then the others have been told what it has, and the replicas connect meanwhile.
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

// applyBacklog keeps the applier at what was received and is not applied. A backup may hold it up for hours.
func (p *pass) applyBacklog() error {
	if err := p.killLockHolders("this instance is to be the primary; take the backup from another one"); err != nil {
		p.Log.Error(err, "Looking for backups that hold up the applier")
	}
	if err := p.keepApplying(); err != nil {
		return err
	}
	return waitf("received transactions are being applied")
}
