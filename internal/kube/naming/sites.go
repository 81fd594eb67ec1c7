// SPDX-License-Identifier: Apache-2.0

package naming

const (
	// OwnerSites is the field owner of status.sites and of the objects that a site needs.
	OwnerSites = "mysql-operator/sites"
	// PortLink is where a site's agent accepts the other site.
	PortLink = 7306
	// KeyLink is the key of the link Secret.
	KeyLink = "key"
	// RestoreRebuild is status.restore.name during the rebuild of a standby. No MySQLRestore can have that name.
	RestoreRebuild = "sites/rebuild"
)

// SiteAgent returns the name of the agent's Deployment, and of the Service that a standby's primary replicates from.
func SiteAgent(cluster string) string { return cluster + "-site" }

// ServiceSource returns the name of the Service that the other site connects to.
func ServiceSource(cluster string) string { return cluster + "-source" }
