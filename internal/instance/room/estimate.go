// SPDX-License-Identifier: Apache-2.0

package room

// Work is what a donor is asked for. Its value is its name in messages.
type Work string

// The kinds of Work.
const (
	Clone Work = "a clone"
	Dump  Work = "a logical backup"
)

// Request describes the lease of a donor.
type Request struct {
	Work Work
	// RecipientLimit is the memory limit of the container that starts on the clone, or 0. Backup is true if that is a Job.
	RecipientLimit int64
	Backup         bool
	// restore is true if the donor is a restore Job.
	restore bool
}

const (
	// dictionaryPercent is the resident memory of loaded tables, relative to InnoDB's heaps. Locks and the Performance
	// Schema hold the rest.
	dictionaryPercent = 160
	// unevicted is how many tables without foreign keys a dump loads between two evictions, which are 47 s apart.
	unevicted = 15000
)

// schema counts the objects of the users' tables.
type schema struct {
	tables, columns, indexes, keyParts, fullText int64
	// labels are those of ENUM and SET. text is the size of types, comments, expressions and defaults.
	labels, text int64
	// partitionIndexes counts each index once for each partition.
	partitions, partitionIndexes int64
	// linked is the number of tables that have a foreign key or are the parent of one.
	linked int64
}

// need returns the memory that work adds to a server whose dictionary has the size loaded. The factors are from the
// resident memory of MySQL 8.0, 8.4 and 9.7 (ADR 0089).
func (s schema) need(work Work, loaded int64) int64 {
	if work == Clone {
		return s.definitions()
	}
	return max(s.dictionary()-loaded, 0)
}

// definitions returns the size of the definitions of all tables. A donor holds them at once during its first clone, and
// a recipient during its first start. It has a surplus of a tenth, because neither can be stopped then.
func (s schema) definitions() int64 {
	return (8*miB + s.tables*9*kiB + s.columns*1750 + s.labels*110 + s.text + s.indexes*kiB + s.keyParts*256 + s.linked*1500 +
		s.fullText*112*kiB + s.partitions*2*kiB + s.partitionIndexes*640) / 10 * 11
}

// dictionary returns the peak of InnoDB's dictionary while every table is opened in turn.
func (s schema) dictionary() int64 {
	heaps := (s.tables+s.partitions)*2500 + (s.indexes+s.partitionIndexes)*4600 + s.columns*100
	return heaps / max(s.tables, 1) * min(s.tables, s.linked+unevicted) / 100 * dictionaryPercent
}
