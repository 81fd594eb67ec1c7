// SPDX-License-Identifier: Apache-2.0

// Package imported writes to imported data: first in the copy's temporary server, and after the cutover in the cluster.
package imported
