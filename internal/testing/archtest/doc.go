// SPDX-License-Identifier: Apache-2.0

// Package archtest contains tests of the repository as a whole: import rules, RBAC permissions, package comments,
// licence headers, workflows and documentation. Some of them also generate reference pages; `make generate` runs those
// with -update.
package archtest
