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
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// Config is all that one instance must be told.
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
	// BootID changes with each boot of the node, and with each new pod: see ReadBootID. If it is not the stored one, what was not synced may be gone.
	BootID string
	// Version is this binary's.
	Version  string
	Timeouts Timeouts
	// MysqldOptions are added to mysqld's command line: a test keeps its servers small with them.
	MysqldOptions []string
	// Components run beside the manager's loop.
	Components component.Set
	Log        logr.Logger
}

// Timeouts is how long an instance waits for others before it acts by itself.
type Timeouts struct {
	// Operator is how long one that could resume leaves the decision to an operator that listens: it may be about to make
	// another one primary, and a start would commit what must then be cut.
	Operator time.Duration
	// Switchover is how long one that must stop goes on serving, so that another takes over before it ends and not after.
	Switchover time.Duration
	// Isolation is how long one that hears no operator and misses a member of its list goes on before it closes.
	Isolation time.Duration
	// Hang is how long mysqld may give no answer until it is ended and started again, if nobody else has decided anything.
	Hang time.Duration
	// Login is how long a primary keeps statements about accounts waiting for a member that may log in and does not.
	Login time.Duration
	// Mount is how long Kubernetes may take to bring a Secret that was changed to the pod.
	Mount time.Duration
}

const (
	// operatorTimeout is the failure threshold: an operator that listens has decided by then.
	operatorTimeout = 3 * time.Second
	// switchoverTimeout leaves room for a change of the primary that is given up, after 5 s by default, and then for an election.
	switchoverTimeout = 20 * time.Second
	// isolationTimeout is longer than an operator takes to be replaced by its stand-in.
	isolationTimeout = 15 * time.Second
	// mountTimeout is what a kubelet takes at most by default, rounded up.
	mountTimeout = 2 * time.Minute
	// hangTimeout is longer than any change of the primary, and than a server is silent that will answer again.
	hangTimeout = time.Minute
	// loginTimeout is much longer than a login takes, and short for whoever changes a table meanwhile.
	loginTimeout = 2 * time.Second
)

// PodConfig returns the configuration of an instance in its pod.
func PodConfig(namespace, cluster, instance string) Config {
	return Config{
		Namespace: namespace, Cluster: cluster, Instance: instance, Paths: layout.Pod(),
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

// bootIDFile is where the kernel tells its boot id.
const bootIDFile = "/proc/sys/kernel/random/boot_id"

// ReadBootID reads the kernel's boot id, and adds the pod's UID: a volume on the network that was lost for a while is mounted anew for the next pod,
// without what had not reached it, on a node that never stopped (ADR 0032).
func ReadBootID(podUID string) (string, error) {
	raw, err := os.ReadFile(bootIDFile)
	if err != nil {
		return "", fmt.Errorf("read boot id: %w", err)
	}
	return strings.TrimSpace(string(raw)) + "/" + podUID, nil
}
