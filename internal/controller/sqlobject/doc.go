// SPDX-License-Identifier: Apache-2.0

// Package sqlobject is the reconciler that MySQLUser and MySQLDatabase share. It finds the primary, decides which of
// several objects manages a name, reports the result, and carries out the deletion policy. A Kind sends the requests.
package sqlobject
