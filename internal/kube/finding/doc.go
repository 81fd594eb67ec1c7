// SPDX-License-Identifier: Apache-2.0

// Package finding lets an operation wait before its point of no return until the user has accepted exactly what it has
// found (ADR 0091).
package finding
