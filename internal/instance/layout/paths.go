// SPDX-License-Identifier: Apache-2.0

package layout

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/support/cgroup"
)

// Paths are the mount points of an instance and the path of mysqld.
type Paths struct {
	Data     string     // the PVC
	Run      string     // in memory: socket, rendered files, copies of certificates
	Tmp      string     // mysqld's tmpdir
	Config   string     // settings.json from the pod's annotation
	Internal string     // Secret with the operator's own passwords
	App      string     // Secret of the application's owner
	TLS      string     // Secret with the certificates of all instances
	Mysqld   string     // the executable
	Cgroup   cgroup.Dir // the container's cgroup file system; empty outside a container
}

// Pod returns the paths in a pod.
func Pod() Paths {
	return Paths{
		Data: naming.PathData, Run: naming.PathRun, Tmp: naming.PathTmp, Config: naming.PathConfig,
		Internal: naming.PathInternal, App: naming.PathApp, TLS: naming.PathTLS, Mysqld: "mysqld",
		Cgroup: cgroup.Container,
	}
}

// Datadir returns mysqld's datadir.
func (p Paths) Datadir() string { return filepath.Join(p.Data, naming.DirDatadir) }

// Incoming returns the directory of a datadir that is not complete yet.
func (p Paths) Incoming() string { return filepath.Join(p.Data, naming.DirIncoming) }

// Scratch returns the datadir of the scratch server that receives a clone.
func (p Paths) Scratch() string { return filepath.Join(p.Data, naming.DirScratch) }

// Staging returns the directory that the restore Job of a new cluster mounts.
func (p Paths) Staging() string { return filepath.Join(p.Data, naming.DirStaging) }

// Marker returns the marker file.
func (p Paths) Marker() string { return filepath.Join(p.Data, naming.DirManager, naming.FileMarker) }

// Lock returns the file whose lock grants exclusive use of the volume.
func (p Paths) Lock() string { return filepath.Join(p.Data, naming.DirManager, "lock") }

// Probe returns the file that is written to check that the volume is writable.
func (p Paths) Probe() string { return filepath.Join(p.Data, naming.DirManager, "probe") }

// BinlogHold returns the file that exists while binlogs must be kept until they are archived.
func (p Paths) BinlogHold() string { return filepath.Join(p.Data, naming.DirManager, "binlog-hold") }

// ConsumerPositions returns the file that says how far the binlog consumers have read.
func (p Paths) ConsumerPositions() string {
	return filepath.Join(p.Data, naming.DirManager, "consumers.json")
}

// SlowLog returns the slow query log. It is not on the data volume, so that it cannot take the space of the data.
func (p Paths) SlowLog() string { return filepath.Join(p.Tmp, "mysqld-slow.log") }

// GeneralLog returns the general query log.
func (p Paths) GeneralLog() string { return filepath.Join(p.Tmp, "mysqld-general.log") }

// LostAndFound returns the directory for transactions that a rewind or a re-clone discarded.
func (p Paths) LostAndFound() string { return filepath.Join(p.Data, naming.DirManager, naming.DirLost) }

// Socket returns mysqld's socket.
func (p Paths) Socket() string { return filepath.Join(p.Run, naming.FileSocket) }

// ScratchSocket returns the socket of the scratch server.
func (p Paths) ScratchSocket() string { return filepath.Join(p.Run, "scratch.sock") }

// MyCnf returns the rendered my.cnf.
func (p Paths) MyCnf() string { return filepath.Join(p.Run, naming.FileConfig) }

// Hosts returns the file that is mounted as the container's /etc/hosts.
func (p Paths) Hosts() string { return filepath.Join(p.Run, naming.FileHosts) }

// InitFile returns the file of statements that mysqld runs at its next start.
func (p Paths) InitFile() string { return filepath.Join(p.Run, "init.sql") }

// PIDFile returns mysqld's pid file.
func (p Paths) PIDFile() string { return filepath.Join(p.Run, "mysqld.pid") }

// ErrorLog returns the file with the end of mysqld's error log, including the data that the container's log omits.
func (p Paths) ErrorLog() string { return filepath.Join(p.Run, "error.log") }

// Shortage returns the file that exists while mysqld recovers from an OOM kill.
func (p Paths) Shortage() string { return filepath.Join(p.Run, "memory-shortage.json") }

// TableCaches returns the file that holds the sizes of the table caches, once they were reduced.
func (p Paths) TableCaches() string { return filepath.Join(p.Run, "table-caches.json") }

// Oversize returns the file that holds the size of a statement that gets mysqld OOM-killed.
func (p Paths) Oversize() string { return filepath.Join(p.Run, "oversize.json") }

// Settings returns the init container's copy of the settings.
func (p Paths) Settings() string { return filepath.Join(p.Run, naming.SettingsKey) }

// CA returns the copy of the cluster's CA certificates.
func (p Paths) CA() string { return filepath.Join(p.Run, "tls", naming.KeyCACert) }

// Cert returns the copy of the instance's certificate.
func (p Paths) Cert() string { return filepath.Join(p.Run, "tls", "tls.crt") }

// Key returns the copy of the instance's key.
func (p Paths) Key() string { return filepath.Join(p.Run, "tls", "tls.key") }

// BinlogIndex returns the index of the binlog files.
func (p Paths) BinlogIndex() string { return filepath.Join(p.Datadir(), mycnf.BinlogIndex) }

// RelayIndex returns the index of the relay-log files.
func (p Paths) RelayIndex() string { return filepath.Join(p.Datadir(), mycnf.RelayIndex) }

// Exists reports whether path exists.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// Gone reports whether path definitely does not exist. It is false after an I/O error.
func Gone(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// ReplaceFile replaces a file atomically, so that a failed write leaves the previous content. It does not sync.
func ReplaceFile(path string, data []byte, mode os.FileMode) error {
	if err := os.WriteFile(path+".new", data, mode); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}
