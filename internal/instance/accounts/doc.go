// SPDX-License-Identifier: Apache-2.0

// Package accounts keeps the operator's MySQL accounts and the application's password in sync with the mounted Secrets.
package accounts
