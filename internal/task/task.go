// SPDX-License-Identifier: Apache-2.0

package task

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
)

const (
	// Command is the subcommand of the manager binary that runs a task.
	Command = "task"
	// Env is the environment variable that holds the encoded Task.
	Env = "KEELSON_TASK"
	// StatusPort is the port on which a pod serves its Status.
	StatusPort = 8080
	// StatusPath is the URL path of the Status.
	StatusPath = "/status"
)

// Kind selects what a pod does.
type Kind string

const (
	// KindBackup takes a backup, and applies retention before and after it.
	KindBackup Kind = "backup"
	// KindDelete deletes the backup Backup.ID, unless it is the last full backup, the parent of another or pinned.
	KindDelete Kind = "delete"
	// KindArchive archives binlogs until it is stopped.
	KindArchive Kind = "archive"
	// KindRestore restores into the work directory and offers the result to the first instance until it is stopped.
	KindRestore Kind = "restore"
	// KindDrill restores into the work directory, checks every table and exits.
	KindDrill Kind = "drill"
	// KindInspect reports the inventory of a cluster that has no archiver to do so.
	KindInspect Kind = "inspect"
	// KindReport stores a diagnosis report and deletes the oldest ones.
	KindReport Kind = "report"
)

// ExternalTimeline is the timeline of the dumps of an external server.
const ExternalTimeline = plan.ExternalTimeline

// ExternalSource returns the source name of a schedule's dumps. No cluster has that name, because it contains a dot.
func ExternalSource(schedule string) string { return schedule + ".external" }

// Task is the work of one pod. It holds no secrets, only the paths at which they are mounted.
type Task struct {
	Kind Kind `json:"kind"`
	// Stores are the storage paths. A backup writes a copy to each; the other kinds except KindDelete use the first.
	Stores []Store `json:"stores"`
	// Namespace and Source name the directory in each store. Source is a cluster name or an ExternalSource.
	Namespace string `json:"namespace"`
	Source    string `json:"source"`
	// Timeline is written to by a backup and the archiver. For a restore or a drill only ID is used, and an empty ID
	// selects the timeline by the target.
	Timeline plan.Timeline `json:"timeline,omitzero"`
	// Writer is recorded in what a backup and the archiver store.
	Writer plan.Writer `json:"writer,omitzero"`
	// Suspect lists the backups that may have other rows than the primary had. A backup records them, and a restore
	// prefers others.
	Suspect []string `json:"suspect,omitempty"`
	// IdentityFile holds the age identities. It is empty if there is no encryption.
	IdentityFile string `json:"identityFile,omitempty"`
	// SnapshotsFile holds the Snapshots. Without it, every VolumeSnapshot is taken to exist.
	SnapshotsFile string `json:"snapshotsFile,omitempty"`
	// WorkDir is a writable directory. For a physical backup, a restore and a drill it must have room for the data.
	WorkDir string `json:"workDir"`
	// ArchiveInterval is the time between the archiver's uploads. Zero means one second.
	ArchiveInterval time.Duration `json:"archiveInterval,omitempty"`

	// Cluster is the cluster to read from, or for KindRestore the cluster to restore into.
	Cluster  *Cluster  `json:"cluster,omitempty"`
	External *External `json:"external,omitempty"`
	Backup   *Backup   `json:"backup,omitempty"`
	Restore  *Restore  `json:"restore,omitempty"`
	Report   *Report   `json:"report,omitempty"`
	Import   *Import   `json:"import,omitempty"`
	Site     *Site     `json:"site,omitempty"`
	Tables   *Tables   `json:"tables,omitempty"`
	Indexes  *Indexes  `json:"indexes,omitempty"`

	Rehearsal *Rehearsal `json:"rehearsal,omitempty"`
}

// Store is one storage path.
type Store struct {
	// Path is the storage path as the user wrote it.
	Path string `json:"path"`
	// Mount is where the PVC of a local:// path, or the export of an nfs:// path, is mounted.
	Mount string `json:"mount,omitempty"`
	// CredentialsDir is where the Secret of an object store is mounted.
	CredentialsDir string `json:"credentialsDir,omitempty"`
	// WebIdentity allows the pod's workload identity to be used if the Secret has no key.
	WebIdentity bool `json:"webIdentity,omitempty"`
	// InheritedProxy means that the proxy variables are the operator's, which do not apply to private addresses.
	InheritedProxy bool `json:"inheritedProxy,omitempty"`
}

// Cluster tells how to reach the instances of a MySQLCluster.
type Cluster struct {
	Namespace string     `json:"namespace"`
	Name      string     `json:"name"`
	Instances []Instance `json:"instances,omitempty"`
	// CredentialsDir is where the Secret naming.SecretBackup is mounted.
	CredentialsDir string `json:"credentialsDir"`
	// Database and Owner are the application's. A backup records them; a restore uses them if the backup has none.
	Database string `json:"database,omitempty"`
	Owner    string `json:"owner,omitempty"`
	// Settings are lower_case_table_names and innodb_page_size, where they differ from the server's defaults.
	Settings map[string]string `json:"settings,omitempty"`
	// Variables are the other variables in the spec that affect stored data. A restore or a drill uses them for data
	// that has no record of its own.
	Variables map[string]string `json:"variables,omitempty"`
}

// Instance returns the instance with a name.
func (c Cluster) Instance(name string) (Instance, error) {
	for _, one := range c.Instances {
		if one.Name == name {
			return one, nil
		}
	}
	return Instance{}, fmt.Errorf("the cluster has no instance %q", name)
}

// Instance is the address of one instance.
type Instance struct {
	Name        string `json:"name"`
	Host        string `json:"host"`
	ManagerPort int    `json:"managerPort"`
	MySQLPort   int    `json:"mysqlPort"`
}

// External is a server that the operator does not manage.
type External struct {
	Host string `json:"host"`
	Port int    `json:"port"`
	User string `json:"user"`
	// Database is empty for all databases except the system schemas.
	Database     string `json:"database,omitempty"`
	PasswordFile string `json:"passwordFile"`
	// SSLMode is a value of --ssl-mode, such as PREFERRED or VERIFY_IDENTITY.
	SSLMode string `json:"sslMode"`
	CAFile  string `json:"caFile,omitempty"`
}

// Backup describes the backup to take.
type Backup struct {
	// ID names the backup. It has only letters, digits and dashes, and is the same for every attempt.
	ID       string      `json:"id"`
	Method   plan.Method `json:"method,omitempty"`
	Name     string      `json:"name,omitempty"`
	Schedule string      `json:"schedule,omitempty"`
	// Donors are instance names in order of preference. The first that grants a lease is used.
	Donors []string `json:"donors,omitempty"`
	// RetentionDays is the retention period of this backup. It is ignored if Keep is set.
	RetentionDays int `json:"retentionDays,omitempty"`
	// Keep is the number of backups of Schedule to retain.
	Keep int `json:"keep,omitempty"`
	// WindowDays is how far back the binlog archive must reach. With zero, no archived binlog is deleted.
	WindowDays int `json:"windowDays,omitempty"`
	// WayBack, Shortened and HandedOver are those of plan.Retention.
	WayBack    string   `json:"wayBack,omitempty"`
	Shortened  []string `json:"shortened,omitempty"`
	HandedOver []string `json:"handedOver,omitempty"`
	// Yielding are the backups that may be deleted early, in this order, if the first store is full.
	Yielding []string `json:"yielding,omitempty"`
	// ExpansionTimeout is how long a full volume is given to grow before that. It is zero if the volume cannot grow.
	ExpansionTimeout time.Duration `json:"expansionTimeout,omitempty"`
}

// Restore describes the point to restore. With no field of the target set, it is the latest point.
type Restore struct {
	// SnapshotID is the backup to start from. Without a target, its end is restored.
	SnapshotID string    `json:"snapshotID,omitempty"`
	Time       time.Time `json:"time,omitzero"`
	GTID       string    `json:"gtid,omitempty"`
	BeforeGTID string    `json:"beforeGTID,omitempty"`
	// GTIDSet is the exact set to restore. A repeated attempt uses it to reach the same point as the first.
	GTIDSet *string `json:"gtidSet,omitempty"`
	// Current is the timeline of a cluster that is restored in place. Only it and its relatives are considered.
	Current string `json:"current,omitempty"`
	// AnyNamespace allows Source to be found in another namespace's directory if Namespace does not have it.
	AnyNamespace bool `json:"anyNamespace,omitempty"`
	// Standby means that the data is for a standby site, whose accounts must stay those of its source.
	Standby bool `json:"standby,omitempty"`
	// Staged means that WorkDir is the staging directory of the first instance's volume. The verified data is offered
	// there, and not on Port.
	Staged bool `json:"staged,omitempty"`
	// Port is where the verified data is offered.
	Port int `json:"port,omitempty"`
	// InstanceMemoryLimit is the memory limit in bytes of the instance that clones the data, or 0.
	InstanceMemoryLimit int64 `json:"instanceMemoryLimit,omitempty"`
	// OwnerPasswordFile holds the password that the application's account gets.
	OwnerPasswordFile string `json:"ownerPasswordFile,omitempty"`
}

// Staged reports whether the task is a restore into the volume of an instance.
func (t Task) Staged() bool { return t.Restore != nil && t.Restore.Staged }

// Encode returns the task as the value of an environment variable. Dollar signs are escaped, because the kubelet would
// expand $(NAME) in a database name or a path.
func (t Task) Encode() (string, error) {
	text, err := json.Marshal(t)
	if err != nil {
		return "", fmt.Errorf("encode task: %w", err)
	}
	return strings.ReplaceAll(string(text), "$", `\u0024`), nil
}

// Decode reads what Encode wrote.
func Decode(text string) (Task, error) {
	var t Task
	if err := json.Unmarshal([]byte(text), &t); err != nil {
		return Task{}, fmt.Errorf("decode task: %w", err)
	}
	return t, nil
}
