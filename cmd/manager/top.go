// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"flag"
	"os"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/top"
	"github.com/keelson-dev/mysql-operator/internal/mysql/activity"
)

// runTop prints an activity.Report of the pod's mysqld.
func runTop(args []string) error {
	flags := flag.NewFlagSet("top", flag.ContinueOnError)
	interval := flags.Duration("interval", activity.MinInterval, "how long to observe")
	if err := flags.Parse(args); err != nil {
		return err
	}
	report, err := top.Observe(context.Background(), layout.Pod(), *interval)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(report)
}
