// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import "maps"

// uneditedSpec is the spec that each of fieldEdits changes.
const uneditedSpec = `
version: 9.7.4
replicas: 3
router: {maxReplicas: 4}
storage: {size: 10Gi}
resources: {limits: {memory: 1Gi}}
bootstrap: {initdb: {database: app, owner: app}}
backup: {storagePath: "s3://bucket/shop"}
services: {rw: {type: LoadBalancer}, ro: {type: LoadBalancer}}
updateStrategy: {window: {schedule: "0 2 * * *", duration: 1h}}
`

// fieldEdits has a case for every field of the spec.
func fieldEdits() map[string]fieldEdit {
	edits := map[string]fieldEdit{}
	for output, values := range changedOutputs() {
		for path, value := range values {
			edits[path] = fieldEdit{value: value, changes: output}
		}
	}
	const backups, clusters = "internal/controller/backup/cluster_test.go:", "internal/controller/mysqlcluster/"
	maps.Copy(edits, map[string]fieldEdit{
		"allowedNamespaces": {value: "[{selector: {}}]", test: "test/e2e/sharing_test.go:TestDeclaredBinlogConsumer", uses: "allowTenant"},
		"import":            {value: "{source: {host: a, secretRef: {name: a}}}", refused: true},
		"sites": {
			value: "{group: a, self: a, primary: {site: a, term: 1}, peers: [{name: b, stream: {host: b, secretRef: {name: b}}}]}",
			test:  "test/e2e/sites_test.go:TestSitesRefuseAWrongPeer", uses: "s.Sites",
		},
		"router.image": {value: "example.com/haproxy:3", test: "internal/admission/validation/router_test.go:TestRouterImageIsReportedAsIgnored", uses: "Image"},
		"initialSQL":   {value: "{configMapRef: {name: a}}", test: "test/e2e/initialsql_test.go:TestInitialSQLRunsBeforeReady", uses: "Spec.InitialSQL"},

		"secretTemplate.annotations": {value: "{a: b}", changes: "connection Secret"},
		"secretTemplate.data":        {value: "{a: b}", changes: "connection Secret"},
		"secretTemplate.labels":      {value: "{a: b}", changes: "connection Secret"},

		"bootstrap":               {value: "{initdb: {database: other, owner: app}}", refused: true},
		"router.resources.claims": {value: "[{name: device}]", refused: true},
		"backup.resources.claims": {value: "[{name: device}]", refused: true},

		"backup.schedule":                {value: "0 2 * * *", test: backups + "TestClusterScheduleMakesUpOneRunAfterAPause", uses: "Schedule"},
		"backup.timeZone":                {value: "Asia/Tokyo", test: backups + "TestClusterScheduleMakesUpOneRunAfterAPause", uses: "TimeZone"},
		"backup.verifySchedule":          {value: "0 3 * * 0", test: backups + "TestDrillsReportTheirResult", uses: "VerifySchedule"},
		"backup.volumeSnapshotClassName": {value: "fast", test: "internal/controller/backup/snapshot_test.go:lostSnapshotIsReplaced", uses: "VolumeSnapshotClassName"},
		"backup.method":                  {value: "Logical", test: backups + "TestEditedBackupSettingsApply", uses: "Method"},
		"backup.retentionDays":           {value: "3", test: backups + "TestEditedBackupSettingsApply", uses: "RetentionDays"},
		"backup.binlogArchive":           {value: "Disabled", test: backups + "TestEditedBackupSettingsApply", uses: "BinlogArchive"},
		"replication.verifyInterval": {
			value: "1h", test: "internal/controller/verification/controller_test.go:TestOrderFollowsTheSpecAndTheRequest", uses: "verifyInterval",
		},
		"readReplicas": {
			value: "1", test: "test/e2e/readreplicas_test.go:TestCoreReadReplica", uses: "ReadReplicas",
		},
		"tls.secretRef.name": {
			value: "db-server", test: "test/e2e/servercert_test.go:TestServerCertificateFromSecret", uses: "SecretRef",
		},
		"deletionPolicy": {
			value: "Delete", test: clusters + "final_backup_test.go:TestBackupThenDeleteRetainsWritesAfterTheBackup", uses: "DeletionPolicy",
		},
		"deletionProtection": {
			value: "true", test: clusters + "scaling_test.go:TestDeletionProtectionHoldsClusterAndPVCsWithoutWebhook", uses: "DeletionProtection",
		},
	})
	const autopilot = "internal/controller/autopilot/controller_test.go:"
	maps.Copy(edits, map[string]fieldEdit{
		"autopilot.mode":      {value: `"Off"`, test: autopilot + "TestMemoryGrowsInPlaceAndReturnsInTheSafeOrder", uses: `"mode"`},
		"autopilot.window":    {value: "1m", test: autopilot + "TestWindowDeterminesTheVerificationPeriod", uses: `"window"`},
		"autopilot.reads":     {value: "{maxReplicas: 2}", test: autopilot + "TestReadReplicaIsWantedUntilItsPodCannotBeCreated", uses: "maxReplicas"},
		"autopilot.resources": {value: "{max: {memory: 2Gi}}", test: autopilot + "TestMemoryGrowsInPlaceAndReturnsInTheSafeOrder", uses: `"resources"`},
		"autopilot.tuning":    {value: "{}", test: autopilot + "TestRedoLogIsSentWithTheUsersSettings", uses: `"tuning"`},
		"autopilot.placement": {value: "{}", test: autopilot + "TestSwitchoverIsRequestedOnce", uses: `"placement"`},
		"autopilot.indexes":   {value: "{databases: [app]}", test: "test/e2e/autopilot_indexes_test.go:TestAutopilotIndexes", uses: `"indexes"`},
		"autopilot.guard":     {value: "{users: [app], maxQueryTime: 5s}", test: autopilot + "TestKillIsRecordedOnce", uses: `"guard"`},
	})
	return edits
}

// changedOutputs lists, for each output of outputsOf, the fields that change it and a value for each.
func changedOutputs() map[string]map[string]string {
	return map[string]map[string]string{
		"revision": {
			"version": "9.7.5", "image": "example.com/mysql:9.7.4", "imagePullSecrets": "[{name: pull}]",
			"resources.limits": "{memory: 2Gi}", "resources.requests": "{cpu: 2}", "resources.claims": "[{name: device}]",
			"mysql.config": `{back_log: "77"}`, "mysql.myCnf": `"[mysqld]\nback_log=77"`,
			"mysql.components": "[component_classic_hashing]", "monitoring.topQueries": "5", "monitoring.slowQueryTime": "500ms",
			"podTemplate.labels": "{team: shop}", "podTemplate.annotations": "{team: shop}", "podTemplate.spec": "{priorityClassName: high}",
			"placement.nodeSelector": "{disk: ssd}", "placement.requireSeparateNodes": "true",
			"placement.tolerations":    "[{key: database, operator: Exists}]",
			"placement.topologySpread": "[{maxSkew: 1, topologyKey: rack, whenUnsatisfiable: DoNotSchedule}]",
			"placement.affinity": `{nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution:
                {nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: Exists}]}]}}}`,
		},
		"Services": {
			"services.rw.type": "NodePort", "services.rw.nodePort": "30001", "services.rw.annotations": "{team: shop}",
			"services.ro.type": "NodePort", "services.ro.nodePort": "30002", "services.ro.annotations": "{team: shop}",
			"services.rw.loadBalancerSourceRanges": "[192.0.2.0/24]", "services.ro.loadBalancerSourceRanges": "[192.0.2.0/24]",
			"inheritedMetadata.labels": "{team: shop}", "inheritedMetadata.annotations": "{team: shop}",
		},
		"router": {
			"router.replicas": "3", "router.maxReplicas": "5", "router.targetCPU": "50",
			"router.resources.limits": "{memory: 1Gi}", "router.resources.requests": "{cpu: 1}",
		},
		"NetworkPolicy": {
			"networkPolicy.enabled": "false",
			"networkPolicy.clients": "[{podSelector: {matchLabels: {app: shop}}}]",
			"networkPolicy.metrics": "[{podSelector: {matchLabels: {app: prometheus}}}]",
		},
		"connection Secret": {"tls.required": "false"},
		"certificate":       {"tls.extraDNSNames": "[db.example.com]"},
		"planner input": {
			"replicas": "5", "failover.delay": "7s", "switchover.timeout": "7s", "replication.minInSync": "3",
			"replication.dataDurability": "Preferred", "replication.errantPolicy": "Manual", "replication.maxAckDelay": "7s",
			"failover.maxCatchUpTime": "7s",
		},
		"PrometheusRule": {
			"monitoring.labels": "{release: prometheus}", "monitoring.disabledAlerts": "[MySQLDiskIsSlow]",
		},
		"scaling input": {"hibernate": "true", "storage.size": "5Gi", "storage.storageClassName": "fast"},
		"update strategy": {
			"updateStrategy.mode": "Manual", "updateStrategy.primary": "Supervised", "updateStrategy.soak": "7s", "updateStrategy.timeout": "7m",
			"updateStrategy.operatorUpgrade": "Automatic", "updateStrategy.wayBack": "7h",
			"updateStrategy.window.schedule": "0 9 * * *", "updateStrategy.window.duration": "4h", "updateStrategy.window.timeZone": "Asia/Tokyo",
		},
		"lag limit":   {"replication.maxLag": "7s"},
		"volume size": {"storage.maxSize": "20Gi"},
		"archiver": {
			"backup.storagePath": "s3://other/shop", "backup.s3SecretRef.name": "other", "backup.encryptionSecretRef.name": "key",
			"backup.serviceAccountName": "backups", "backup.resources.limits": "{memory: 1Gi}", "backup.archiveInterval": "10s",
			"backup.pods.env": "[{name: A, value: b}]", "backup.pods.labels": "{a: b}", "backup.pods.annotations": "{a: b}",
		},
		"backup Job": {"backup.resources.requests": "{memory: 1Gi}"},
		"backup PVC": {"backup.volumeSize": "50Gi"},
	}
}
