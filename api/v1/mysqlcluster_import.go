// SPDX-License-Identifier: Apache-2.0

package v1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ImportSpec copies a running MySQL server into a new cluster, and follows it until the cutover. See docs/import.md.
type ImportSpec struct {
	// source is the server to import.
	// +required
	Source ImportSource `json:"source,omitzero"`

	// method is how the data is copied. Auto (the default) clones the source if it can, and otherwise copies rows.
	// +optional
	Method ImportMethod `json:"method,omitempty"`

	// threads is the number of connections with which a logical copy reads the source, from 1 to 16. The default is 4.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=16
	// +optional
	Threads int32 `json:"threads,omitempty"`

	// acceptDifferences names the objects that are imported although the check has found that their copy will differ.
	// Each such blocker gives the name, such as shop.orders.note. shop.orders.* and shop.* cover a table's columns and a
	// database's objects.
	// +listType=set
	// +kubebuilder:validation:MaxItems=128
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=200
	// +optional
	AcceptDifferences []string `json:"acceptDifferences,omitempty"`

	// phase is how far the import may go. Check only examines the source. Follow (the default) also copies, follows and
	// verifies it. Cutover then makes the source read-only and opens the cluster for writes.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Phase",xDescriptors={"urn:alm:descriptor:com.tectonic.ui:select:Check","urn:alm:descriptor:com.tectonic.ui:select:Follow","urn:alm:descriptor:com.tectonic.ui:select:Cutover"}
	Phase ImportPhase `json:"phase,omitempty"`
}

// ImportSource is a MySQL server of version 5.7 or later.
type ImportSource struct {
	// host is a host name or an IP address that reaches exactly one server.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^([-_.a-zA-Z0-9]+|[0-9a-fA-F]*:[0-9a-fA-F]*:[.:0-9a-fA-F]*)$')",message="host must be a host name or an IP address, without a scheme or a port"
	// +required
	Host string `json:"host,omitempty"`

	// port is the server's TCP port. The default is 3306.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	// +optional
	Port int32 `json:"port,omitempty"`

	// secretRef names a Secret with the keys username and password.
	// +required
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Account on the source"
	SecretRef ObjectReference `json:"secretRef,omitzero"`

	// tls configures the connection to the server.
	// +optional
	TLS *ExternalTLS `json:"tls,omitempty"`
}

// ImportMethod is how an import copies the data.
//
// +kubebuilder:validation:Enum=Auto;Clone;Logical
type ImportMethod string

// The methods of an import.
const (
	ImportAuto    ImportMethod = "Auto"
	ImportClone   ImportMethod = "Clone"
	ImportLogical ImportMethod = "Logical"
)

// ImportPhase is how far an import may go.
//
// +kubebuilder:validation:Enum=Check;Follow;Cutover
type ImportPhase string

// The phases of an import.
const (
	ImportCheck   ImportPhase = "Check"
	ImportFollow  ImportPhase = "Follow"
	ImportCutover ImportPhase = "Cutover"
)

// ImportStep is a step of an import.
//
// +kubebuilder:validation:MaxLength=32
type ImportStep string

const (
	// ImportChecking means that the source has not passed the check. The cluster has no instances.
	ImportChecking ImportStep = "Checking"
	// ImportChecked means that the source has passed the check, and the phase is Check.
	ImportChecked ImportStep = "Checked"
	// ImportCopying means that a Job copies the source into a temporary volume, which the first instance then clones.
	ImportCopying ImportStep = "Copying"
	// ImportFollowing means that the cluster applies the source's transactions.
	ImportFollowing ImportStep = "Following"
	// ImportFencing means that the source is made read-only, and its last transactions are applied.
	ImportFencing ImportStep = "Fencing"
	// ImportAborting means that a cutover has failed, and the source is made writable again.
	ImportAborting ImportStep = "Aborting"
	// ImportOpening means that the cluster opens for writes, and gets the last changes to accounts and events. It cannot
	// be canceled.
	ImportOpening ImportStep = "Opening"
	// ImportDone means that the cluster has replaced the source.
	ImportDone ImportStep = "Done"
)

// ImportStatus is the stored progress of an import. The condition Imported explains it.
type ImportStatus struct {
	// step is Checking, Checked, Copying, Following, Fencing, Aborting, Opening or Done.
	// +optional
	Step ImportStep `json:"step,omitempty"`

	// stepTime is when the step began.
	// +optional
	StepTime metav1.Time `json:"stepTime,omitzero"`

	// job is the state of the Job that checks or copies the source.
	// +optional
	Job *ImportJobStatus `json:"job,omitempty"`

	// defaultTLSMode applies if spec.import.source.tls is empty. It is Required. If it is absent, the import is from
	// before release 0.6.0, and has the default Preferred.
	// +optional
	DefaultTLSMode TLSMode `json:"defaultTLSMode,omitempty"`

	// sourceVersion is the MySQL version of the source.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	SourceVersion string `json:"sourceVersion,omitempty"`

	// method is Clone or Logical.
	// +optional
	Method ImportMethod `json:"method,omitempty"`

	// blockers are the findings of the latest check that prevent the import, each with its remedy.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=1024
	// +optional
	Blockers []string `json:"blockers,omitempty"`

	// warnings say how the cluster differs from the source, and how the import affects the source's clients. After the
	// cutover, they say what it has left to the user.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=1024
	// +optional
	Warnings []string `json:"warnings,omitempty"`

	// progress of the copy or of the verification.
	// +optional
	Progress *Progress `json:"progress,omitempty"`

	// lagSeconds is how far the cluster is behind the source. While that is unknown, it is absent for a minute, and then
	// a lower bound. It is absent after the cutover.
	// +optional
	LagSeconds *int64 `json:"lagSeconds,omitempty"`

	// updateTime is when progress, lagSeconds and checkpoints were stored. They are stored at most every ten seconds.
	// +optional
	UpdateTime metav1.Time `json:"updateTime,omitzero"`

	// checkpoints map binlog positions of a source without GTIDs to the numbers that its transactions have received.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:MaxLength=640
	// +optional
	Checkpoints []string `json:"checkpoints,omitempty"`

	// verification is the comparison of every table with the source.
	// +optional
	Verification *ImportVerification `json:"verification,omitempty"`

	// cutover is the latest cutover.
	// +optional
	Cutover *ImportCutoverStatus `json:"cutover,omitempty"`
}

// ImportJobStatus is the state of the Job that checks or copies the source of an import.
type ImportJobStatus struct {
	// number is part of the Job's name.
	// +optional
	Number int32 `json:"number,omitempty"`

	// generation is that of the spec when the Job was requested.
	// +optional
	Generation int64 `json:"generation,omitempty"`

	// failures is the number of Jobs that have failed in a row.
	// +optional
	Failures int32 `json:"failures,omitempty"`

	// nextAttemptTime is when the Job starts, after another has failed.
	// +optional
	NextAttemptTime *metav1.Time `json:"nextAttemptTime,omitempty"`

	// host is the IP address at which the Job offers the copy, while it does.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Host string `json:"host,omitempty"`

	// gtidSet is the set of transactions in the copy.
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	GTIDSet string `json:"gtidSet,omitempty"`

	// dataBytes is the size of the copy.
	// +optional
	DataBytes int64 `json:"dataBytes,omitempty"`
}

// ImportVerification is the state of the comparison of a cluster's tables with those of its source.
type ImportVerification struct {
	// request is the value that the annotation mysql.keelson.dev/verify-import had. Another value starts a new comparison.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Request string `json:"request,omitempty"`

	// sourceUUID is the server_uuid of the source. Another server is compared again.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	SourceUUID string `json:"sourceUUID,omitempty"`

	// tables is the number of tables.
	// +optional
	Tables int32 `json:"tables,omitempty"`

	// compared is the number of tables that have been compared.
	// +optional
	Compared int32 `json:"compared,omitempty"`

	// lastTable is the table after which the comparison continues.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	LastTable string `json:"lastTable,omitempty"`

	// pending are the tables that must be compared again, for example after DDL. With more than 256, all tables are.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=256
	// +kubebuilder:validation:items:MaxLength=1024
	// +optional
	Pending []string `json:"pending,omitempty"`

	// position is the place in the source's binlogs, as FILE:OFFSET, up to which DDL has been taken into account.
	// +kubebuilder:validation:MaxLength=640
	// +optional
	Position string `json:"position,omitempty"`

	// repairs are the last 20 objects that differed, and were copied again.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=20
	// +optional
	Repairs []ImportMismatch `json:"repairs,omitempty"`

	// mismatches are the tables, views and stored programs that differ. The comparison of further tables waits while
	// there are 20.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=20
	// +optional
	Mismatches []ImportMismatch `json:"mismatches,omitempty"`

	// completionTime is when every table, view and stored program had been found equal. DDL removes it.
	// +optional
	CompletionTime *metav1.Time `json:"completionTime,omitempty"`
}

// ImportMismatch is an object that differs between a cluster and its source.
type ImportMismatch struct {
	// table is the quoted name. That of another object than a table begins with its kind.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Table string `json:"table,omitempty"`

	// message says what differs.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`

	// repairing is true while the operator copies the table again. Otherwise the message says what prevents that.
	// +optional
	Repairing bool `json:"repairing,omitempty"`
}

// ImportCutoverStatus is the state of one cutover.
type ImportCutoverStatus struct {
	// number counts the cutovers.
	// +optional
	Number int32 `json:"number,omitempty"`

	// undo is the variable that an abort turns off on the source: read_only or super_read_only. It is empty if the
	// operator does not change the source.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Undo string `json:"undo,omitempty"`

	// failure is why the cutover was aborted. No other begins until spec.import.phase has been Follow.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Failure string `json:"failure,omitempty"`

	// finalGTIDSet has all transactions of the source. Storing it is the point of no return.
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	FinalGTIDSet *string `json:"finalGTIDSet,omitempty"`

	// finalPosition is the end of the source's binlogs at that point, as FILE:OFFSET.
	// +kubebuilder:validation:MaxLength=640
	// +optional
	FinalPosition string `json:"finalPosition,omitempty"`

	// localGTIDSet has the GTIDs that only the cluster had at that point. The source has their changes, and must add them
	// to its gtid_purged before it can replicate from the cluster.
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	LocalGTIDSet string `json:"localGTIDSet,omitempty"`
}

// IsImported reports whether the first data of a cluster comes from spec.import.
func (s *MySQLClusterSpec) IsImported() bool {
	return s.Bootstrap != nil && s.Bootstrap.Recovery != nil && s.Bootstrap.Recovery.Import
}

// ImportStep returns the step of the import, or "" if none has begun.
func (s *MySQLClusterStatus) ImportStep() ImportStep {
	if s.Import == nil {
		return ""
	}
	return s.Import.Step
}

// Unrepairable returns the mismatches that need the user.
func (v *ImportVerification) Unrepairable() (list []ImportMismatch) {
	for _, m := range v.Mismatches {
		if !m.Repairing {
			list = append(list, m)
		}
	}
	return list
}
