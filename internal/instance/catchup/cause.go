// SPDX-License-Identifier: Apache-2.0

package catchup

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
)

// work is what the applier does at one moment.
type work struct {
	// statement is the text of the oldest transaction's DDL statement. Changes of rows have none.
	statement string
	// waitsForLock is true if that transaction waits for a metadata lock.
	waitsForLock bool
	// blocked is true if any worker waits for a client's lock.
	blocked bool
	// oldest are the tables of that transaction, and all those of every worker, each once per worker.
	oldest, all []table
}

// table is a table that a worker is changing.
type table struct {
	name    string // quoted
	keyless bool
}

func (t table) String() string {
	if t.keyless {
		return statements.Printable(t.name) + ", which has no primary key"
	}
	return statements.Printable(t.name)
}

const (
	// decay is the weight of the earlier samples at each new one.
	decay = 0.9
	// forgotten is the weight below which a table is dropped.
	forgotten = 0.1
	// lead is how much busier another table must be to be named instead. Each change of the name is a status write.
	lead = 1.5
)

// tally finds the table that the workers are most often seen at.
type tally struct {
	weights map[table]float64
	busiest table
}

func (t *tally) add(seen []table) {
	if t.weights == nil {
		t.weights = map[table]float64{}
	}
	for one := range t.weights {
		t.weights[one] *= decay
	}
	maps.DeleteFunc(t.weights, func(_ table, weight float64) bool { return weight < forgotten })
	for _, one := range seen {
		t.weights[one]++
	}
	if t.weights[t.busiest] == 0 {
		t.busiest = table{}
	}
	for _, one := range seen {
		if t.weights[one] > lead*t.weights[t.busiest] {
			t.busiest = one
		}
	}
}

// cause returns wire.CatchUp.Cause.
func cause(estimate *wire.CatchUp, w work, busiest table) string {
	stalled, long := estimate.IsStalled(), estimate.InLongTransaction()
	switch {
	case stalled && w.waitsForLock && len(w.oldest) > 0:
		return "waits for a session that has locked " + statements.Printable(w.oldest[0].name)
	case stalled && w.statement != "":
		return "runs a long statement: " + statements.Normalize(w.statement)
	case long && len(w.oldest) > 0:
		return "applies a long transaction on " + suspect(w.oldest).String()
	case long:
		return "applies a long transaction"
	case busiest.name != "" && estimate.GetStalledMilliseconds() <= estimate.GetMilliseconds()/2: // else one may become long
		return "applies many transactions, most on " + busiest.String()
	}
	return ""
}

// suspect prefers a table without a key, in which the applier searches for each row.
func suspect(tables []table) table {
	rank := map[bool]int{true: 0, false: 1}
	return slices.MinFunc(tables, func(a, b table) int {
		return cmp.Or(cmp.Compare(rank[a.keyless], rank[b.keyless]), strings.Compare(a.name, b.name))
	})
}
