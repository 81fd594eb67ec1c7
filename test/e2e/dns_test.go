// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"net"
	"net/netip"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// dnsServerLost sends every second DNS query to a server that does not answer, as happens for almost a minute after
// the node of a DNS server is lost. The instances must still find each other. There is no load, because clients would
// wait for DNS themselves.
func dnsServerLost(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	a.isServed(t)
	server := addSilentDNSServer(t)
	for _, i := range c.Status.Instances {
		awaitDNSRoute(t, server, c.Namespace, i.Name)
	}
	begin := time.Now()
	signal(t, c, c.Status.HA.Primary, "KILL")
	replaced(t, c)
	t.Logf("another primary is open after %s", time.Since(begin).Round(100*time.Millisecond))
	ready(t, c, time.Minute)
}

// awaitDNSRoute waits until kube-proxy routes some of an instance's DNS traffic to the server. A failover could
// otherwise be over before the fault begins.
func awaitDNSRoute(t *testing.T, server net.PacketConn, ns, instance string) {
	t.Helper()
	const send = `while read -r key value; do [ "$key" != nameserver ] || printf %s "$0" >"/dev/udp/$value/53"; done </etc/resolv.conf`
	packet := make([]byte, 512)
	eventually(t, time.Minute, func() error {
		if _, err := execute(t.Context(), ns, instance, naming.ContainerMySQL, "bash", "-c", send, instance); err != nil {
			return err
		}
		must(t, server.SetReadDeadline(time.Now().Add(100*time.Millisecond)))
		for {
			if n, _, err := server.ReadFrom(packet); err != nil || string(packet[:n]) == instance {
				return err
			}
		}
	})
}

// addSilentDNSServer adds a socket on this machine to the cluster's DNS Service until the test ends.
func addSilentDNSServer(t *testing.T) net.PacketConn {
	t.Helper()
	host := sourceHost(t)
	server, err := net.ListenPacket("udp4", net.JoinHostPort(host, "0"))
	must(t, err)
	once(t, server.Close)
	port := int32(netip.MustParseAddrPort(server.LocalAddr().String()).Port())
	slice := &discoveryv1.EndpointSlice{
		Namespace: metav1.NamespaceSystem, GenerateName: "lost-", Labels: map[string]string{discoveryv1.LabelServiceName: "kube-dns"},
		AddressType: discoveryv1.AddressTypeIPv4,
		Endpoints:   []discoveryv1.Endpoint{{Addresses: []string{host}}},
		Ports:       []discoveryv1.EndpointPort{{Name: new("dns"), Port: &port, Protocol: new(corev1.ProtocolUDP)}},
	}
	must(t, env.Create(t.Context(), slice))
	once(t, func() error { return env.Delete(context.WithoutCancel(t.Context()), slice) })
	return server
}
