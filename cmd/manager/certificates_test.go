// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"crypto/tls"
	"encoding/pem"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/onsi/gomega"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// mount writes a certificate into a directory as the kubelet does for a Secret: the files are symlinks, and one rename
// switches both. It returns the certificate.
func mount(t *testing.T, dir, version string) []byte {
	t.Helper()
	ca, err := pki.NewCA(time.Now())
	if err != nil {
		t.Fatal(err)
	}
	pair, err := ca.Issue(pki.Request{Identity: pki.Identity{Namespace: "ns", Cluster: "webhook", Role: naming.IdentityOperator}}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	must(os.Mkdir(filepath.Join(dir, version), 0o755))
	must(os.WriteFile(filepath.Join(dir, version, "tls.crt"), pair.CertPEM, 0o600))
	must(os.WriteFile(filepath.Join(dir, version, "tls.key"), pair.KeyPEM, 0o600))
	must(os.Symlink(version, filepath.Join(dir, "..new")))
	must(os.Rename(filepath.Join(dir, "..new"), filepath.Join(dir, "..data")))
	for _, file := range []string{"tls.crt", "tls.key"} {
		if _, err := os.Lstat(filepath.Join(dir, file)); err != nil {
			must(os.Symlink(filepath.Join("..data", file), filepath.Join(dir, file)))
		}
	}
	block, _ := pem.Decode(pair.CertPEM)
	return block.Bytes
}

// OLM renews the certificate in its Secret without restarting the operator.
func TestMountedCertificateIsReloaded(t *testing.T) {
	const timeout = time.Minute // the files are polled every ten seconds
	dir := t.TempDir()
	first := mount(t, dir, "..1")
	options := &operatorOptions{webhookPort: freePort(t), webhookCertPath: dir}
	ended := make(chan error, 1)
	go func() { ended <- options.webhookServer(&pki.Store{}).Start(t.Context()) }()
	t.Cleanup(func() {
		if err := <-ended; err != nil { // t.Context is canceled by now
			t.Errorf("the server ended with %v", err)
		}
	})
	served := func() []byte {
		dialer := &tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true}}
		conn, err := dialer.DialContext(t.Context(), "tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(options.webhookPort)))
		if err != nil {
			return nil
		}
		defer func() { _ = conn.Close() }()
		return conn.(*tls.Conn).ConnectionState().PeerCertificates[0].Raw
	}
	g := gomega.NewWithT(t)
	g.Eventually(func() bool { return bytes.Equal(served(), first) }, timeout).Should(gomega.BeTrue(), "the first certificate is served")
	second := mount(t, dir, "..2")
	g.Eventually(func() bool { return bytes.Equal(served(), second) }, timeout).Should(gomega.BeTrue(), "the new certificate is served")
}
