// SPDX-License-Identifier: Apache-2.0

// Package publish tests the steps of the release and promotion workflows, in a copy of the checkout and against a
// registry on the loopback interface.
package publish
