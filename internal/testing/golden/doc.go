// SPDX-License-Identifier: Apache-2.0

// Package golden compares test output with files in testdata. `go test -update` writes them; do not edit them by hand.
// A file that no test uses is an error. Only tests may import this package.
package golden
