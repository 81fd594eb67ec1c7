// SPDX-License-Identifier: Apache-2.0

// Command vulncheck reads the output of `govulncheck -format json` from standard input. It fails for every reachable
// vulnerability, unless the file given as its argument lists it with a reason. govulncheck itself does not support
// exceptions.
package main
