// SPDX-License-Identifier: Apache-2.0

package check

// XA is what is known about the source's XA transactions.
type XA struct {
	// Hidden is true if the account may not list the prepared ones.
	Hidden bool
	// Used is true if the source has run an XA statement since it started.
	Used bool
}

const hiddenXA = "the account cannot list prepared XA transactions; a logical copy would lack the rows of one that is prepared " +
	"when it begins, and the import would stall at its commit"

// Differences returns what a logical copy may lack.
func (x XA) Differences() []Difference {
	if !x.Hidden || !x.Used {
		return nil
	}
	return []Difference{{Object: []string{"xa_transactions"}, Cause: hiddenXA, Remedy: "grant the account XA_RECOVER_ADMIN"}}
}

func (x XA) warnings() (f findings) {
	f.addIf(x.Hidden && !x.Used, "%s; no client has used XA since the source started, but if one did before, grant XA_RECOVER_ADMIN", hiddenXA)
	return f
}
