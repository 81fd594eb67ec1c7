// SPDX-License-Identifier: Apache-2.0

package indexadvisor

import (
	"testing"

	"github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

func TestStoppedBuildLastsUntilItsPodIsGone(t *testing.T) {
	g, s := gomega.NewWithT(t), measured(t, example())
	expectNext(t, s, "Creating")
	s.cluster.Spec.Autopilot.Indexes.MaxBuildTime = nil
	pod := &corev1.Pod{Name: "build", Labels: backuppod.OwnerSelector(s.cluster, task.KindIndexCreate)}
	api := fake.NewClientBuilder().WithObjects(pod).Build()
	r := &Reconciler{Tasks: taskpod.Runner{Client: kube.NewClient(api, api), Uncached: api}}

	g.Expect(r.observe(t.Context(), s)).To(gomega.Succeed())
	g.Expect(s.Creating).NotTo(gomega.BeEmpty())
	g.Expect(api.Delete(t.Context(), pod)).To(gomega.Succeed())
	g.Expect(r.hasStopped(t.Context(), s, "")).To(gomega.BeTrue())
}
