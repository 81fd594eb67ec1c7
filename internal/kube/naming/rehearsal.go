// SPDX-License-Identifier: Apache-2.0

package naming

// OwnerRehearsal writes status.rehearsal of a cluster.
const OwnerRehearsal = "mysql-operator/rehearsal"

// The init containers of a rehearsal, in their order. ContainerTask follows them.
const (
	ContainerPull     = "pull"
	ContainerRestore  = "restore"
	ContainerBaseline = "baseline"
)
