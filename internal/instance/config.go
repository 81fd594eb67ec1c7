// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/drain"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/room"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Config configures the manager of one instance.
type Config struct {
	Namespace, Cluster, Instance string
	Paths                        layout.Paths
	// ManagerAddress, ProbesAddress and MetricsAddress are where this process listens.
	ManagerAddress, ProbesAddress, MetricsAddress string
	// BindAddress, Port and AdminPort are where mysqld listens.
	BindAddress     string
	Port, AdminPort int
	MemoryLimit     int64
	// PeerAddress returns host:port of another instance's manager.
	PeerAddress func(instance string) string
	// OwnerUID is the UID of the MySQLCluster that created the pod.
	OwnerUID string
	// BootID changes with each node boot and each new pod; see ReadBootID. If it differs from the stored one, writes that
	// were not synced may be lost.
	BootID string
	// Version is the version of this binary.
	Version  string
	Timeouts Timeouts
	// MysqldOptions are added to mysqld's command line. Tests use them to keep their servers small.
	MysqldOptions []string
	// Routers holds the router pods, which the routing component records.
	Routers *drain.Routers
	// Room makes room in memory for a clone or a dump. It may be nil.
	Room *room.Keeper
	// Components run beside the manager's loop.
	Components component.Set
	Log        logr.Logger
}

// Timeouts are how long an instance waits for other components before it acts on its own.
type Timeouts struct {
	// Operator is how long a primary that could resume defers to a connected operator. The operator may be about to
	// promote another instance, and starting mysqld would commit transactions that must then be discarded.
	Operator time.Duration
	// Switchover is how long a terminating primary keeps serving, so that a switchover can finish before it stops.
	Switchover time.Duration
	// Isolation is how long a primary stays open while it can reach neither the operator nor one of its members.
	Isolation time.Duration
	// Hang is how long mysqld may be unresponsive before the manager restarts it, unless the operator acts first.
	Hang time.Duration
	// Login is how long a primary blocks account-management statements while it waits for an admitted member to log in.
	Login time.Duration
	// Mount is how long Kubernetes may take to deliver a changed Secret to the pod.
	Mount time.Duration
	// ExtraGrace is how much longer than by default mysqld may take to shut down when its pod terminates.
	ExtraGrace time.Duration
}

const (
	// operatorTimeout equals the failure threshold: a connected operator has decided by then.
	operatorTimeout = 3 * time.Second
	// switchoverTimeout allows for an aborted switchover (5 s by default) followed by an election.
	switchoverTimeout = 20 * time.Second
	// isolationTimeout is longer than a standby operator needs to take over.
	isolationTimeout = 15 * time.Second
	// mountTimeout is the kubelet's default maximum, rounded up.
	mountTimeout = 2 * time.Minute
	// hangTimeout is longer than any failover, and longer than any pause that mysqld recovers from.
	hangTimeout = time.Minute
	// loginTimeout is much longer than a login, yet short for the DDL statements that wait meanwhile.
	loginTimeout = 2 * time.Second
)

// PodConfig returns the configuration of an instance in its pod.
func PodConfig(namespace, cluster, instance string) Config {
	return Config{
		Namespace: namespace, Cluster: cluster, Instance: instance, Paths: layout.Pod(), Routers: &drain.Routers{},
		ManagerAddress: listen(naming.PortManager), ProbesAddress: listen(naming.PortProbes), MetricsAddress: listen(naming.PortMetrics),
		BindAddress: "*", Port: naming.PortMySQL, AdminPort: naming.PortAdmin,
		Timeouts: Timeouts{
			Operator: operatorTimeout, Switchover: switchoverTimeout, Isolation: isolationTimeout, Hang: hangTimeout, Login: loginTimeout,
			Mount: mountTimeout,
		},
		PeerAddress: func(peer string) string {
			return net.JoinHostPort(naming.InstanceHost(namespace, cluster, peer), strconv.Itoa(naming.PortManager))
		},
	}
}

func listen(port int) string { return ":" + strconv.Itoa(port) }

// bootIDFile holds the kernel's boot ID.
const bootIDFile = "/proc/sys/kernel/random/boot_id"

// ReadBootID returns the kernel's boot ID combined with the pod's UID. A network volume that was unreachable is
// remounted for the next pod without its unsynced writes, even though the node never rebooted (ADR 0032).
func ReadBootID(podUID string) (string, error) {
	raw, err := os.ReadFile(bootIDFile)
	if err != nil {
		return "", fmt.Errorf("read boot id: %w", err)
	}
	return strings.TrimSpace(string(raw)) + "/" + podUID, nil
}
