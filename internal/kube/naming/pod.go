// SPDX-License-Identifier: Apache-2.0

package naming

// Containers of an instance pod.
const (
	ContainerMySQL   = "mysql"
	ContainerInstall = "install"
)

// Ports of an instance pod. PortAdmin listens on loopback only.
const (
	PortMySQL   = 3306
	PortBinlog  = 3308
	PortAdmin   = 33062
	PortManager = 8443
	PortProbes  = 8080
	PortMetrics = 9104
)

// Names of the ports.
const (
	PortNameMySQL   = "mysql"
	PortNameManager = "manager"
	PortNameProbes  = "probes"
	PortNameMetrics = "metrics"
)

// Volumes of an instance pod.
const (
	VolumeData     = "data"     // the PVC
	VolumeRun      = "run"      // emptyDir in memory: socket, rendered my.cnf, init file, TLS copies
	VolumeBin      = "bin"      // emptyDir: the manager binary, put there by the init container
	VolumeTmp      = "tmp"      // mysqld's tmpdir; podTemplate may replace it
	VolumeConfig   = "config"   // downward API
	VolumeInternal = "internal" // Secret SecretInternal
	VolumeApp      = "app"      // Secret SecretApp
	VolumeTLS      = "tls"      // Secret SecretTLS
)

// Paths in an instance pod.
const (
	PathData     = "/var/lib/mysql"
	PathRun      = "/run/keelson"
	PathBin      = "/opt/keelson/bin"
	PathTmp      = "/tmp"
	PathConfig   = "/etc/keelson/config"
	PathInternal = "/etc/keelson/internal"
	PathApp      = "/etc/keelson/app"
	PathTLS      = "/etc/keelson/tls"
	PathHosts    = "/etc/hosts" // FileHosts, mounted over the kubelet's

	// BinaryName is the manager binary in PathBin.
	BinaryName = "manager"
)

// Directories and files on the data volume, relative to PathData. The marker is outside mysqld's data directory, so
// that a clone or rewind never touches it.
const (
	DirDatadir  = "data"          // mysqld's datadir
	DirManager  = "keelson"       // marker
	DirIncoming = "incoming"      // a datadir being initialised or cloned; removed at every start
	DirScratch  = "scratch"       // the temporary server that receives a clone; removed at every start
	FileMarker  = "marker"        // in DirManager
	DirLost     = "lost+found"    // in DirManager: transactions saved by a rewind or re-clone, by epoch
	SettingsKey = "settings.json" // in VolumeConfig, and the file that the init container copies to PathRun
	FileSocket  = "mysqld.sock"   // in PathRun
	FileConfig  = "my.cnf"        // in PathRun
	FileHosts   = "hosts"         // in PathRun
)

// LeastGrace is the minimum termination grace period of an instance pod in seconds, enough for a switchover. With 0,
// Kubernetes would remove a pod at once and start a second one while mysqld may still be running.
const LeastGrace = 60

// Environment of an instance pod.
const (
	EnvNamespace   = "KEELSON_NAMESPACE"
	EnvCluster     = "KEELSON_CLUSTER"
	EnvInstance    = "KEELSON_INSTANCE"
	EnvPodUID      = "KEELSON_POD_UID"
	EnvOwnerUID    = "KEELSON_OWNER_UID"    // of the MySQLCluster
	EnvMemoryLimit = "KEELSON_MEMORY_LIMIT" // bytes
	// EnvExtraGrace is the number of seconds by which the pod's grace period exceeds the default. It is unset otherwise.
	EnvExtraGrace = "KEELSON_EXTRA_GRACE_SECONDS"
)
