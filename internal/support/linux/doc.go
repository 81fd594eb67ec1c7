// SPDX-License-Identifier: Apache-2.0

// Package linux has the system calls that only Linux offers. Only pods make them, so elsewhere they fail; that lets the
// operator, which is the same program, compile and run on macOS.
package linux
