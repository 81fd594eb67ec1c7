// SPDX-License-Identifier: Apache-2.0

package task

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

// Traits is what the operator needs to know about a kind of task.
type Traits struct {
	// JobName formats the end of a Job's name from the hash of its run and the number of its attempt. A running Job is
	// recognized by its name, so the format must not change. It is empty for the task of a Deployment.
	JobName string
	// Retry gives the delay after failed attempts.
	Retry backoff.Policy
	// Retained means that the Job never expires, because its log can be the only complete result.
	Retained bool
	Needs    Need
}

// Need is a set of things that the pod of a task must have.
type Need int

const (
	// NeedsStore is a storage path.
	NeedsStore Need = 1 << iota
	// NeedsMySQL is the programs of the MySQL image.
	NeedsMySQL
	// NeedsCluster is the addresses of the instances, and the credentials for backups.
	NeedsCluster
	// NeedsLoader is the password of the account that writes to the cluster.
	NeedsLoader
	// NeedsPoint is a work volume into which a backup and its binlogs are restored.
	NeedsPoint

	needsRestore = NeedsStore | NeedsMySQL | NeedsCluster | NeedsPoint
)

func doubling(first, most time.Duration) backoff.Policy {
	return backoff.Policy{First: first, Max: most}
}

// Kinds has every kind of task. Package worker has the code that each one runs.
var Kinds = map[Kind]Traits{ //nolint:gochecknoglobals // a table that never changes
	KindBackup:        {JobName: "%[1]s-%[2]d", Retry: doubling(5*time.Second, 24*time.Hour), Needs: NeedsStore | NeedsMySQL | NeedsCluster},
	KindDelete:        {JobName: "%[1]s-delete", Needs: NeedsStore},
	KindInspect:       {JobName: "inspect-%[1]s", Needs: NeedsStore},
	KindReport:        {JobName: "report-%[1]s", Needs: NeedsStore},
	KindDrill:         {JobName: "drill-%[1]s", Needs: needsRestore},
	KindRestore:       {JobName: "restore-%[1]s-%[2]d", Retry: doubling(5*time.Second, 10*time.Minute), Needs: needsRestore},
	KindTables:        {JobName: "%[1]s-%[2]d", Retry: doubling(5*time.Second, time.Minute), Retained: true, Needs: needsRestore | NeedsLoader},
	KindTablesCleanup: {JobName: "%[1]s-cleanup", Needs: NeedsCluster | NeedsLoader},
	KindIndexProof:    {JobName: "index-%[1]s", Needs: needsRestore},
	KindIndexCreate:   {JobName: "index-%[1]s", Needs: NeedsCluster | NeedsLoader},
	KindRehearsal:     {JobName: "rehearsal-%[1]s", Needs: needsRestore},
	KindImportCheck:   {JobName: "import-%[1]s-%[2]d", Retry: doubling(10*time.Second, 10*time.Minute), Needs: NeedsMySQL},
	KindImportCopy:    {JobName: "import-%[1]s-%[2]d", Retry: doubling(10*time.Second, 10*time.Minute), Needs: NeedsMySQL | NeedsCluster},
	KindArchive:       {Needs: NeedsStore | NeedsCluster},
	KindFeed:          {Needs: NeedsCluster},
	KindSite:          {Needs: NeedsCluster},
}

// Has reports whether the tasks of a kind have a need.
func (k Kind) Has(need Need) bool { return Kinds[k].Needs&need != 0 }

// RetryDelay returns how long the next attempt waits after a number of failed ones.
func (k Kind) RetryDelay(failures int32) time.Duration { return Kinds[k].Retry.After(int(failures)) }
