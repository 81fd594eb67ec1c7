// SPDX-License-Identifier: Apache-2.0

//go:build bench

package fleet

import (
	"bytes"
	"encoding/json"
	"net/url"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/keelson-dev/mysql-operator/internal/testing/checkout"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

const auditPolicy = `{"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "omitStages": ["ResponseStarted", "ResponseComplete"],
	"rules": [{"level": "Metadata", "users": ["operator"]}]}`

// fleet is an API server and the simulated instances of its clusters.
type fleet struct {
	t   *testing.T
	api client.Client
	// directory holds the operator's kubeconfig, and the API server's audit log.
	directory string
	etcdURL   *url.URL
	clusters  []*cluster
	// failed holds the namespaces of the clusters whose primary was killed.
	failed map[string]bool
	// crashed is true once an operator has exited with an error.
	crashed atomic.Bool
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newFleet returns size Ready clusters without a running operator.
func newFleet(t *testing.T, size int) *fleet {
	f := &fleet{t: t, directory: t.TempDir(), failed: map[string]bool{}}
	root, err := checkout.Root()
	must(t, err)
	must(t, os.WriteFile(f.path("policy.json"), []byte(auditPolicy), 0o600))
	env := &envtest.Environment{
		CRDDirectoryPaths: []string{filepath.Join(root, "config", "crd", "bases")}, UseExistingCluster: new(false),
		ControlPlaneStartTimeout: 2 * time.Minute, ControlPlaneStopTimeout: time.Minute,
		CRDInstallOptions: envtest.CRDInstallOptions{MaxTime: time.Minute},
	}
	env.ControlPlane.GetAPIServer().Configure().Set("service-cluster-ip-range", templateServices).
		Set("audit-policy-file", f.path("policy.json")).Set("audit-log-path", f.path("audit.log")).Set("audit-log-maxsize", "0")
	config, err := env.Start()
	t.Cleanup(func() { must(t, env.Stop()) })
	must(t, err)
	f.etcdURL = env.ControlPlane.Etcd.URL
	f.api, err = client.New(config, client.Options{Scheme: kubeapi.Scheme(t)})
	must(t, err)
	user, err := env.AddUser(envtest.User{Name: "operator", Groups: []string{"system:masters"}}, nil)
	must(t, err)
	kubeconfig, err := user.KubeConfig()
	must(t, err)
	must(t, os.WriteFile(f.path("kubeconfig"), kubeconfig, 0o600))
	f.bootstrapTemplate()
	f.copyTemplate(size)
	return f
}

func (f *fleet) path(name string) string { return filepath.Join(f.directory, name) }

// await polls until done returns true.
func (f *fleet) await(what string, done func() bool) {
	f.t.Helper()
	for deadline := time.Now().Add(*stepTimeout); !done(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) || f.crashed.Load() {
			log, _ := os.ReadFile(f.logPath())
			f.t.Fatalf("timeout or operator exit while waiting for %s; the operator's log ends with:\n%s", what, log[max(0, len(log)-4000):])
		}
	}
}

// requests counts API requests of the operator.
type requests struct{ reads, writes, lease float64 }

// requestsSince reads the API server's audit log. It omits the writes to clusters that had a failover.
func (f *fleet) requestsSince(start time.Time) requests {
	log, err := os.ReadFile(f.path("audit.log"))
	must(f.t, err)
	var out requests
	written := map[string]int{}
	for line := range bytes.Lines(log) {
		var e struct {
			Verb                     string
			RequestReceivedTimestamp time.Time
			ObjectRef                struct{ Resource, Namespace string }
		}
		switch err := json.Unmarshal(line, &e); {
		case err != nil && !bytes.HasSuffix(line, []byte("\n")): // still being written
		case err != nil:
			f.t.Fatal(err)
		case e.RequestReceivedTimestamp.Before(start):
		case e.ObjectRef.Resource == "leases":
			out.lease++
		case e.Verb == "get" || e.Verb == "list" || e.Verb == "watch":
			out.reads++
		case !f.failed[e.ObjectRef.Namespace] && e.ObjectRef.Namespace != operatorNamespace:
			out.writes++
			written[e.Verb+" "+e.ObjectRef.Resource]++
		}
	}
	if len(written) > 0 {
		f.t.Logf("writes: %v", written)
	}
	return out
}
