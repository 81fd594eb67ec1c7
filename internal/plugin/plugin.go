// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"github.com/spf13/cobra"

	"github.com/keelson-dev/mysql-operator/internal/plugin/backup"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
	"github.com/keelson-dev/mysql-operator/internal/plugin/history"
	"github.com/keelson-dev/mysql-operator/internal/plugin/instances"
	"github.com/keelson-dev/mysql-operator/internal/plugin/liveimport"
	"github.com/keelson-dev/mysql-operator/internal/plugin/logs"
	"github.com/keelson-dev/mysql-operator/internal/plugin/shell"
	"github.com/keelson-dev/mysql-operator/internal/plugin/sites"
	"github.com/keelson-dev/mysql-operator/internal/plugin/status"
	"github.com/keelson-dev/mysql-operator/internal/plugin/top"
	"github.com/keelson-dev/mysql-operator/internal/plugin/upgrade"
	"github.com/keelson-dev/mysql-operator/internal/plugin/verify"
)

// Command returns the root command of `kubectl mysql` with all subcommands.
func Command(tool cli.Tool) *cobra.Command {
	return tool.Command(
		status.Command, status.WhyCommand, status.ReportCommand, status.AdviseCommand,
		instances.PromoteCommand, instances.RestartCommand, instances.FenceCommand, instances.UnfenceCommand, upgrade.Command,
		backup.Command, backup.ListCommand, backup.RestoreCommand, backup.DrillCommand, history.Command, verify.Command,
		liveimport.Command, liveimport.CutoverCommand, sites.Command,
		top.Command, top.SessionsCommand, top.KillCommand, shell.Command, logs.Command,
	)
}
