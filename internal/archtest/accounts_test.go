// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"os"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"

	"github.com/keelson-dev/mysql-operator/internal/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// TestEveryInstanceHasAnAccount: an account that no server makes and locks would let its member in before it is admitted.
func TestEveryInstanceHasAnAccount(t *testing.T) {
	text, err := os.ReadFile("../../config/crd/bases/mysql.keelson.dev_mysqlclusters.yaml")
	if err != nil {
		t.Fatal(err)
	}
	crd := &apiextensionsv1.CustomResourceDefinition{}
	if err := yaml.Unmarshal(text, crd); err != nil {
		t.Fatal(err)
	}
	for _, version := range crd.Spec.Versions {
		most := version.Schema.OpenAPIV3Schema.Properties["spec"].Properties["replicas"].Maximum
		if most == nil {
			t.Errorf("%s sets no limit to replicas", version.Name)
		} else if int(*most) != naming.MaxInstances {
			t.Errorf("%s allows %.0f instances, and servers have accounts for %d", version.Name, *most, naming.MaxInstances)
		}
	}
}

// A manager that took more connections than are kept from applications left none for members, and writes hung.
func TestConnectionsAreLeftForMembers(t *testing.T) {
	if members := (naming.MaxInstances - 1) / 2; mycnf.ReservedConnections < mysql.Connections+members {
		t.Errorf("%d connections are kept, and the instance manager has %d", mycnf.ReservedConnections, mysql.Connections)
	}
}
