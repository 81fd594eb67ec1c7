// SPDX-License-Identifier: Apache-2.0

package alerts

func verification() map[string][]scenario {
	const differing = "mysql_operator_replicas_differing{CLUSTER} "
	return map[string][]scenario{
		"MySQLReplicaDiffers": {
			{"all are equal", "5m", series(differing + "0x5"), nil},
			{"one differs", "5m", series(differing + "0 0 1x3"), &firing{}},
		},
	}
}
