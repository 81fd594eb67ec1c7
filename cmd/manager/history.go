// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"

	"github.com/keelson-dev/mysql-operator/internal/backup/engine"
	"github.com/keelson-dev/mysql-operator/internal/backup/history/listing"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// runHistory answers a listing.Query in the archiver's container, which has the store, the keys and the task.
func runHistory(args []string) error {
	if err := flag.NewFlagSet(listing.Command, flag.ContinueOnError).Parse(args); err != nil {
		return err
	}
	t, err := task.Decode(os.Getenv(task.Env))
	if err != nil {
		return err
	}
	var query listing.Query
	if err := json.NewDecoder(os.Stdin).Decode(&query); err != nil {
		return fmt.Errorf("read the query: %w", err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		// The process gets no signal when its user interrupts kubectl, and would go on reading the whole period.
		_, _ = io.Copy(io.Discard, os.Stdin)
		cancel()
	}()
	result, err := engine.Runner{Task: t}.ListChanges(ctx, query)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(result)
}
