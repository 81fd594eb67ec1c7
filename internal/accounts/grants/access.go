// SPDX-License-Identifier: Apache-2.0

package grants

// Login is the state of an account on one instance.
type Login struct {
	Name, Host string
	// ID is empty unless a MySQLUser manages the account. An account that is dropped and created again gets another.
	ID     string
	Locked bool
	// Expires is in Unix seconds, or 0 for never.
	Expires int64
}

// IsOverdue reports whether a MySQLUser's account has expired at a Unix time, but is not locked yet.
func (l Login) IsOverdue(now int64) bool {
	return l.ID != "" && !l.Locked && HasExpired(l.Expires, now)
}

// HasExpired compares Unix times. expires is 0 for never.
func HasExpired(expires, now int64) bool { return expires != 0 && expires <= now }

// Access follows the accounts of MySQLUsers on one instance. The zero value has seen none.
type Access struct {
	// open has the expiry of the accounts that were valid at the last check. lost are the names that had lost one since
	// the check before, or had an overdue one.
	open map[identity]int64
	lost map[string]bool
}

type identity struct{ name, host, id string }

// Next returns the user names whose sessions must end at a Unix time, and the state to continue from once they have. A
// session does not show which host's account it has, so those of a name end together.
func (a Access) Next(logins []Login, now int64) (end map[string]bool, next Access) {
	next, valid := survey(logins, now)
	end = map[string]bool{}
	// An overdue account still admits logins, and one that was under way at the last check had no user name yet.
	for _, names := range []map[string]bool{a.lost, next.lost} {
		for name := range names {
			if !valid[name] {
				end[name] = true
			}
		}
	}
	for account := range a.open {
		if _, still := next.open[account]; !still {
			end[account.name], next.lost[account.name] = true, true
		}
	}
	return end, next
}

// survey also returns the names that have a valid account, whoever created it.
func survey(logins []Login, now int64) (a Access, valid map[string]bool) {
	a, valid = Access{open: map[identity]int64{}, lost: map[string]bool{}}, map[string]bool{}
	for _, l := range logins {
		switch {
		case l.Locked:
		case l.IsOverdue(now):
			a.lost[l.Name] = true
		case l.ID == "":
			valid[l.Name] = true
		default:
			valid[l.Name], a.open[identity{l.Name, l.Host, l.ID}] = true, l.Expires
		}
	}
	return a, valid
}

// IsSettled reports whether Next would end no session at a Unix time, if the accounts have stayed as they were.
func (a Access) IsSettled(now int64) bool {
	for _, expires := range a.open {
		if HasExpired(expires, now) {
			return false
		}
	}
	return len(a.lost) == 0
}
