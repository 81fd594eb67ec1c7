// SPDX-License-Identifier: Apache-2.0

// Package userca stands in for a user's certificate authority in tests of spec.tls.secretRef.
package userca
