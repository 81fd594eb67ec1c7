// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"math/rand/v2"
)

// largeRows inserts or overwrites one of two rows of 8 MB.
func largeRows() activity {
	const body = "REPEAT(seed, 8000)"
	return activity{
		name: "large-row", clients: 1, pause: periodicPause, long: true,
		prepare: executing("CREATE TABLE attachments (id INT PRIMARY KEY, seed VARBINARY(1000), body LONGBLOB NOT NULL)"),
		connect: repeating(func() string {
			return fmt.Sprintf("REPLACE INTO attachments (id, seed, body) VALUES (%d, RANDOM_BYTES(1000), %s)", rand.IntN(2), body)
		}),
		check: expectingNone("damaged rows", "SELECT id FROM attachments WHERE body <> "+body),
	}
}
