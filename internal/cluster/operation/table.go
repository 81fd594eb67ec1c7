// SPDX-License-Identifier: Apache-2.0

package operation

import "slices"

// Verdict is what a request does about a running operation.
type Verdict string

const (
	// Proceed starts the request, and the running operation continues.
	Proceed Verdict = "Proceed"
	// Interrupt starts the request. The running operation abandons its step, and asks again. A refusal fails it.
	Interrupt Verdict = "Interrupt"
	// Wait postpones the request.
	Wait Verdict = "Wait"
	// Refuse fails the request, so that it cannot take effect when the user no longer expects it.
	Refuse Verdict = "Refuse"
	// Same means that both are stages of one operation, whose own package orders them.
	Same Verdict = "Same"
)

// row lists every kind that can be running under exactly one verdict.
type row map[Verdict][]Kind

// cell returns the verdict for a request and a running operation, or "" if the table has none.
func cell(request, running Kind) Verdict {
	for verdict, kinds := range table[request] {
		if slices.Contains(kinds, running) {
			return verdict
		}
	}
	return ""
}

// table has a row for each request. Tests check that no cell is missing and that no waits form a cycle.
var table = map[Kind]row{ //nolint:gochecknoglobals // constant
	// A requested backup runs beside a Restore, so that it saves the data before the Cutover, which waits for it.
	// The backups of a cluster form one queue.
	Backup: {
		Same: {Backup},
		Wait: {Cutover, Hibernation, Waking, OldManager},
		Proceed: {
			Restore, Update, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, ScaleIn, VolumeReplacement,
			PendingHibernation, Deletion, Following, ImportCutover, SiteSwitchover, TableRestore, IndexBuild,
		},
	},
	// Without the wait for a Restore, a frequent schedule could postpone the Cutover forever.
	ScheduledBackup: {
		Wait: {Restore, Cutover, Hibernation, Waking, OldManager},
		Proceed: {
			Backup, Update, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, ScaleIn, VolumeReplacement,
			PendingHibernation, Deletion, Following, ImportCutover, SiteSwitchover, TableRestore, IndexBuild,
		},
	},
	// New pods could not clone the restored data if they had another version than the restore Job.
	Restore: {
		Refuse: {
			Restore, Cutover, PendingUpgrade, Upgrade, PendingHibernation, Hibernation, Deletion, Following, ImportCutover,
			SiteSwitchover, OldManager,
		},
		Proceed: {Backup, Update, Soak, ReadReplicaUpdate, Rollback, ScaleIn, VolumeReplacement, Waking, TableRestore, IndexBuild},
	},
	// A pod that another operation is replacing would look like one that cannot start.
	PodCheck: {
		Wait: {Update, ScaleIn, VolumeReplacement, Waking},
		Proceed: {
			Backup, Restore, Cutover, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, PendingHibernation, Hibernation,
			Deletion, Following, ImportCutover, SiteSwitchover, TableRestore, IndexBuild, OldManager,
		},
	},
	// An operation that needs a healthy cluster is not waited for, because a restore may be the way back to one.
	Cutover: {
		Refuse:    {Upgrade, Hibernation, Deletion, Following, ImportCutover, SiteSwitchover, OldManager},
		Wait:      {Backup, Waking},
		Interrupt: {Update, Soak, ReadReplicaUpdate, Rollback, ScaleIn, VolumeReplacement, TableRestore, IndexBuild},
		Proceed:   {PendingUpgrade, PendingHibernation},
		Same:      {Restore, Cutover},
	},
	// A pod that a backup is reading from is not restarted. That is a precondition, because only the instance knows it.
	Update: {
		Wait: {
			Restore, Cutover, ReadReplicaUpdate, ScaleIn, VolumeReplacement, Hibernation, Waking, Deletion, ImportCutover,
			SiteSwitchover,
		},
		Proceed: {Backup, PendingHibernation, Following, TableRestore, IndexBuild, OldManager},
		Same:    {Update, Soak, PendingUpgrade, Upgrade, Rollback},
	},
	// A cutover that is past its point of no return may need the instance to open the primary.
	Repair: {
		Wait: {Restore, Cutover, ReadReplicaUpdate, ScaleIn, VolumeReplacement, Hibernation, Waking, Deletion},
		Proceed: {
			Backup, PendingHibernation, Following, ImportCutover, SiteSwitchover, TableRestore, IndexBuild, OldManager,
		},
		Same: {Update, Soak, PendingUpgrade, Upgrade, Rollback},
	},
	// This row also applies in the mode Manual, in which the user restarts the pods and no Update asks.
	Upgrade: {
		Wait: {
			Restore, Cutover, ScaleIn, VolumeReplacement, Hibernation, Waking, Deletion, ImportCutover, SiteSwitchover,
			OldManager,
		},
		Proceed: {Backup, PendingHibernation, Following, TableRestore, IndexBuild},
		Same:    {Update, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback},
	},
	ReadReplicaUpdate: {
		Wait:    {Cutover, Update, ScaleIn, VolumeReplacement, Hibernation, Waking, ImportCutover, SiteSwitchover},
		Proceed: {Backup, Restore, Soak, PendingHibernation, Deletion, Following, TableRestore, IndexBuild, OldManager},
		Same:    {ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback},
	},
	// The update could restart the donor.
	ReadReplicaClone: {
		Wait: {Update, OldManager},
		Proceed: {
			Backup, Restore, Cutover, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, ScaleIn, VolumeReplacement,
			PendingHibernation, Hibernation, Waking, Deletion, Following, ImportCutover, SiteSwitchover, TableRestore, IndexBuild,
		},
	},
	// During an Upgrade, a scale-in would remove the copies that a rollback needs. It comes before a replacement, so
	// that no volume is replaced only to be removed.
	ScaleIn: {
		Wait: {
			Cutover, Update, Soak, ReadReplicaUpdate, Upgrade, Hibernation, Waking, ImportCutover, SiteSwitchover, OldManager,
		},
		Interrupt: {VolumeReplacement},
		Proceed:   {Backup, Restore, PendingUpgrade, Rollback, PendingHibernation, Deletion, Following, TableRestore, IndexBuild},
		Same:      {ScaleIn},
	},
	VolumeReplacement: {
		Wait: {
			Cutover, Update, Soak, ReadReplicaUpdate, Upgrade, ScaleIn, Hibernation, Waking, ImportCutover, SiteSwitchover,
			OldManager,
		},
		Proceed: {Backup, Restore, PendingUpgrade, Rollback, PendingHibernation, Deletion, Following, TableRestore, IndexBuild},
		Same:    {VolumeReplacement},
	},
	// A new volume may be what an update is waiting for.
	Reclone: {
		Wait:      {Cutover, ReadReplicaUpdate, ScaleIn, Hibernation, Waking},
		Interrupt: {Update, Soak},
		Proceed: {
			Backup, Restore, PendingUpgrade, Upgrade, Rollback, PendingHibernation, Deletion, Following, ImportCutover,
			SiteSwitchover, TableRestore, IndexBuild, OldManager,
		},
		Same: {VolumeReplacement},
	},
	// All pods wake with one version. During an Upgrade that would pass its point of no return without approval, and
	// during a Rollback the replicas could not start. While Following, the source could purge its binlogs meanwhile.
	Hibernation: {
		Wait:      {Restore, Cutover, Update, Upgrade, Rollback, Following, ImportCutover, SiteSwitchover, OldManager},
		Interrupt: {Backup, Soak, ReadReplicaUpdate, ScaleIn, VolumeReplacement, TableRestore, IndexBuild},
		Proceed:   {PendingUpgrade, Deletion},
		Same:      {PendingHibernation, Hibernation, Waking},
	},
	Restart: {
		Refuse: {
			Restore, Cutover, Update, Soak, ReadReplicaUpdate, ScaleIn, VolumeReplacement, Hibernation, Waking, Deletion,
			ImportCutover, SiteSwitchover,
		},
		Proceed: {
			Backup, PendingUpgrade, Upgrade, Rollback, PendingHibernation, Following, TableRestore, IndexBuild, OldManager,
		},
	},
	// The primary role would move to an upgraded replica, which is the point of no return.
	SupervisedRestart: {
		Refuse: {
			Restore, Cutover, Update, Soak, ReadReplicaUpdate, Upgrade, Rollback, ScaleIn, VolumeReplacement, Hibernation, Waking,
			Deletion, ImportCutover, SiteSwitchover,
		},
		Proceed: {Backup, PendingUpgrade, PendingHibernation, Following, TableRestore, IndexBuild, OldManager},
	},
	// The load during another operation is not typical.
	Tuning: {
		Wait: {
			Restore, Cutover, Update, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, ScaleIn, VolumeReplacement,
			PendingHibernation, Hibernation, Waking, Deletion, Following, ImportCutover, SiteSwitchover, OldManager,
		},
		Proceed: {Backup, TableRestore, IndexBuild},
	},
	// A pod that runs out of memory may be what another operation is waiting for.
	Resize: {
		Wait: {Cutover, Update, Soak, ReadReplicaUpdate, Hibernation, Deletion, OldManager},
		Proceed: {
			Backup, Restore, PendingUpgrade, Upgrade, Rollback, ScaleIn, VolumeReplacement, PendingHibernation, Waking, Following,
			ImportCutover, SiteSwitchover, TableRestore, IndexBuild,
		},
	},
	AccountChange: {
		Wait: {Cutover, Hibernation, Waking, Deletion, Following, ImportCutover, SiteSwitchover, OldManager},
		Proceed: {
			Backup, Restore, Update, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, ScaleIn, VolumeReplacement,
			PendingHibernation, TableRestore, IndexBuild,
		},
	},
	// A run fails if the primary closes. No operation waits for a run, because a tenant could then postpone it.
	InitialSQL: {
		Wait: {
			Cutover, Update, ScaleIn, VolumeReplacement, PendingHibernation, Hibernation, Waking, Deletion, Following,
			ImportCutover, SiteSwitchover, OldManager,
		},
		Proceed: {Backup, Restore, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, TableRestore, IndexBuild},
	},
	// It writes as a client does, and follows the primary. A Cutover would discard its tables.
	TableRestore: {
		Refuse: {Cutover, Hibernation, Deletion, Following, ImportCutover, SiteSwitchover},
		Wait:   {Restore, PendingHibernation, Waking, OldManager},
		Proceed: {
			Backup, Update, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, ScaleIn, VolumeReplacement, TableRestore,
			IndexBuild,
		},
	},
	// A build makes the replicas lag, and is judged by the load before and after it.
	IndexBuild: {
		Refuse: {Cutover, Hibernation, Deletion, Following, ImportCutover, SiteSwitchover},
		Wait: {
			Restore, Update, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, ScaleIn, VolumeReplacement,
			PendingHibernation, Waking, OldManager,
		},
		Proceed: {Backup, TableRestore},
		Same:    {IndexBuild},
	},
	// A change of the primary would prolong the time without writes.
	ImportCutover: {
		Wait: {Restore, Cutover, Update, ScaleIn, VolumeReplacement, Hibernation, Waking, Deletion, OldManager},
		Proceed: {
			Backup, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, PendingHibernation, SiteSwitchover, TableRestore,
			IndexBuild,
		},
		Same: {Following, ImportCutover},
	},
	// A hibernation that is pending at the standby would begin as soon as it is promoted. A read-only site could not
	// drop the staging databases of a TableRestore, or an index that fails its verification.
	SiteSwitchover: {
		Wait: {
			Restore, Cutover, Update, ScaleIn, VolumeReplacement, Hibernation, Waking, Deletion, TableRestore, IndexBuild,
			OldManager,
		},
		Refuse:  {PendingHibernation},
		Proceed: {Backup, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, ImportCutover},
		Same:    {Following, SiteSwitchover},
	},
	// The next pod of a rolling update would get a manager that the canary has not tested (ADR 0022).
	OperatorUpgrade: {
		Wait: {Cutover, Update, Soak, ImportCutover, SiteSwitchover},
		Proceed: {
			Backup, Restore, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, ScaleIn, VolumeReplacement, PendingHibernation,
			Hibernation, Waking, Deletion, Following, TableRestore, IndexBuild, OldManager,
		},
	},
}
