// SPDX-License-Identifier: Apache-2.0

// Package v1 implements the admission webhooks for mysql.keelson.dev/v1.
//
// The rules are in internal/admission/validation; this package only translates the results. Requests for other API
// versions arrive converted (matchPolicy Equivalent).
//
// One more webhook, for all kinds, only records the requests (internal/observability/audit), and one checks the
// permissions of their authors (internal/admission/access).
//
// No safety property may depend on these webhooks. While the operator is down the API server skips them (failurePolicy
// Ignore), and only the CRD's rules and the admission policy apply (ADR 0017).
package v1
