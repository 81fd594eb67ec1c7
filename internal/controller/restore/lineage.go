// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"slices"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// maxEarlier is the API's limit for status.origin.earlierClusterUIDs.
const maxEarlier = 16

// replacedClusterUIDs returns the data that the in-place restores up to origin have replaced, oldest first.
func replacedClusterUIDs(origin *mysqlv1.OriginStatus) []string {
	if origin == nil || origin.ReplacedClusterUID == "" {
		return nil
	}
	all := append(slices.Clone(origin.EarlierClusterUIDs), origin.ReplacedClusterUID)
	return all[max(0, len(all)-maxEarlier):]
}
