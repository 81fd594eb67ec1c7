// SPDX-License-Identifier: Apache-2.0

package version

import (
	"fmt"
	"slices"
)

// Series80 is past its end of life. It is supported so that its users can move to the operator and then upgrade.
const Series80 = "8.0"

// Patch versions of MySQL 8.0 at which its abilities change.
const (
	oldestPatch80 = 32
	// downgradePatch80 is the first that opens the data of a later patch version.
	downgradePatch80 = 35
	// clonePatch80 is the first that clones to and from other patch versions.
	clonePatch80 = 37
)

// NextSeries returns the series to which a series can be upgraded, or "" if there is none.
func NextSeries(series string) string {
	all := SupportedSeries()
	if i := slices.Index(all, series); i >= 0 && i+1 < len(all) {
		return all[i+1]
	}
	return ""
}

// OfData returns the version of a datadir from the series and the full version in its marker. Markers of releases
// before 0.3.0 have only the series. ok is false if the marker has neither.
func OfData(series, full string) (v MySQL, ok bool) {
	if v, err := ParseMySQL(full); err == nil && v.Series() == series {
		return v, true
	}
	v, err := ParseMySQL(series + ".0")
	return v, err == nil
}

// Opens reports whether a server of version v can start on data of the same series that was last used by version data.
func (v MySQL) Opens(data MySQL) bool {
	if v.Series() != data.Series() {
		return false
	}
	return v.Patch >= data.Patch || v.Series() != Series80 || v.Patch >= downgradePatch80
}

// Upgrades reports whether a server of version v converts the data to its own series, which cannot be undone.
func (v MySQL) Upgrades(data MySQL) bool { return v.Series() == NextSeries(data.Series()) }

// CloneGroup returns a name that is equal for two versions if one can be cloned from the other.
func (v MySQL) CloneGroup() string {
	if v.Series() == Series80 && v.Patch < clonePatch80 {
		return v.String()
	}
	return v.Series()
}

// CheckChange returns nil if a cluster whose data is of one version can be changed to another. Otherwise the error
// names the cause and the remedy.
func CheckChange(data, to MySQL) error {
	switch {
	case to.Opens(data) || to.Upgrades(data):
		return nil
	case to.Compare(data) > 0:
		return fmt.Errorf("MySQL %s cannot be upgraded directly to %s: upgrade to %s first", data, to.Series(), NextSeries(data.Series()))
	case to.Series() == data.Series():
		return fmt.Errorf("MySQL %s can neither open nor clone the data of %s: keep %s or a later version, or import a "+
			"dump into a new cluster", to, data, data)
	}
	return fmt.Errorf("the data belongs to MySQL %s and cannot be downgraded to %s: use version %s, or restore a backup "+
		"of MySQL %s into a new cluster", data, to.Series(), data, to.Series())
}
