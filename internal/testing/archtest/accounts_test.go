// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"os"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// TestEveryInstanceHasAnAccount checks that servers create and lock a replication account for every ordinal that the
// CRD allows. Without one, a replica could log in as a member before it is admitted.
func TestEveryInstanceHasAnAccount(t *testing.T) {
	text, err := os.ReadFile("../../../config/crd/bases/mysql.keelson.dev_mysqlclusters.yaml")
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

// If the manager used all of the reserved connections, members could not log in and commits would hang.
func TestConnectionsAreLeftForMembers(t *testing.T) {
	if members := (naming.MaxInstances - 1) / 2; mycnf.ReservedConnections < mysql.Connections+members {
		t.Errorf("%d connections are reserved, and the instance manager has %d", mycnf.ReservedConnections, mysql.Connections)
	}
}
