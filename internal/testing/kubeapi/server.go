// SPDX-License-Identifier: Apache-2.0

package kubeapi

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	kuberuntime "k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1alpha1 "github.com/keelson-dev/mysql-operator/api/v1alpha1"
	"github.com/keelson-dev/mysql-operator/internal/testing/checkout"
)

// Server is a kube-apiserver with its etcd. The zero value is ready to use.
type Server struct {
	mutex       sync.Mutex
	started     bool
	environment *envtest.Environment
	converter   converter
	tunnel      tunnel
	config      *rest.Config
	err         error
}

// Main runs the tests of a package and then stops the server, if a test started it. Controller logs are discarded.
func (s *Server) Main(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	m.Run()
	if err := s.stop(); err != nil {
		panic(err) // a server left behind would disturb whatever runs next
	}
}

// Own returns a server that ends with one test, which may therefore delete CRDs and leave objects behind.
func Own(t *testing.T) *Server {
	t.Helper()
	ctrl.SetLogger(logr.Discard())
	s := &Server{}
	t.Cleanup(func() {
		if err := s.stop(); err != nil {
			t.Error(err)
		}
	})
	return s
}

// Config starts the server if needed and returns a cluster administrator's client configuration.
func (s *Server) Config(t *testing.T) *rest.Config {
	t.Helper()
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if !s.started {
		s.started = true
		s.err = s.start(t.Context())
	}
	if s.err != nil {
		t.Fatalf("no API server to test against: %v", s.err)
	}

	return rest.CopyConfig(s.config)
}

// Client starts the server if needed and returns an uncached client.
func (s *Server) Client(t *testing.T) client.Client {
	t.Helper()
	config := s.Config(t)
	c, err := client.New(config, client.Options{Scheme: Scheme(t)})
	if err != nil {
		t.Fatalf("create client: %v", err)
	}

	return c
}

// Namespace creates a namespace that no other test has. No controller deletes
// namespaces here, so it stays until the server stops.
func (s *Server) Namespace(t *testing.T) string {
	t.Helper()
	namespace := &corev1.Namespace{GenerateName: "test-"}
	if err := s.Client(t).Create(t.Context(), namespace); err != nil {
		t.Fatalf("create namespace: %v", err)
	}

	return namespace.Name
}

// Scheme holds the types of Kubernetes and of this project.
func Scheme(t *testing.T) *kuberuntime.Scheme {
	t.Helper()
	scheme, err := newScheme()
	if err != nil {
		t.Fatalf("build scheme: %v", err)
	}

	return scheme
}

func newScheme() (*kuberuntime.Scheme, error) {
	scheme := kuberuntime.NewScheme()

	return scheme, errors.Join(clientgoscheme.AddToScheme(scheme), apiextensionsv1.AddToScheme(scheme),
		mysqlv1.AddToScheme(scheme), mysqlv1alpha1.AddToScheme(scheme))
}

func (s *Server) start(ctx context.Context) error {
	top, err := checkout.Root()
	if err != nil {
		return err
	}
	assets, err := findAssets(ctx, top)
	if err != nil {
		return err
	}
	definitions := envtest.CRDInstallOptions{Paths: []string{filepath.Join(top, "config", "crd", "bases")}, ErrorIfPathMissing: true}
	if err := envtest.ReadCRDFiles(&definitions); err != nil {
		return fmt.Errorf("read custom resource definitions: %w", err)
	}
	if err := s.converter.start(definitions.CRDs); err != nil {
		return err
	}
	s.environment = &envtest.Environment{BinaryAssetsDirectory: assets}
	// The default range has 254 addresses, and the Services that tests leave behind never release theirs.
	s.environment.ControlPlane.GetAPIServer().Configure().Set("service-cluster-ip-range", "10.0.0.0/16")
	// There is no kube-proxy, so webhooks are called at their endpoints.
	s.environment.ControlPlane.GetAPIServer().Configure().Set("enable-aggregator-routing", "true")
	egress, err := s.tunnel.start()
	if err != nil {
		return err
	}
	s.environment.ControlPlane.GetAPIServer().Configure().Set("egress-selector-config-file", egress)
	// The default is the address of this machine's default route.
	s.environment.ControlPlane.GetAPIServer().Configure().Set("advertise-address", EndpointAddress)
	// OpenShift enables this plugin. It forbids changing the owner of an object that the user may not delete.
	s.environment.ControlPlane.GetAPIServer().Configure().Set("enable-admission-plugins", "OwnerReferencesPermissionEnforcement")
	s.config, err = s.environment.Start()
	if err != nil {
		// Start may have left etcd running behind an API server that did not come up.
		return errors.Join(fmt.Errorf("start kube-apiserver and etcd from %s: %w", assets, err), s.environment.Stop())
	}
	// Environment.Start could install them too, but would remove the conversion webhook.
	if err := install(ctx, s.config, definitions.CRDs); err != nil {
		return errors.Join(fmt.Errorf("install custom resource definitions: %w", err), s.environment.Stop())
	}

	return nil
}

func (s *Server) stop() error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	defer s.tunnel.stop()
	if s.environment == nil || s.err != nil {
		return nil
	}
	defer s.converter.stop()
	if err := s.environment.Stop(); err != nil {
		return fmt.Errorf("stop kube-apiserver and etcd: %w", err)
	}

	return nil
}

// findAssets returns the directory with kube-apiserver and etcd.
func findAssets(ctx context.Context, top string) (string, error) {
	//nolint:forbidigo // envtest's own variable; a test has no flags for it
	if assets := os.Getenv("KUBEBUILDER_ASSETS"); assets != "" {
		return assets, nil
	}
	const advice = "set KUBEBUILDER_ASSETS to a directory with kube-apiserver and etcd, or build them once with: go run -C test/devcluster ./cmd/devcluster assets"
	command := exec.CommandContext(ctx, "go", "run", "./cmd/devcluster", "assets")
	command.Dir = filepath.Join(top, "test", "devcluster")
	command.Stderr = os.Stderr // building takes minutes, so show the progress
	output, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("build kube-apiserver and etcd (%s): %w", advice, err)
	}
	lines := strings.Fields(string(output))
	if len(lines) == 0 {
		return "", errors.New("test/devcluster printed no directory; " + advice)
	}

	return lines[len(lines)-1], nil
}
