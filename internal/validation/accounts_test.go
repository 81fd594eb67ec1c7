// SPDX-License-Identifier: Apache-2.0

package validation_test

import (
	"encoding/json"
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/validation"
)

func TestValidateDatabaseChecksCollationNamespaceAndName(t *testing.T) {
	for spec, want := range map[mysqlv1.MySQLDatabaseSpec]int{
		{CharacterSet: "utf8", Collation: "utf8mb3_bin"}:                0,
		{CharacterSet: "binary", Collation: "binary"}:                   0,
		{CharacterSet: "utf8", Collation: "utf8mb4_bin"}:                1,
		{MySQLClusterRef: mysqlv1.ClusterReference{Namespace: "other"}}: 1,
		{Name: "shop%"}:          1,
		{Name: "shop\U0001F600"}: 1,
	} {
		if errs := validation.ValidateDatabase(&mysqlv1.MySQLDatabase{Spec: spec}); len(errs) != want {
			t.Errorf("%+v: got %v, want %d errors", spec, errs, want)
		}
	}
}

func TestValidateUserRefusesPercentInDatabaseNames(t *testing.T) {
	user := &mysqlv1.MySQLUser{}
	if err := json.Unmarshal([]byte(`{"spec": {"name": "u", "grants": [{}, {"database": "%"}]}}`), user); err != nil {
		t.Fatal(err)
	}
	if errs := validation.ValidateUser(user, ""); len(errs) != 1 || errs[0].Field != "spec.grants[1].database" {
		t.Errorf("got %v, want an error for the second grant", errs)
	}
}
