// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/test/framework"
)

func TestIntegrationVeleroRestoresANamespace(t *testing.T) {
	velero := needsIntegration(t, "E2E_VELERO")
	home := startVelero(t, velero)
	completes := func(args ...string) {
		t.Helper()
		if out := velero.run(t, append(args, "--namespace", home, "--wait")...); !strings.Contains(out, "with status: Completed") {
			t.Fatal(out)
		}
	}
	namespaceIsRestored(t, func(t *testing.T, ns string) func() {
		t.Helper()
		completes("backup", "create", "objects", "--include-namespaces", ns, "--snapshot-volumes=false")
		return func() {
			defer integration("kubectl").run(t, "delete", "restores.velero.io", "objects", "--namespace", home) // its finalizer needs the server
			completes("restore", "create", "objects", "--from-backup", "objects")
		}
	})
}

// startVelero starts the server with a bucket, and returns its namespace.
func startVelero(t *testing.T, velero integration) string {
	t.Helper()
	s3, service := startS3(t), &corev1.Service{}
	home := s3.Shell.Namespace
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: home, Name: s3.Shell.Pod}, service))
	t.Setenv("AWS_ACCESS_KEY_ID", s3.AccessKey)
	t.Setenv("AWS_SECRET_ACCESS_KEY", s3.SecretKey)
	t.Setenv("VELERO_NAMESPACE", home)
	velero.run(t, "install", "--crds-only")
	velero.run(t, "backup-location", "create", "default", "--namespace", home, "--default", "--provider", "aws", "--bucket", bucket, "--config",
		"s3ForcePathStyle=true,region="+framework.S3Region+",s3Url=http://"+net.JoinHostPort(service.Spec.ClusterIP, fmt.Sprint(service.Spec.Ports[0].Port)))
	// A restore reads the name of the server's image from this Deployment.
	integration("kubectl").run(t, "create", "deployment", "velero", "--namespace", home, "--image", "velero", "--replicas", "0")
	plugins := t.TempDir()
	must(t, os.Symlink(string(velero)+"-plugin-for-aws", filepath.Join(plugins, "aws")))
	velero.serve(t, "server", "--namespace", home, "--plugin-dir", plugins, "--log-level", "error",
		"--metrics-address", "127.0.0.1:0", "--profiler-address", "127.0.0.1:0")
	integration("kubectl").run(t, "wait", "--namespace", home, "backupstoragelocation/default", "--for=jsonpath={.status.phase}=Available", "--timeout=90s")
	return home
}
