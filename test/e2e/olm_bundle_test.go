// SPDX-License-Identifier: Apache-2.0

//go:build e2e && olm

package e2e

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// TestOLMBundles installs and upgrades bundles without a catalog, using operator-sdk. It removes the operator
// completely, which TestOLM depends on.
func TestOLMBundles(t *testing.T) {
	newest := version.Releases()[0]
	before := newest.Replaces[0].From
	ns := &corev1.Namespace{Name: naming.OperatorNamespace}
	must(t, client.IgnoreAlreadyExists(env.Create(t.Context(), ns)))
	explain(t)
	environment := registries(t)
	begin := func(arguments ...string) (end func()) {
		t.Helper()
		command := exec.CommandContext(t.Context(), setting(t, "E2E_OPERATOR_SDK"), append(arguments, "--namespace", ns.Name, "--timeout", olmTimeout.String())...)
		var out bytes.Buffer
		command.Dir, command.Env, command.Stdout, command.Stderr = t.TempDir(), append(os.Environ(), environment...), &out, &out
		must(t, command.Start())
		return func() {
			t.Helper()
			if err := command.Wait(); err != nil {
				t.Fatalf("operator-sdk %q: %v\n%s", arguments, err, out.Bytes())
			}
		}
	}
	sdk := func(arguments ...string) { t.Helper(); begin(arguments...)() }
	bundle := func(release string) string { return setting(t, "E2E_BUNDLE_IMAGE") + ":v" + release }

	sdk("run", "bundle", bundle(before))
	succeeds(t, csv(before))
	sdk("run", "bundle-upgrade", bundle(newest.Version))
	succeeds(t, csv(newest.Version))
	// A subtest, so that its clusters are deleted before the CRD.
	t.Run("an upgrade waits while a cluster is bootstrapping", func(t *testing.T) {
		upgradeWaits(t, setting(t, "E2E_NEXT"), func(next string) (end func()) { return begin("run", "bundle-upgrade", bundle(next)) })
	})
	sdk("cleanup", olmPackage)
	if err := env.Get(t.Context(), client.ObjectKey{Name: naming.ClusterCRD}, clusterCRD()); !apierrors.IsNotFound(err) {
		t.Errorf("cleanup should delete the CRDs, but reading one returns %v", err)
	}
}

// upgradeWaits verifies that OLM does not replace the operator while a cluster is bootstrapping. The conversion webhook
// must answer OLM's checks first.
func upgradeWaits(t *testing.T, next string, upgrade func(next string) (end func())) {
	t.Helper()
	eventually(t, 2*time.Minute, func() error { return upgradeable(t.Context(), metav1.ConditionTrue, time.Minute) })
	// The cordon prolongs the bootstrap, which could otherwise end before OLM has unpacked the bundle.
	var nodes corev1.NodeList
	must(t, env.List(t.Context(), &nodes))
	node := nodes.Items[0]
	uncordon := cordon(t, node.Name)
	c := manifest(t, namespace(t), "one_instance")
	c.Spec.Placement.NodeSelector = map[string]string{corev1.LabelHostname: node.Labels[corev1.LabelHostname]}
	must(t, env.Create(t.Context(), c))
	eventually(t, time.Minute, func() error { return upgradeable(t.Context(), metav1.ConditionFalse, 0) })
	end := upgrade(next)
	eventually(t, olmTimeout, func() error {
		list, err := installed(t.Context())
		if err == nil && !slices.Contains(list, csv(next)+" Pending OperatorConditionNotUpgradeable") {
			err = fmt.Errorf("installed is %q, want %s to wait for the operator", list, next)
		}
		return err
	})
	uncordon()
	ready(t, c, 6*time.Minute)
	end()
	succeeds(t, csv(next))
	ready(t, c, time.Minute)
	deleteCluster(t, c)
}

// setting returns an environment variable that make test-olm sets.
func setting(t *testing.T, name string) string {
	t.Helper()
	value := os.Getenv(name)
	if value == "" {
		t.Fatalf("%s is not set; make test-olm sets it", name)
	}
	return value
}

// registries returns an environment in which a program on this machine resolves every image registry to the development
// cluster's registry, as the nodes do. operator-sdk requires TLS, so a proxy terminates it.
func registries(t *testing.T) []string {
	t.Helper()
	ca, err := pki.NewCA(time.Now())
	must(t, err)
	roots := filepath.Join(t.TempDir(), "ca.crt")
	must(t, os.WriteFile(roots, ca.CertPEM(), 0o600))
	certificate := func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		request := pki.ClientRequest("e2e", "registry", naming.IdentityOperator)
		request.DNSNames = []string{hello.ServerName}
		pair, err := ca.Issue(request, time.Now())
		if err != nil {
			return nil, err
		}
		out, err := tls.X509KeyPair(pair.CertPEM, pair.KeyPEM)
		return &out, err
	}
	registry := setting(t, "E2E_REGISTRY")
	plane, _, err := net.SplitHostPort(registry) // also the API server's host
	must(t, err)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodConnect {
			http.Error(w, "only CONNECT", http.StatusMethodNotAllowed)
			return
		}
		near, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			return
		}
		_, _ = io.WriteString(near, "HTTP/1.1 200 OK\r\n\r\n")
		join(tls.Server(near, &tls.Config{GetCertificate: certificate, MinVersion: tls.VersionTLS12}), registry)
	}))
	t.Cleanup(proxy.Close)
	return []string{"HTTPS_PROXY=" + proxy.URL, "NO_PROXY=" + plane, "SSL_CERT_FILE=" + roots}
}

// join copies data between a connection and an address until either side closes.
func join(near net.Conn, address string) {
	defer func() { _ = near.Close() }()
	far, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(far, near)
		_ = far.Close()
	}()
	_, _ = io.Copy(near, far)
}
