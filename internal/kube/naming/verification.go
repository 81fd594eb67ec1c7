// SPDX-License-Identifier: Apache-2.0

package naming

// OwnerVerification owns status.verification and the condition ReplicasVerified of a cluster.
const OwnerVerification = "mysql-operator/verification"

// StandbySite stands for the primary of the other site where replicas are listed. No instance has this name.
const StandbySite = "standby site"
