// SPDX-License-Identifier: Apache-2.0

package main

import (
	"flag"
	"os"

	"github.com/keelson-dev/mysql-operator/internal/instance/install"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// runInstall is the init container of an instance pod. It copies this binary and the current settings to the volumes
// of the MySQL container.
func runInstall(args []string) error {
	flags := flag.NewFlagSet("install", flag.ContinueOnError)
	into := flags.String("into", naming.PathBin, "directory to copy this binary to")
	if err := flags.Parse(args); err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	return install.Run(self, *into, layout.Pod())
}
