// SPDX-License-Identifier: Apache-2.0

package alerts

import "testing"

func importState(step, reason, values string) string {
	return `mysql_operator_import_state{CLUSTER,step="` + step + `",reason="` + reason + `"} ` + values
}

func imports() map[string][]scenario {
	const lag, differ = "mysql_operator_import_lag_seconds{CLUSTER} ", "mysql_operator_import_mismatched_tables{CLUSTER} "
	copying := importState("Copying", "CopyingSource", "1x90")
	return map[string][]scenario{
		"MySQLImportFailing": {
			{"one copy failed", "65m", series(copying, importState("Copying", "CopyFailed", "1 stale")), nil},
			{"every copy fails", "65m", series(copying, importState("Copying", "CopyFailed", "1 stale _x30 1 stale")), &firing{}},
			{"a blocker remains", "65m", series(importState("Checking", "SourceRefused", "1x90")), &firing{}},
			{"the blocker was fixed", "65m", series(importState("Checking", "SourceRefused", "1x50 stale")), nil},
		},
		"MySQLImportStalled": {
			{"the source restarted", "20m", series(importState("Following", "ImportStalled", "1x5 stale")), nil},
			{"the applier has stopped", "20m", series(importState("Following", "ImportStalled", "1x20")), &firing{}},
		},
		"MySQLImportTablesDiffer": {
			{"a second comparison passed", "40m", series(differ + "1x10 0x30"), nil},
			{"tables keep differing", "40m", series(differ + "2x40"), &firing{value: "2"}},
		},
		"MySQLImportLagging": {
			{"it has caught up", "65m", series(lag + "900-10x65"), nil},
			{"it stays behind", "65m", series(lag + "600x65"), &firing{value: "10m 0s"}},
		},
		"MySQLImportCutoverStuck": {
			{"it waits for the user", "5m", series(importState("Following", "CutoverWaiting", "1x5")), nil},
			{"the abort hangs", "2m", series(importState("Fencing", "CuttingOver", "1 stale"), importState("Aborting", "CuttingOver", "_ 1x5")), &firing{}},
			{"the cluster does not open", "5m", series(importState("Opening", "CuttingOver", "1x5")), &firing{}},
		},
		"MySQLImportSourceWritten": {
			{"all clients have moved", "5m", series(importState("Done", "ImportCompleted", "1x5")), nil},
			{"a client has not moved", "5m", series(importState("Done", "SourceWritten", "1x5")), &firing{}},
		},
	}
}

func TestNoAlertIsPendingDuringAHealthyImport(t *testing.T) {
	const (
		noBackup  = `mysql_operator_backup_condition{CLUSTER,condition="BackedUp",status="False",reason="NoBackupYet"} 1x400`
		noArchive = `mysql_operator_backup_condition{CLUSTER,condition="BinlogsArchived",status="Unknown",reason="ArchiverUnavailable"} 1x400`
	)
	for name, lines := range map[string][]string{
		"checked": {importState("Checked", "SourceChecked", "1x400"), noBackup, noArchive},
		"copying while the operator restarts": {
			importState("Copying", "CopyingSource", "1x100 stale _x2 1x300"), noBackup, noArchive, "mysql_instance_ready{POD0} 0x400",
		},
		"following before the first backup": {
			importState("Copying", "CopyingSource", "1x350 stale"), importState("Following", "ReadyForCutover", "_x350 1x50"), noBackup,
			"mysql_instance_open{POD0} 0x400", "mysql_instance_following{POD0} 0x350 1x50",
			"mysql_instance_ready{POD0} 1x400", "mysql_instance_ready{POD1} 1x400", "mysql_instance_ready{POD2} 1x400",
		},
	} {
		group := testGroup(name, lines)
		group["promql_expr_test"] = []object{{"expr": "count_over_time(ALERTS[7h])", "eval_time": "400m", "exp_samples": []object{}}}
		promtool(t, rules(t), group)
	}
}
