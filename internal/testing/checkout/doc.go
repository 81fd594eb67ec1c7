// SPDX-License-Identifier: Apache-2.0

// Package checkout locates the repository for tests that read its files.
package checkout
