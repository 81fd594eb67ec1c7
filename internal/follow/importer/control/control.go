// SPDX-License-Identifier: Apache-2.0

package control

import (
	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	// MaxLag is the lag in seconds from which no cutover begins.
	MaxLag = 5
)

// Request is the stored state of an import.
type Request struct {
	Status     mysqlv1.ImportStatus `json:"status"`
	ClusterUID string               `json:"clusterUID"`
	Primary    task.Instance        `json:"primary"`
	// Verify is the value of naming.AnnotationVerifyImport.
	Verify string `json:"verify,omitempty"`
	// WantsCutover asks for Report.Source.
	WantsCutover bool `json:"wantsCutover,omitempty"`
	// Paused suspends the comparison and the repair of tables.
	Paused bool `json:"paused,omitempty"`
	// AlmostFull is an instance whose volume has no room for a repair.
	AlmostFull string `json:"almostFull,omitempty"`
	// WithoutSource lets the step Opening end although the source cannot be read.
	WithoutSource bool `json:"withoutSource,omitempty"`
}

// Sequence orders the requests of one import. Without it, a delayed request could fence the source after an abort, or
// unfence it during a later cutover.
func (r Request) Sequence() int {
	order := map[mysqlv1.ImportStep]int{
		mysqlv1.ImportFencing: 0, mysqlv1.ImportAborting: 1, mysqlv1.ImportFollowing: 2, mysqlv1.ImportOpening: 3, mysqlv1.ImportDone: 4,
	}
	if r.Status.Cutover == nil {
		return 0
	}
	return int(r.Status.Cutover.Number)*len(order) + order[r.Status.Step]
}

// Report is the answer to a Request.
type Report struct {
	// Problem is why the step makes no progress. It is Temporary if it normally passes, such as a restart.
	Problem   string `json:"problem,omitempty"`
	Temporary bool   `json:"temporary,omitempty"`

	// These belong to the step Following.
	LagSeconds   *int64                      `json:"lagSeconds,omitempty"`
	Checkpoints  []string                    `json:"checkpoints,omitempty"`
	Verification *mysqlv1.ImportVerification `json:"verification,omitempty"`
	Progress     task.Progress               `json:"progress,omitzero"`
	Source       *Source                     `json:"source,omitempty"`

	// Done is true if the work of the step Fencing, Aborting or Opening is complete.
	Done bool `json:"done,omitempty"`
	// Final is the result of Fencing, and Warnings say what Following, Aborting or Opening could not do.
	Final    Final    `json:"final,omitzero"`
	Warnings []string `json:"warnings,omitempty"`
	// Written describes a write to the source after the cutover.
	Written string `json:"written,omitempty"`
}

// Source is what decides whether a cutover can begin.
type Source struct {
	UUID          string `json:"uuid"`
	ReadOnly      bool   `json:"readOnly"`
	SuperReadOnly bool   `json:"superReadOnly"`
	MayFence      bool   `json:"mayFence"`
	Replicates    bool   `json:"replicates"`
}

// Final is the end of the source's history.
type Final struct {
	GTIDSet  string `json:"gtidSet"`
	Position string `json:"position"`
	Local    string `json:"local"`
}
