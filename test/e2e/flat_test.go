// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1alpha1 "github.com/keelson-dev/mysql-operator/api/v1alpha1"
)

// The v1alpha1 sample reaches Running, and an update through v1alpha1 does not change the state that failover depends
// on.
func TestCoreFlatManifest(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../config/samples/mysql_v1alpha1_mysqlcluster.yaml")
	must(t, err)
	flat := &mysqlv1alpha1.MySQLCluster{}
	must(t, yaml.UnmarshalStrict(text, flat))
	flat.Namespace, flat.Spec.Version = namespace(t), env.Version
	must(t, env.Create(t.Context(), flat))

	c := &mysqlv1.MySQLCluster{}
	c.Namespace, c.Name = flat.Namespace, flat.Name
	before := ready(t, c, 4*time.Minute)
	eventually(t, time.Minute, func() error {
		if err := env.Get(t.Context(), client.ObjectKeyFromObject(flat), flat); err != nil {
			return err
		}
		if s := flat.Status; s.Phase != mysqlv1alpha1.PhaseRunning || s.ReadyReplicas != 3 || s.MasterNode != before.Status.HA.Primary {
			return fmt.Errorf("phase %s, %d ready, master %s", s.Phase, s.ReadyReplicas, s.MasterNode)
		}
		flat.Labels = map[string]string{"written": "back"}
		return env.Update(t.Context(), flat)
	})
	after, err := env.Read(t.Context(), c)
	must(t, err)
	if after.Labels["written"] != "back" || after.Status.HA == nil || after.Status.HA.Epoch != before.Status.HA.Epoch {
		t.Errorf("after a write in v1alpha1 the labels are %v and status.ha is %+v, want the label and epoch %d", after.Labels, after.Status.HA, before.Status.HA.Epoch)
	}
}
