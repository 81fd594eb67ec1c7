// SPDX-License-Identifier: Apache-2.0

// Package access decides which permissions the author of a change needs, so that the operator does nothing on the
// author's behalf that the author could not do directly (ADR 0064).
//
// One table has the rules. The webhook evaluates it with Required and asks with SubjectAccessReviews. The API server
// evaluates its translation to CEL, which also works while the webhook is down.
package access
