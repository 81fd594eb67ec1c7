// SPDX-License-Identifier: Apache-2.0

package sites

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

func expectRefusal(t *testing.T, err error, refusal string) {
	t.Helper()
	if (err == nil) != (refusal == "") || err != nil && !strings.Contains(err.Error(), refusal) {
		t.Errorf("got %v, want the refusal %q", err, refusal)
	}
}

func TestBadSitesAreRefused(t *testing.T) {
	api, c := server.Client(t), &mysqlv1.MySQLCluster{}
	c.Namespace, c.Name, c.Spec.Version, c.Spec.Storage.Size = server.Namespace(t), "db", "9.7.4", resource.MustParse("1Gi")
	existing := c.DeepCopy()
	c.Spec.Sites = &mysqlv1.SitesSpec{
		Group: "orders", Self: "west", Primary: mysqlv1.SiteTerm{Site: "east", Term: 2},
		Peers: []mysqlv1.SitePeer{{Name: "east", Stream: &mysqlv1.SiteStream{Host: "fd00::1", SecretRef: mysqlv1.ObjectReference{Name: "link"}}}},
	}
	existing.Name = "existing"
	expectRefusal(t, api.Create(t.Context(), existing), "")
	existing.Spec.Sites = c.Spec.Sites
	expectRefusal(t, api.Update(t.Context(), existing), "must be a new cluster")
	expectRefusal(t, api.Create(t.Context(), c.DeepCopy()), "standby: true")
	c.Spec.Bootstrap = &mysqlv1.BootstrapSpec{Recovery: &mysqlv1.RecoverySpec{Standby: true}}
	c.Spec.Backup = &mysqlv1.BackupSpec{StoragePath: "s3://bucket/west"}
	expectRefusal(t, api.Create(t.Context(), c), "")
	c.Status.Sites = &mysqlv1.SitesStatus{Role: mysqlv1.SiteStandby}
	expectRefusal(t, api.Status().Update(t.Context(), c), "")
	archive := func(name, path string) string {
		return fmt.Sprintf(`{"peers":[{"name":%q,"archive":{"storagePath":%q,"sourceCluster":"%s/db"}}]}`, name, path, c.Namespace)
	}
	for value, refusal := range map[string]string{
		`{"primary":{"site":"west","term":3},"force":{"term":3}}`: "",

		`{"primary":{"term":1}}`:                "cannot be lowered",
		`{"primary":{"site":"west"}}`:           "needs a higher term",
		`{"primary":{"site":"north","term":3}}`: "self or the name of the peer",
		`{"force":{"term":1}}`:                  "force.term must equal",
		`{"rebuild":{"term":1}}`:                "rebuild.term must equal",
		`{"group":"other"}`:                     "cannot be changed",
		`{"delay":"1h"}`:                        "needs the peer's archive",
		`{"peers":[{"name":"east"}]}`:           "stream, archive or both",
		`null`:                                  "only from the primary site",
		archive("east", "s3://bucket/east"):     "",
		archive("west", "s3://bucket/east"):     "cannot have one name",
		archive("east", "s3://bucket/west"):     "own backup directory",
		archive("east", "local://backups"):      "PVC of the other site",
	} {
		changed := c.DeepCopy()
		err := api.Patch(t.Context(), changed, client.RawPatch(client.Merge.Type(), []byte(`{"spec":{"sites":`+value+`}}`)), client.DryRunAll)
		expectRefusal(t, errors.Join(err, validation.Validate(changed).ToAggregate()), refusal)
	}
}
