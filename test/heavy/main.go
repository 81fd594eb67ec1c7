// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"strings"
	"time"
)

// options are the command's flags.
type options struct {
	until, only, without string
	clients, warehouses  int
	updatedRows          int
	atMost, think        time.Duration
}

func main() {
	var how options
	hosts := flag.String("host", "", "HOST or HOST:PORT of each server that may accept writes, separated by commas")
	app := flag.String("app", "/app", "directory with the application's Secret")
	database := flag.String("database", "", "database to use instead of the one in the Secret")
	flag.StringVar(&how.until, "until", "/tmp/stop", "stop when this file exists")
	flag.StringVar(&how.only, "only", "", "prepare and run only this activity")
	flag.StringVar(&how.without, "without", "", "leave this activity out")
	flag.IntVar(&how.clients, "clients", 8, "number of sessions for TPC-C, or for the activity of -only")
	flag.IntVar(&how.warehouses, "warehouses", 1, "number of TPC-C warehouses, of about 90 MB each")
	flag.IntVar(&how.updatedRows, "updated-rows", scoreRows, "number of rows among which the activity update chooses")
	flag.DurationVar(&how.atMost, "at-most", 90*time.Minute, "stop after this time")
	flag.DurationVar(&how.think, "think", 0, "least pause of every client after each transaction")
	flag.Parse()
	where, err := readTarget(*app, strings.Split(*hosts, ","))
	if err == nil {
		where.config.DBName = cmp.Or(*database, where.config.DBName)
		err = execute(context.Background(), flag.Arg(0), where, how)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "heavy:", err)
		os.Exit(1)
	}
}

func execute(ctx context.Context, command string, where target, how options) error {
	all, err := selectActivities(how)
	if err != nil {
		return err
	}
	db := where.open(longTimeout)
	defer func() { _ = db.Close() }() // all statements have ended
	if err := awaitPrimary(ctx, db); err != nil {
		return err
	}
	switch command {
	case "prepare":
		return each(ctx, db, all, func(a activity) task { return a.prepare })
	case "check":
		return each(ctx, db, all, func(a activity) task { return a.check })
	case "run":
		return run(ctx, db, where, all, how)
	default:
		return fmt.Errorf("the command is %q; use prepare, run or check", command)
	}
}
