// SPDX-License-Identifier: Apache-2.0

package validation_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
)

func TestValidateDatabaseChecksCollationNamespaceAndName(t *testing.T) {
	for spec, want := range map[mysqlv1.MySQLDatabaseSpec]int{
		{CharacterSet: "utf8", Collation: "utf8mb3_bin"}:                              0,
		{CharacterSet: "binary", Collation: "binary"}:                                 0,
		{CharacterSet: "utf8", Collation: "utf8mb4_bin"}:                              1,
		{MySQLClusterRef: mysqlv1.ClusterReference{Namespace: "Other"}, Name: "shop"}: 1,
		{Name: "shop%"}:          1,
		{Name: "shop\U0001F600"}: 1,
	} {
		if errs := validation.ValidateDatabase(&mysqlv1.MySQLDatabase{Spec: spec}); len(errs) != want {
			t.Errorf("%+v: got %v, want %d errors", spec, errs, want)
		}
	}
}

func TestValidateUserNamesTheRemedy(t *testing.T) {
	const tenant = `mysqlClusterRef: {namespace: other}, `
	for spec, want := range map[string]string{
		`grants: [{privileges: [ALL PRIVILEGES, all privileges, aLL, "Create  View"], database: d}]`:      "",
		`grants: [{privileges: [SELECT, RELOAD, SHOW DATABASES, REPLICATION SLAVE, replication client]}]`: "",
		`grants: [{privileges: [SELECT], database: performance_schema}]`:                                  "",
		`grants: [{privileges: [ALL], databasePattern: 'tenant\_%'}]`:                                     "",
		`grants: [{}, {database: "%"}]`:                                            "spec.grants[1].database: Forbidden: database name \"%\" contains %; use databasePattern",
		`grants: [{privileges: [ALL]}]`:                                            "set database or databasePattern",
		`grants: [{privileges: [PROCESS], database: d}]`:                           "in a grant without database",
		`grants: [{privileges: [EVENT], database: d, table: t}]`:                   "in a grant without table",
		`grants: [{privileges: ["SELECT ON *.* TO x; --"], database: d}]`:          "not allowed here",
		`grants: [{privileges: [ALL], database: mysql}]`:                           "use SELECT",
		`grants: [{privileges: [SELECT], database: information_schema}]`:           "remove this grant",
		`grants: [{privileges: [ALL], databasePattern: "My%"}]`:                    "matches the system schema mysql",
		`grants: [{privileges: [ALL], databasePattern: "tenant_*"}]`:               "use % for any text",
		`grants: [{privileges: [ALL], databasePattern: "a%", database: d}]`:        "cannot be combined",
		`secretTemplate: {data: {"a b": c}}`:                                       "spec.secretTemplate.data",
		`secretTemplate: {labels: {mysql.keelson.dev/user: other}}`:                "spec.secretTemplate.labels",
		`secretTemplate: {annotations: {mysql.keelson.dev/password-changed: now}}`: "spec.secretTemplate.annotations",
		`expiryTime: "2027-03-01t18:00:00.5+01:00"`:                                "",
		`expiryTime: "2027-03-01T18:00:00"`:                                        "with its time zone",
		`expiryTime: "0001-01-01T00:00:00Z"`:                                       "remove the field for no expiry",
		tenant + `name: shop_api.v2`:                                               "",
		tenant + `name: "a@b"`:                                                     "can otherwise contain only",
		tenant + `name: "\u212Aey"`:                                                "ASCII letter",
		tenant + `name: m____`:                                                     "system schema mysql",
	} {
		user := &mysqlv1.MySQLUser{}
		if err := yaml.UnmarshalStrict([]byte(`{metadata: {name: u}, spec: {`+spec+`}}`), user); err != nil {
			t.Fatal(err)
		}
		if err := validation.ValidateUser(user, "").ToAggregate(); (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", spec, err, want)
		}
	}
}

func TestBinlogConsumerWithAHostCausesAWarning(t *testing.T) {
	for host, want := range map[string]int{"": 0, "%": 0, "10.1.%": 1} {
		user := &mysqlv1.MySQLUser{Spec: mysqlv1.MySQLUserSpec{Host: host, Grants: []mysqlv1.Grant{{Privileges: []mysqlv1.Privilege{"replication slave"}}}}}
		if got := validation.UserWarnings(user); len(got) != want {
			t.Errorf("host %q has the warnings %q", host, got)
		}
	}
}
