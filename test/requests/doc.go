// SPDX-License-Identifier: Apache-2.0

// Command requests models an application with a connection pool, to count the requests that a change of primary fails.
// Each of 16 clients runs a transaction of 90 ms, pauses for a random time, and never retries. It prints one line for
// each request: the Unix time in milliseconds, followed by the error if there was one.
//
// It runs in an application pod with the Secret <cluster>-app mounted at /app, until the file named by -until appears.
package main
