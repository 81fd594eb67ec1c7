// SPDX-License-Identifier: Apache-2.0

// Command record writes the surface of the checkout in the working directory. `make release-record` runs it.
//
//	record MANAGER-BINARY OUTPUT-DIRECTORY
package main
