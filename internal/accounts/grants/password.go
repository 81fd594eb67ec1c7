// SPDX-License-Identifier: Apache-2.0

package grants

// Slots reports which of an account's two passwords equal a given password.
type Slots struct{ Primary, Secondary bool }

// Passwords compares an account with the wanted password and with the published one, which is in the connection Secret.
// It holds no record of earlier steps, so a retry after a crash decides from the same facts.
type Passwords struct {
	Wanted, Published Slots
	// Changing is true if the wanted password has not been published yet.
	Changing bool
	// InGracePeriod is true while the password before the published one must stay valid.
	InGracePeriod bool
	HasSecondary  bool
	// CanRetain is false if the primary password cannot be kept: it is empty or locked, or has another authentication
	// plugin.
	CanRetain bool
}

// PasswordStep is what happens to an account's passwords.
type PasswordStep int

const (
	// Keep changes nothing.
	Keep PasswordStep = iota
	// Rotate sets the wanted password, and makes the primary password the secondary one.
	Rotate
	// Replace sets the wanted password, and leaves the secondary one as it is.
	Replace
	// Discard removes the secondary password.
	Discard
	// Postpone changes nothing, because both passwords must stay valid.
	Postpone
)

// Next returns the next step. No step invalidates the published password.
func (p Passwords) Next() PasswordStep {
	switch {
	case !p.Changing:
		return p.settle()
	case p.Wanted.Primary:
		return Keep
	case p.Published.Secondary || !p.CanRetain:
		return Replace // the primary password was never published, or cannot be kept
	case p.Published.Primary && p.HasSecondary && p.InGracePeriod && !p.Wanted.Secondary:
		return Postpone
	}
	return Rotate
}

// settle returns the step for an account whose wanted password has been published.
func (p Passwords) settle() PasswordStep {
	switch {
	case !p.Wanted.Primary:
		// It was changed with SQL, or restored from a backup. Retaining it would keep a manually set password valid.
		return Replace
	case p.HasSecondary && (!p.InGracePeriod || p.Wanted.Secondary):
		return Discard
	}
	return Keep
}
