// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"fmt"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// This file is the only check of the instance managers' release. An unsupported one may ignore parts of a request,
// such as the namespace of a tenant, so its cluster only fails over and restarts (ADR 0099).

func oldManager(c *mysqlv1.MySQLCluster) Running {
	for _, i := range c.Status.Instances {
		if !version.SupportsManager(i.ManagerVersion) {
			return Running{
				Kind:   OldManager,
				Fact:   fmt.Sprintf("%s runs the instance manager of the unsupported release %s", i.Name, i.ManagerVersion),
				Remedy: fmt.Sprintf("run kubectl mysql restart -n %s %s", c.Namespace, c.Name),
			}
		}
	}
	return Running{}
}

// RestartRequired returns why a cluster only fails over and restarts, or "".
func RestartRequired(c *mysqlv1.MySQLCluster) string {
	old := oldManager(c)
	if old.Kind == "" {
		return ""
	}
	return old.Fact + ", so the cluster only fails over and restarts; " + old.Remedy
}
