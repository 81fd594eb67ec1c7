// SPDX-License-Identifier: Apache-2.0

// Package accounts decides which accounts of an import's source the cluster gets, and returns the statements for them.
package accounts
