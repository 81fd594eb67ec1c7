// SPDX-License-Identifier: Apache-2.0

package v1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// GroupVersion is the group and version of these types.
var GroupVersion = schema.GroupVersion{Group: "mysql.keelson.dev", Version: "v1"}

// SchemeBuilder registers these types with a scheme.
var SchemeBuilder = runtime.NewSchemeBuilder(func(s *runtime.Scheme) error {
	s.AddKnownTypes(GroupVersion, &MySQLCluster{}, &MySQLClusterList{}, &MySQLBackup{}, &MySQLBackupList{},
		&MySQLBackupSchedule{}, &MySQLBackupScheduleList{}, &MySQLRestore{}, &MySQLRestoreList{},
		&MySQLDatabase{}, &MySQLDatabaseList{}, &MySQLUser{}, &MySQLUserList{}, &MySQLTableRestore{}, &MySQLTableRestoreList{})
	metav1.AddToGroupVersion(s, GroupVersion)
	return nil
})

// AddToScheme adds these types to a scheme.
var AddToScheme = SchemeBuilder.AddToScheme

// SchemeGroupVersion is GroupVersion under the name that generated apply configurations use.
var SchemeGroupVersion = GroupVersion
