// SPDX-License-Identifier: Apache-2.0

package kubeapi

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"time"
)

// EndpointAddress stands for 127.0.0.1 in the endpoints of a Service, which may not be loopback addresses. It is
// reserved for documentation, and no packet is sent to it.
const EndpointAddress = "192.0.2.1"

const egressConfiguration = `apiVersion: apiserver.k8s.io/v1beta1
kind: EgressSelectorConfiguration
egressSelections:
- name: cluster
  connection: {proxyProtocol: HTTPConnect, transport: {uds: {udsName: %q}}}
`

// tunnel is the proxy through which the API server connects to Services, pods and nodes. Without it, a webhook would
// need an address on one of this machine's real networks.
type tunnel struct {
	dir    string
	server *http.Server
}

// start returns the path of the API server's egress configuration.
func (t *tunnel) start() (path string, err error) {
	if t.dir, err = os.MkdirTemp("", "egress"); err != nil {
		return "", fmt.Errorf("create directory of tunnel: %w", err)
	}
	socket, path := filepath.Join(t.dir, "socket"), filepath.Join(t.dir, "egress.yaml")
	if err := os.WriteFile(path, fmt.Appendf(nil, egressConfiguration, socket), 0o600); err != nil {
		return "", fmt.Errorf("write egress configuration: %w", err)
	}
	listener, err := net.ListenUnix("unix", &net.UnixAddr{Name: socket})
	if err != nil {
		return "", fmt.Errorf("start tunnel: %w", err)
	}
	t.server = &http.Server{Handler: http.HandlerFunc(connectToLoopback), ReadHeaderTimeout: time.Minute}
	go func() { _ = t.server.Serve(listener) }()

	return path, nil
}

func (t *tunnel) stop() {
	if t.server != nil {
		_ = t.server.Close()
	}
	_ = os.RemoveAll(t.dir)
}

// connectToLoopback serves a CONNECT request for a port of EndpointAddress.
func connectToLoopback(w http.ResponseWriter, r *http.Request) {
	if r.URL.Hostname() != EndpointAddress {
		w.WriteHeader(http.StatusForbidden)
		return
	}
	far, err := new(net.Dialer).DialContext(r.Context(), "tcp", net.JoinHostPort("127.0.0.1", r.URL.Port()))
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	defer func() { _ = far.Close() }()
	near, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	_, _ = io.WriteString(near, "HTTP/1.1 200 OK\r\n\r\n")
	go func() {
		_, _ = io.Copy(near, far)
		_ = near.Close()
	}()
	_, _ = io.Copy(far, near)
}
