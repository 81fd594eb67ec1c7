// SPDX-License-Identifier: Apache-2.0

package operation

import "slices"

// Verdict is what a request does about a running operation.
type Verdict string

const (
	// Proceed starts the request, and the running operation continues.
	Proceed Verdict = "Proceed"
	// Interrupt starts the request. The running operation abandons its step, and asks again.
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
		Wait: {Cutover, Hibernation, Waking},
		Proceed: {
			Restore, Update, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, ScaleIn, VolumeReplacement,
			PendingHibernation, Deletion, Following,
		},
	},
	// Without the wait for a Restore, a frequent schedule could postpone the Cutover forever.
	ScheduledBackup: {
		Wait: {Restore, Cutover, Hibernation, Waking},
		Proceed: {
			Backup, Update, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, ScaleIn, VolumeReplacement,
			PendingHibernation, Deletion, Following,
		},
	},
	// New pods could not clone the restored data if they had another version than the restore Job.
	Restore: {
		Refuse:  {Restore, Cutover, PendingUpgrade, Upgrade, PendingHibernation, Hibernation, Deletion, Following},
		Proceed: {Backup, Update, Soak, ReadReplicaUpdate, Rollback, ScaleIn, VolumeReplacement, Waking},
	},
	// An operation that needs a healthy cluster is not waited for, because a restore may be the way back to one.
	Cutover: {
		Refuse:    {Upgrade, Hibernation, Deletion, Following},
		Wait:      {Backup, Waking},
		Interrupt: {Update, Soak, ReadReplicaUpdate, Rollback, ScaleIn, VolumeReplacement},
		Proceed:   {PendingUpgrade, PendingHibernation},
		Same:      {Restore, Cutover},
	},
	// A pod that a backup is reading from is not restarted. That is a precondition, because only the instance knows it.
	Update: {
		Wait:    {Restore, Cutover, ReadReplicaUpdate, ScaleIn, VolumeReplacement, Hibernation, Waking, Deletion},
		Proceed: {Backup, PendingHibernation, Following},
		Same:    {Update, Soak, PendingUpgrade, Upgrade, Rollback},
	},
	// This row also applies in the mode Manual, in which the user restarts the pods and no Update asks.
	Upgrade: {
		Wait:    {Restore, Cutover, ScaleIn, VolumeReplacement, Hibernation, Waking, Deletion},
		Proceed: {Backup, PendingHibernation, Following},
		Same:    {Update, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback},
	},
	ReadReplicaUpdate: {
		Wait:    {Cutover, Update, ScaleIn, VolumeReplacement, Hibernation, Waking},
		Proceed: {Backup, Restore, Soak, PendingHibernation, Deletion, Following},
		Same:    {ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback},
	},
	// During an Upgrade, a scale-in would remove the copies that a rollback needs. It comes before a replacement, so
	// that no volume is replaced only to be removed.
	ScaleIn: {
		Wait:      {Cutover, Update, Soak, ReadReplicaUpdate, Upgrade, Hibernation, Waking},
		Interrupt: {VolumeReplacement},
		Proceed:   {Backup, Restore, PendingUpgrade, Rollback, PendingHibernation, Deletion, Following},
		Same:      {ScaleIn},
	},
	VolumeReplacement: {
		Wait:    {Cutover, Update, Soak, ReadReplicaUpdate, Upgrade, ScaleIn, Hibernation, Waking},
		Proceed: {Backup, Restore, PendingUpgrade, Rollback, PendingHibernation, Deletion, Following},
		Same:    {VolumeReplacement},
	},
	// A new volume may be what an update is waiting for.
	Reclone: {
		Wait:      {Cutover, ReadReplicaUpdate, ScaleIn, Hibernation, Waking},
		Interrupt: {Update, Soak},
		Proceed:   {Backup, Restore, PendingUpgrade, Upgrade, Rollback, PendingHibernation, Deletion, Following},
		Same:      {VolumeReplacement},
	},
	// All pods wake with one version. During an Upgrade that would pass its point of no return without approval, and
	// during a Rollback the replicas could not start. While Following, the source could purge its binlogs meanwhile.
	Hibernation: {
		Wait:      {Restore, Cutover, Update, Upgrade, Rollback, Following},
		Interrupt: {Backup, Soak, ReadReplicaUpdate, ScaleIn, VolumeReplacement},
		Proceed:   {PendingUpgrade, Deletion},
		Same:      {PendingHibernation, Hibernation, Waking},
	},
	Restart: {
		Refuse:  {Restore, Cutover, Update, Soak, ReadReplicaUpdate, ScaleIn, VolumeReplacement, Hibernation, Waking, Deletion},
		Proceed: {Backup, PendingUpgrade, Upgrade, Rollback, PendingHibernation, Following},
	},
	// The primary role would move to an upgraded replica, which is the point of no return.
	SupervisedRestart: {
		Refuse: {
			Restore, Cutover, Update, Soak, ReadReplicaUpdate, Upgrade, Rollback, ScaleIn, VolumeReplacement, Hibernation,
			Waking, Deletion,
		},
		Proceed: {Backup, PendingUpgrade, PendingHibernation, Following},
	},
	// The load during another operation is not typical.
	Tuning: {
		Wait: {
			Restore, Cutover, Update, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, ScaleIn, VolumeReplacement,
			PendingHibernation, Hibernation, Waking, Deletion, Following,
		},
		Proceed: {Backup},
	},
	// A pod that runs out of memory may be what another operation is waiting for.
	Resize: {
		Wait: {Cutover, Update, Soak, ReadReplicaUpdate, Hibernation, Deletion},
		Proceed: {
			Backup, Restore, PendingUpgrade, Upgrade, Rollback, ScaleIn, VolumeReplacement, PendingHibernation, Waking, Following,
		},
	},
	AccountChange: {
		Wait: {Cutover, Hibernation, Waking, Deletion, Following},
		Proceed: {
			Backup, Restore, Update, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, ScaleIn, VolumeReplacement,
			PendingHibernation,
		},
	},
	// A run fails if the primary closes. No operation waits for a run, because a tenant could then postpone it.
	InitialSQL: {
		Wait:    {Cutover, Update, ScaleIn, VolumeReplacement, PendingHibernation, Hibernation, Waking, Deletion, Following},
		Proceed: {Backup, Restore, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback},
	},
	// It writes as a client does, and follows the primary. A Cutover would discard its tables.
	TableRestore: {
		Refuse:  {Cutover, Hibernation, Deletion, Following},
		Wait:    {Restore, PendingHibernation, Waking},
		Proceed: {Backup, Update, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, ScaleIn, VolumeReplacement},
	},
	// A change of the primary would prolong the time without writes.
	ImportCutover: {
		Wait:    {Restore, Cutover, Update, ScaleIn, VolumeReplacement, Hibernation, Waking, Deletion},
		Proceed: {Backup, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, PendingHibernation},
		Same:    {Following},
	},
	// A hibernation that is pending at the standby would begin as soon as it is promoted.
	SiteSwitchover: {
		Wait:    {Restore, Cutover, Update, ScaleIn, VolumeReplacement, Hibernation, Waking, Deletion},
		Refuse:  {PendingHibernation},
		Proceed: {Backup, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback},
		Same:    {Following},
	},
	// The next pod of a rolling update would get a manager that the canary has not tested (ADR 0022).
	OperatorUpgrade: {
		Wait: {Cutover, Update, Soak},
		Proceed: {
			Backup, Restore, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, ScaleIn, VolumeReplacement,
			PendingHibernation, Hibernation, Waking, Deletion, Following,
		},
	},
}
