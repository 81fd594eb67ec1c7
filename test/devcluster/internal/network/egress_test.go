// SPDX-License-Identifier: Apache-2.0

package network

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/vishvananda/netns"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/command"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/layout"
)

func TestConfinedMachinesReachOnlyClusterNetworks(t *testing.T) {
	if !isolated(t) {
		return
	}
	c, host := layout.Cluster{}, testNamespace(os.Getpid())
	node, peer, pod, outside := newNamespace(t), newNamespace(t), newNamespace(t), newNamespace(t)
	must(t, errors.Join(EnsureBridge(c), EnsureBridge(layout.Cluster{Slot: 1}), Attach(c, "node1", int(node)), Attach(c, "node2", int(peer))))
	host.routeFor(t, outside, "192.0.2")
	node.routeFor(t, pod, "10.64.1")
	host.run(t, `ip link set lo up; ip route add default via 192.0.2.2; ip address add 2001:db8::1/64 dev kdc0 nodad
		echo 1 >/proc/sys/net/ipv4/conf/kdc0/forwarding`)
	outside.run(t, "ip address add 172.30.9.1 dev lo")
	peer.run(t, "ip link set lo up; ip address add 10.64.2.2 dev lo")
	node.run(t, `ip address add 2001:db8::2/64 dev eth0 nodad
		iptables -t nat -A PREROUTING -d 10.96.0.5 -j DNAT --to 10.64.2.2
		iptables -t nat -A PREROUTING -d 10.96.0.6 -j DNAT --to 192.0.2.2`)
	allowed := []testPath{
		{"node to bridge", node, host, "172.30.0.1"},
		{"node to node", node, peer, "172.30.0.12"},
		{"pod to bridge", pod, host, "172.30.0.1"},
		{"pod to another cluster's relay", pod, host, "172.30.1.1"},
		{"pod to pod", pod, peer, "10.64.2.2"},
		{"pod to Service", pod, peer, "10.96.0.5"},
		{"host to pod", host, pod, "10.64.1.2"},
	}
	dropped := []testPath{
		{"node to outside", node, outside, "192.0.2.2"},
		{"node over IPv6", node, host, "2001:db8::1"},
		{"pod to outside", pod, outside, "192.0.2.2"},
		{"pod to another address of the host", pod, host, "192.0.2.1"},
		{"pod to a Service with an outside endpoint", pod, outside, "10.96.0.6"},
	}
	emptySlot := testPath{"pod to the bridge of an empty slot", pod, outside, "172.30.9.1"}
	// Without this, a missing route would pass for a dropped packet.
	expectDelivered(t, dropped...)
	expectDelivered(t, emptySlot)

	must(t, Confine(t.Context(), c, int(node)))
	expectDelivered(t, allowed...)
	expectDropped(t, dropped...)

	const list = "iptables -t mangle -S; ip6tables -t mangle -S"
	before := node.run(t, list)
	must(t, errors.Join(EnsureBridge(c), Confine(t.Context(), c, int(node))))
	if after := node.run(t, list); after != before {
		t.Errorf("a second start changed the rules from\n%s\nto\n%s", before, after)
	}
	expectDropped(t, emptySlot)

	must(t, Partition(t.Context(), int(node), Cut{Direction: Out, Loss: 100}))
	expectDropped(t, allowed[0])
	must(t, errors.Join(Heal(t.Context(), int(node)), Slow(t.Context(), int(node))))
	expectDelivered(t, allowed...)
	expectDropped(t, dropped...)
}

// isolated reports whether the test runs in a network namespace of its own, from which no packet can reach a real
// network. If not, it runs the test again in one.
func isolated(t *testing.T) bool {
	const name = "isolated.test"
	if os.Args[0] == name {
		return true
	}
	cmd := exec.CommandContext(t.Context(), "/proc/self/exe", "-test.run=^"+t.Name()+"$")
	cmd.Args[0], cmd.Env = name, append(os.Environ(), "PATH="+os.Getenv("PATH")+":/usr/sbin")
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	if os.Geteuid() != 0 {
		cmd.SysProcAttr.Cloneflags |= syscall.CLONE_NEWUSER
		cmd.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}
		cmd.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
	}
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v (the test needs root or user namespaces, and hack/debian-packages.txt)\n%s", err, output)
	}
	return false
}

// testNamespace is the ID of a process in a network namespace.
type testNamespace int

func newNamespace(t *testing.T) testNamespace {
	cmd := exec.CommandContext(t.Context(), "cat")
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	_, err := cmd.StdinPipe() // cat runs until the pipe is closed
	must(t, errors.Join(err, cmd.Start()))
	t.Cleanup(func() { _ = cmd.Wait() })
	return testNamespace(cmd.Process.Pid)
}

func (n testNamespace) run(t *testing.T, script string) string {
	output, err := command.Output(t.Context(), "nsenter", fmt.Sprintf("--net=/proc/%d/ns/net", n), "sh", "-ec", script)
	must(t, err)
	return output
}

// routeFor makes n the gateway of another namespace. They get the addresses 1 and 2 of the subnet.
func (n testNamespace) routeFor(t *testing.T, other testNamespace, subnet string) {
	n.run(t, fmt.Sprintf(`ip link add gateway0 type veth peer name eth0 netns %d; ip address add %s.1/24 dev gateway0
		ip link set gateway0 up; echo 1 >/proc/sys/net/ipv4/ip_forward`, other, subnet))
	other.run(t, fmt.Sprintf("ip link set lo up; ip link set eth0 up; ip address add %[1]s.2/24 dev eth0; ip route add default via %[1]s.1", subnet))
}

// socket opens a UDP socket on all addresses of the namespace.
func (n testNamespace) socket(t *testing.T) *net.UDPConn {
	runtime.LockOSThread() // after a failure, the thread exits with the test
	own, err := netns.Get()
	must(t, err)
	target, err := netns.GetFromPid(int(n))
	must(t, err)
	must(t, netns.Set(target))
	conn, err := net.ListenUDP("udp", nil)
	must(t, errors.Join(err, netns.Set(own), own.Close(), target.Close()))
	runtime.UnlockOSThread()
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

type testPath struct {
	name     string
	from, to testNamespace
	address  string
}

// send sends the path's name, and returns the receiving socket.
func (p testPath) send(t *testing.T) *net.UDPConn {
	receiver := p.to.socket(t)
	sendText(p.from.socket(t), receiver, p.address, p.name)
	return receiver
}

// sendText ignores errors, because a packet that the sender's own namespace drops causes one.
func sendText(from, to *net.UDPConn, address, text string) {
	_, _ = from.WriteToUDP([]byte(text), &net.UDPAddr{IP: net.ParseIP(address), Port: to.LocalAddr().(*net.UDPAddr).Port})
}

func receiveText(conn *net.UDPConn) (string, error) {
	_ = conn.SetReadDeadline(time.Now().Add(30 * time.Second))
	text := make([]byte, 100)
	n, err := conn.Read(text)
	return string(text[:n]), err
}

func expectDelivered(t *testing.T, paths ...testPath) {
	t.Helper()
	for _, p := range paths {
		if _, err := receiveText(p.send(t)); err != nil {
			t.Errorf("%s: the packet did not arrive: %v", p.name, err)
		}
	}
}

// expectDropped needs no timeout. On a path that has been used, the kernel delivers a packet during the call that sends
// it, and so before the one that the receiver then sends to itself.
func expectDropped(t *testing.T, paths ...testPath) {
	t.Helper()
	for _, p := range paths {
		receiver := p.send(t)
		sendText(receiver, receiver, "127.0.0.1", "end")
		if got, err := receiveText(receiver); got != "end" {
			t.Errorf("%s: received %q (%v), want the packet dropped", p.name, got, err)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
