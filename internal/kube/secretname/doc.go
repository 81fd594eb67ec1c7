// SPDX-License-Identifier: Apache-2.0

// Package secretname finds out which object a Secret's name belongs to. A MySQLUser's connection Secret has the name of
// the MySQLUser, so it can collide with a Secret of a cluster or of another MySQLUser. The names of all other generated
// objects have suffixes that keep them apart.
package secretname
