// SPDX-License-Identifier: Apache-2.0

package grants

// Login is the state of an account on one instance.
type Login struct {
	Name, Host string
	// ID is empty unless a MySQLUser manages the account. An account that is dropped and created again gets another.
	ID     string
	Locked bool
}

// Access follows the accounts of MySQLUsers on one instance. The zero value has seen none.
type Access struct {
	// open are the accounts that admitted logins at the last check, and lost the names that had lost one since the
	// check before.
	open map[Login]bool
	lost map[string]bool
}

// Next returns the user names whose sessions must end, and the state to continue from once they have. A session does
// not show which host's account it has, so those of a name end together.
func (a Access) Next(logins []Login) (end map[string]bool, next Access) {
	end, next = map[string]bool{}, Access{open: map[Login]bool{}, lost: map[string]bool{}}
	admits := map[string]bool{}
	for _, l := range logins {
		if l.Locked {
			continue
		}
		if admits[l.Name] = true; l.ID != "" {
			next.open[l] = true
		}
	}
	for l := range a.open {
		if !next.open[l] {
			end[l.Name], next.lost[l.Name] = true, true
		}
	}
	// A login that was under way at the last check had no user name yet.
	for name := range a.lost {
		if !admits[name] {
			end[name] = true
		}
	}
	return end, next
}

// IsSettled reports whether Next would end no session as long as the accounts stay as they are.
func (a Access) IsSettled() bool { return len(a.lost) == 0 }
