// SPDX-License-Identifier: Apache-2.0

// Command requests models an application with a connection pool, to count the requests that a change of primary fails.
// Each client runs a transaction that writes the request's number to two rows, pauses for a random time, and never
// retries. It prints one line for each request, "END,NUMBER,WAIT", followed by a space and the error if there was one.
// END is the Unix time, and WAIT the request's duration without its own work, both in milliseconds.
//
// It needs the files of the Secret <cluster>-app, and runs until the file named by -until appears.
package main
