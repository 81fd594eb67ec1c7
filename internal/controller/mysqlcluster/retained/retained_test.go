// SPDX-License-Identifier: Apache-2.0

package retained

import (
	"slices"
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// A changed text would make the next release refuse the PVCs of this one.
func TestRecordIsStable(t *testing.T) {
	var got []string
	for _, from := range []*mysqlv1.RecoverySpec{
		nil,
		{Import: true},
		{Standby: true},
		{BackupRef: &mysqlv1.ObjectReference{Name: "b"}, Target: &mysqlv1.RecoveryTarget{BeforeGTID: "u:1"}},
		{
			StoragePath: "s3://b/p=", SourceCluster: "n/c", Timeline: "t", SnapshotID: "s", Target: &mysqlv1.RecoveryTarget{GTID: "u:2"},
			EncryptionSecretRef: &mysqlv1.ObjectReference{Name: "key"},
		},
	} {
		got = append(got, Record(&mysqlv1.MySQLCluster{Spec: mysqlv1.MySQLClusterSpec{Bootstrap: &mysqlv1.BootstrapSpec{Recovery: from}}}))
	}
	want := []string{
		"none", "import", "standby", "backupRef=b beforeGTID=u:1",
		"storagePath=s3://b/p= sourceCluster=n/c timeline=t snapshotID=s gtid=u:2",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the records are %q, want %q", got, want)
	}
}
