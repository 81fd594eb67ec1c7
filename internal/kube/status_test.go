// SPDX-License-Identifier: Apache-2.0

package kube_test

import (
	"os"
	"testing"
	"time"

	"github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

// createSample creates the sample manifest of a kind.
func createSample(t *testing.T, kind string, into client.Object) {
	t.Helper()
	g := gomega.NewWithT(t)
	text, err := os.ReadFile("../../config/samples/mysql_v1_" + kind + ".yaml")
	g.Expect(err).NotTo(gomega.HaveOccurred())
	g.Expect(yaml.Unmarshal(text, into)).To(gomega.Succeed())
	into.SetNamespace(server.Namespace(t))
	g.Expect(server.Client(t).Create(t.Context(), into)).To(gomega.Succeed())
}

func TestStoreStatusOfAnOutdatedObject(t *testing.T) {
	conflict := gomega.MatchError(apierrors.IsConflict, "a conflict")
	for kind, test := range map[string]struct {
		read client.Object
		want gomega.OmegaMatcher
	}{
		"mysqlcluster": {&mysqlv1.MySQLCluster{}, conflict},
		"mysqlbackup":  {&mysqlv1.MySQLBackup{}, conflict},
		"mysqluser":    {&mysqlv1.MySQLUser{}, gomega.Succeed()},
	} {
		t.Run(kind, func(t *testing.T) {
			g, c := gomega.NewWithT(t), server.Client(t)
			createSample(t, kind, test.read)
			store := func(change string) (client.Object, error) {
				updated, _ := test.read.DeepCopyObject().(client.Object)
				g.Expect(yaml.Unmarshal([]byte(change), updated)).To(gomega.Succeed())
				return updated, kube.StoreStatus(t.Context(), c, "owner", test.read, updated)
			}
			stored, err := store("status: {observedGeneration: 1}")
			g.Expect(err).NotTo(gomega.HaveOccurred())
			g.Expect(stored.GetManagedFields()).To(gomega.ContainElement(gomega.HaveField("Manager", "owner")))
			_, err = store("status: {observedGeneration: 2}")
			g.Expect(err).To(test.want)
			_, err = store("{}")
			g.Expect(err).NotTo(gomega.HaveOccurred(), "an unchanged status must not be sent")
		})
	}
}

func TestWriteConditionChangesOnlyThatOfItsOwner(t *testing.T) {
	g, c, cluster := gomega.NewWithT(t), server.Client(t), &mysqlv1.MySQLCluster{}
	createSample(t, "mysqlcluster", cluster)
	condition := func(name string) *metav1.Condition {
		return &metav1.Condition{Type: name, Status: metav1.ConditionTrue, Reason: "Test", LastTransitionTime: metav1.NewTime(time.Unix(1, 0))}
	}
	g.Expect(kube.StatusReport{Client: c, Owner: "a"}.WriteCondition(t.Context(), cluster, nil, condition("A"))).To(gomega.Succeed())
	g.Expect(kube.StatusReport{Client: c, Owner: "b"}.WriteCondition(t.Context(), cluster, nil, condition("B"))).To(gomega.Succeed())
	g.Expect(kube.StatusReport{Client: c, Owner: "a"}.WriteCondition(t.Context(), cluster, condition("A"), nil)).To(gomega.Succeed())
	g.Expect(c.Get(t.Context(), client.ObjectKeyFromObject(cluster), cluster)).To(gomega.Succeed())
	g.Expect(cluster.Status.Conditions).To(gomega.ConsistOf(gomega.HaveField("Type", "B")))
}
