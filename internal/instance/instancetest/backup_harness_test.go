// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// backupCluster writes the Secret of backup pods and returns the cluster as a task describes it.
func (w *world) backupCluster() *task.Cluster {
	w.t.Helper()
	c := &task.Cluster{Namespace: namespace, Name: cluster, Database: database, Owner: owner, CredentialsDir: w.t.TempDir()}
	pair, err := w.ca.Issue(pki.ClientRequest(namespace, cluster, naming.IdentityBackup), time.Now())
	w.must(err)
	for key, value := range map[string][]byte{
		naming.KeyCACert: w.ca.CertPEM(), naming.KeyTLSCert: pair.CertPEM, naming.KeyTLSKey: pair.KeyPEM,
		naming.KeyBackupPassword:  []byte(naming.BackupPassword(w.secrets[naming.KeyClonePassword])),
		naming.KeyCatchupPassword: []byte(w.secrets[naming.KeyCatchupPassword]),
	} {
		w.must(os.WriteFile(filepath.Join(c.CredentialsDir, key), value, 0o600))
	}
	for _, name := range slices.Sorted(maps.Keys(w.instances)) {
		p := w.instances[name].setup.Ports
		c.Instances = append(c.Instances, task.Instance{Name: name, Host: "127.0.0.1", ManagerPort: p.Manager, MySQLPort: p.MySQL})
	}
	return c
}
