// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// Table names a table or a view.
type Table struct{ Schema, Name string }

// String returns the name for a message. It is not quoted for use in SQL.
func (t Table) String() string { return t.Schema + "." + t.Name }

// OpenFailure is a table or a view that a server could not open.
type OpenFailure struct {
	Table Table
	Error string
}

// Replica is what is known about an upgraded replica before the point of no return.
type Replica struct {
	Name    string
	Version version.MySQL
	// Wanted is spec.mysql.components, and Installed the components that the replica has.
	Wanted, Installed []string
	// Failures is what it could not open. Truncated is true if there is more.
	Failures  []OpenFailure
	Truncated bool
	// BrokenBefore holds those that the primary cannot open either. It is nil if the primary cannot tell.
	BrokenBefore map[Table]bool
}

// Defect returns why the upgrade must be rolled back, or "". What the old version cannot open either, such as a view
// of a dropped table, is no reason.
func (r Replica) Defect() string {
	for _, name := range mycnf.Components(r.Version, r.Wanted) {
		if !slices.Contains(r.Installed, name) {
			return fmt.Sprintf("%s could not install %s: use an image that contains it", r.Name, name)
		}
	}
	var broken []string
	for _, f := range r.Failures {
		if !r.BrokenBefore[f.Table] {
			broken = append(broken, fmt.Sprintf("%s (%s)", f.Table, strings.TrimSpace(f.Error)))
		}
	}
	const retry = "then run kubectl mysql restart --retry"
	switch {
	case len(broken) > 0 && r.BrokenBefore == nil:
		return fmt.Sprintf("%s cannot open %s on MySQL %s, and the primary's instance manager is too old to tell whether the "+
			"upgrade is the cause: revert the version, run kubectl mysql restart, and upgrade again", r.Name, list(broken), r.Version)
	case len(broken) > 0:
		return fmt.Sprintf("%s cannot open %s on MySQL %s: change each on the primary, %s", r.Name, list(broken), r.Version, retry)
	case r.Truncated && len(r.Failures) > 0:
		return fmt.Sprintf("%s was not checked completely, because more than %d tables and views, such as %s, cannot be opened "+
			"on either version: repair or drop them, %s", r.Name, len(r.Failures), list([]string{r.Failures[0].Table.String()}), retry)
	}
	return ""
}
