// SPDX-License-Identifier: Apache-2.0

package v1

// ConditionImported is present on a MySQLCluster with bootstrap.recovery.import.
//   - True: the cluster has replaced the source. Reason ImportCompleted or SourceWritten.
//   - False: the source still has the current data, or the cutover is in progress. The reason names the state.
const ConditionImported ConditionType = "Imported"

// Reasons of the condition Imported. Ready and Available repeat them until the cluster has data.
const (
	// ReasonCheckingSource means that a Job is checking whether the source can be imported.
	ReasonCheckingSource Reason = "CheckingSource"
	// ReasonSourceRefused means that the source cannot be imported. Fix what status.import.blockers lists; the operator
	// checks again.
	ReasonSourceRefused Reason = "SourceRefused"
	// ReasonSourceChecked means that the source can be imported. Read status.import.warnings, and set spec.import.phase
	// to Follow.
	ReasonSourceChecked Reason = "SourceChecked"
	// ReasonCopyingSource means that the source's data is being copied.
	ReasonCopyingSource Reason = "CopyingSource"
	// ReasonCopyFailed means that the copy failed, for example because a table was altered meanwhile. The operator starts
	// it again.
	ReasonCopyFailed Reason = "CopyFailed"
	// ReasonBehindSource means that the cluster is starting to follow the source, or is five seconds or more behind it.
	ReasonBehindSource Reason = "BehindSource"
	// ReasonImportStalled means that the import cannot continue. The message has the cause and the remedy.
	ReasonImportStalled Reason = "ImportStalled"
	// ReasonComparingTables means that the tables are being compared with the source's.
	ReasonComparingTables Reason = "ComparingTables"
	// ReasonTablesDiffer means that an object differs from the source's and cannot be copied again, which prevents the
	// cutover. See status.import.verification.mismatches.
	ReasonTablesDiffer Reason = "TablesDiffer"
	// ReasonReadyForCutover means that the cluster is verified and current. Set spec.import.phase to Cutover.
	ReasonReadyForCutover Reason = "ReadyForCutover"
	// ReasonCutoverWaiting means that a requested cutover waits for what the message names, such as the user making the
	// source read-only.
	ReasonCutoverWaiting Reason = "CutoverWaiting"
	// ReasonCuttingOver means that writes are moving from the source to the cluster.
	ReasonCuttingOver Reason = "CuttingOver"
	// ReasonCutoverAborted means that the cutover failed, and the cluster follows the source again. To retry, set
	// spec.import.phase to Follow and then to Cutover.
	ReasonCutoverAborted Reason = "CutoverAborted"
	// ReasonImportCompleted means that the cluster has replaced the source.
	ReasonImportCompleted Reason = "ImportCompleted"
	// ReasonSourceWritten means that a client has written to the source after the cutover. The cluster lacks that write.
	// Move the client, recover the write from the source's binlog, and remove spec.import.
	ReasonSourceWritten Reason = "SourceWritten"
)
