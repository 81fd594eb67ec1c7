// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"math/rand/v2"
	"time"
)

const (
	scoreRows  = 10000
	sortedRows = 4000
)

// prepareScores creates a table of the shape and default size of sysbench's, unless another activity has done so.
func prepareScores() task {
	return executing(`CREATE TABLE IF NOT EXISTS scores (id INT PRIMARY KEY, k INT NOT NULL, c CHAR(120), pad CHAR(60), INDEX k (k));
		INSERT IGNORE INTO scores ` + selectSeries(scoreRows, "n AS id, n AS k, HEX(RANDOM_BYTES(60)), HEX(RANDOM_BYTES(30))"))
}

// indexUpdates runs the statement of sysbench's oltp_update_index on the first rows of the table.
func indexUpdates(rows int) activity {
	return activity{name: "update", clients: 1, pause: 50 * time.Millisecond, prepare: prepareScores(), connect: repeating(func() string {
		return fmt.Sprint("UPDATE scores SET k = k + 1 WHERE id = ", rand.IntN(rows))
	})}
}

// sorts returns only the last row of each sort, so that the server and not the client is busy.
func sorts() activity {
	return activity{name: "sort", clients: 1, pause: time.Second, long: true, prepare: prepareScores(), connect: repeating(func() string {
		first := rand.IntN(scoreRows - sortedRows)
		return fmt.Sprintf("SELECT c FROM scores WHERE id >= %d AND id < %d ORDER BY c LIMIT %d, 1", first, first+sortedRows, sortedRows-1)
	})}
}

// schemaChanges rebuilds a table that is being written, online and by copying it.
func schemaChanges() activity {
	return activity{name: "ddl", clients: 1, pause: periodicPause, long: true, prepare: prepareScores(), connect: repeating(func() string {
		return "ALTER TABLE scores DROP INDEX k, ADD INDEX k (k, pad), FORCE, LOCK = NONE; ALTER TABLE scores DROP INDEX k, ADD INDEX k (k), ALGORITHM = COPY"
	})}
}
