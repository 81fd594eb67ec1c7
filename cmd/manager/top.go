// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"flag"
	"os"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/top"
	"github.com/keelson-dev/mysql-operator/internal/mysql/activity"
)

// runTop prints an activity.Report of the pod's mysqld, or what a flag selects instead.
func runTop(args []string) error {
	flags := flag.NewFlagSet("top", flag.ContinueOnError)
	interval := flags.Duration("interval", activity.MinInterval, "how long to observe")
	sessions := flags.Bool("sessions", false, "print the current sessions")
	kill := flags.Uint64("kill", 0, "close the client session with this ID")
	from := flags.Int64("from", 0, "the start of the period for --to, in Unix time")
	to := flags.Int64("to", 0, "print the stored load up to this Unix time")
	if err := flags.Parse(args); err != nil {
		return err
	}
	var (
		report any
		err    error
	)
	switch ctx, paths := context.Background(), layout.Pod(); {
	case *sessions:
		report, err = top.Sessions(ctx, paths)
	case *kill != 0:
		report, err = top.Kill(ctx, paths, *kill)
	case *to != 0:
		report, err = top.History(paths, time.Unix(*from, 0), time.Unix(*to, 0))
	default:
		report, err = top.Observe(ctx, paths, *interval)
	}
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(report)
}
