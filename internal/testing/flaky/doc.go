// SPDX-License-Identifier: Apache-2.0

// Package flaky is a TCP proxy for tests, which drops connections in the middle of a transfer.
package flaky
