// SPDX-License-Identifier: Apache-2.0

package role

// noticeAckCountChange tells when somebody has changed for how many acknowledgements commits wait. It is as it was in a moment, but what was written
// meanwhile may be lost with this instance, although it was acknowledged.
func (p *pass) noticeAckCountChange() {
	if lapsed := !p.st.SourceStatus || p.st.WaitFor < p.Memory.ackCount; lapsed && p.Memory.ackCount > 0 && p.Memory.opened {
		p.Log.Info("Commits were not waiting for all acknowledgements")
		p.Memory.Note("somebody had changed for how many acknowledgements commits wait: a write of that moment may be on fewer instances than it should")
	}
}

// noticeReverted tells of what somebody had done to the open primary, and would take for done.
func (p *pass) noticeReverted(what, instead string) {
	p.Log.Info("Taking back what somebody has done to the open primary", "what", what)
	p.Memory.Note("somebody had " + what + ", which was taken back: " + instead)
}

// noticeClosed tells when somebody has closed the server. Who wanted to freeze it would copy what others go on changing.
func (p *pass) noticeClosed() {
	const instead = "to stop writes, lock the accounts of applications"
	switch {
	case !p.Memory.serves:
	case p.st.SuperReadOnly:
		p.noticeReverted("set super_read_only", instead)
	case p.st.ReadOnly:
		p.noticeReverted("set read_only", instead)
	case p.st.Offline:
		p.noticeReverted("set offline_mode", instead)
	}
}
