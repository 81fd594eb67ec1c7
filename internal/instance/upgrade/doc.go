// SPDX-License-Identifier: Apache-2.0

// Package upgrade guards the data directory against a mysqld of another version.
//
// A newer series converts the data irreversibly at startup, and an older version may be unable to open it. An instance
// with such a mysqld is therefore quarantined until the operator orders it to upgrade the data or to discard it. The
// order is stored in the marker. It is not a component, because those cannot write the marker.
package upgrade
