// SPDX-License-Identifier: Apache-2.0

// Package copytest runs generated schemas on a source, and checks a copy of it. The tests named TestGeneratedSchemas…
// make that copy with the product's code. See docs/development/copy-tests.md.
package copytest
