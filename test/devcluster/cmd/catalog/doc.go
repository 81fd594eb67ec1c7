// SPDX-License-Identifier: Apache-2.0

// Command catalog renders the file-based OLM catalog from its template, and adds releases to channels.
package main
