// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"database/sql"
	"fmt"
	"time"
)

// The table documents consists of batches of 16 MiB. Four rows fill a page. Such rows load many times faster than
// further warehouses.
const (
	batchRows  = 4096
	batchBytes = 16 << 20
	// chooseBatch sets @batch to a random batch.
	chooseBatch = "SELECT MAX(batch) INTO @last FROM documents; SET @batch = CAST(FLOOR(RAND() * (@last + 1)) AS SIGNED); "
)

// prepareDocuments adds batches until the database is a quarter larger than the buffer pool.
func prepareDocuments(ctx context.Context, db *sql.DB) error {
	if _, err := db.ExecContext(ctx, `CREATE TABLE IF NOT EXISTS documents
		(batch INT, n INT, revision INT NOT NULL, body VARBINARY(3700), PRIMARY KEY (batch, n))`); err != nil {
		return err
	}
	var pool, others, batches int64
	if err := db.QueryRowContext(ctx, `SELECT @@innodb_buffer_pool_size, COALESCE(SUM(data_length + index_length), 0),
		(SELECT COALESCE(MAX(batch) + 1, 0) FROM documents)
		FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name <> 'documents'`).Scan(&pool, &others, &batches); err != nil {
		return err
	}
	for ; batches == 0 || others+batches*batchBytes < pool+pool/4; batches++ {
		rows := selectSeries(batchRows, "?, n, 0, REPEAT(RANDOM_BYTES(370), 10)")
		if _, err := db.ExecContext(ctx, "INSERT INTO documents "+rows, batches); err != nil {
			return err
		}
	}
	fmt.Printf("%d MiB of data for a buffer pool of %d MiB\n", (others+batches*batchBytes)>>20, pool>>20)
	return nil
}

// scans reads random ranges, so that the buffer pool keeps evicting pages.
func scans() activity {
	return activity{name: "scan", clients: 1, pause: 100 * time.Millisecond, prepare: prepareDocuments, connect: repeating(func() string {
		return chooseBatch + fmt.Sprintf(`SET @first = CAST(RAND() * %d AS SIGNED);
			SELECT SUM(LENGTH(body)) FROM documents WHERE batch = @batch AND n BETWEEN @first AND @first + 255`, batchRows)
	})}
}

// largeTransactions updates a whole batch, which writes 30 MB to the binlog.
func largeTransactions() activity {
	return activity{
		name: "large-transaction", clients: 1, pause: periodicPause, long: true, prepare: prepareDocuments,
		connect: repeating(func() string {
			return chooseBatch + "UPDATE documents SET revision = revision + 1 WHERE batch = @batch"
		}),
		check: expectingNone("partly updated batches",
			fmt.Sprint("SELECT batch FROM documents GROUP BY batch HAVING MIN(revision) <> MAX(revision) OR COUNT(*) <> ", batchRows)),
	}
}
