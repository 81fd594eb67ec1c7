// SPDX-License-Identifier: Apache-2.0

package role

// noticeAckCountChange warns when a user has lowered the acknowledgement count or disabled semi-sync. The change is
// reverted at once, but writes acknowledged meanwhile may be lost if this instance fails.
func (p *pass) noticeAckCountChange() {
	if lapsed := !p.st.SourceStatus || p.st.WaitFor < p.Memory.ackCount; lapsed && p.Memory.ackCount > 0 && p.Memory.opened {
		p.Log.Info("Commits were not waiting for all acknowledgements")
		p.Memory.Note("the semi-sync settings were changed externally: writes from that time may be on fewer instances than required")
	}
}

// noticeReverted warns that a user's change to the open primary was reverted, because the user would assume it still
// applies.
func (p *pass) noticeReverted(what, instead string) {
	p.Log.Info("Reverting an external change to the open primary", "what", what)
	p.Memory.Note("a user " + what + ", which was reverted: " + instead)
}

// noticeClosed warns when a user has closed the server. A user who meant to freeze it would otherwise copy data that is
// still changing.
func (p *pass) noticeClosed() {
	const instead = "to stop writes, lock the application accounts"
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
