// SPDX-License-Identifier: Apache-2.0

package version

// DefaultMySQL is the version whose image provides client programs when no cluster determines one.
const DefaultMySQL = "9.7.4"
