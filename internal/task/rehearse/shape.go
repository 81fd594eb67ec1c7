// SPDX-License-Identifier: Apache-2.0

package rehearse

import (
	"slices"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// class is how a statement is rehearsed.
type class int

const (
	// classOther is not run, because it could commit: DDL and CALL would change the copy between the two runs.
	classOther class = iota
	// classControl ends a transaction or selects a database, and does not count as workload.
	classControl
	// classServer is about the server or the session, whose answers differ between any two servers. Only errors count.
	classServer
	// classData reads or writes rows.
	classData
)

// classOf takes the text of a digest.
func classOf(text string) class {
	l := lexer.New(text, lexer.Mode{})
	switch first, second := l.NextSQL(), l.NextSQL(); {
	case first.Is("SELECT", "WITH", "TABLE", "VALUES", "(", "INSERT", "REPLACE", "UPDATE", "DELETE"):
		return classData
	case first.Is("COMMIT", "ROLLBACK", "SAVEPOINT", "RELEASE", "XA", "USE"), first.Is("START", "BEGIN") && second.Is("TRANSACTION", "WORK"):
		return classControl
	case first.Is("SHOW", "DO", "EXPLAIN", "DESCRIBE", "DESC"), first.Is("SET") && !second.Is("PASSWORD", "DEFAULT"):
		return classServer
	}
	return classOther
}

// traits are what keeps the result of a statement from being compared.
type traits struct {
	// system is true if it reads a system schema.
	system bool
	// undetermined is true if two runs on the same data may rightly have different results.
	undetermined bool
}

func (t traits) with(other traits) traits {
	return traits{system: t.system || other.system, undetermined: t.undetermined || other.undetermined}
}

// shape is what the text of a statement says about its result.
type shape struct {
	traits

	// limit is the offset of the outermost LIMIT, or zero. ordered is true if that has an ORDER BY.
	limit   int
	ordered bool
}

// The results of these functions depend on chance, the server, the session, statistics, or the order in which the rows
// are read. The current time is not among them, because every run gets the same.
const undeterminedFunctions = `RAND UUID UUID_SHORT RANDOM_BYTES VERSION ICU_VERSION COMPRESS CONNECTION_ID
	PS_CURRENT_THREAD_ID LAST_INSERT_ID FOUND_ROWS ROW_COUNT MATCH
	ANY_VALUE GROUP_CONCAT JSON_ARRAYAGG JSON_OBJECTAGG ST_COLLECT`

func isSystemSchema(name string) bool {
	return slices.Contains([]string{"information_schema", "performance_schema", "mysql", "sys"}, strings.ToLower(name))
}

func (d definitions) shapeOf(text string, mode lexer.Mode) (s shape) {
	var previous lexer.Token
	l, depth := lexer.New(text, mode), 0
	for t := l.NextSQL(); t.Kind != lexer.End; previous, t = t, l.NextSQL() {
		s.traits = s.with(traits{system: t.Is(".") && isSystemSchema(previous.Unquoted()), undetermined: isUndetermined(previous, t, depth)})
		if t.Kind != lexer.String {
			s.traits = s.with(d[strings.ToLower(t.Unquoted())])
		}
		switch {
		case t.Is("("):
			depth++
		case t.Is(")"):
			depth--
		case depth > 0:
		case t.Is("ORDER"):
			s.ordered = true
		case t.Is("LIMIT"):
			s.limit = len(text) - len(l.Rest()) - len(t.Text)
		}
	}
	return s
}

// isUndetermined also matches variables, window functions, and a LIMIT in a subquery, whose ties cannot be broken.
func isUndetermined(previous, t lexer.Token, depth int) bool {
	return t.Is("@", "OVER") || t.Is("LIMIT") && depth > 0 || t.Is("(") && previous.Is(strings.Fields(undeterminedFunctions)...)
}

// probe returns a statement with the same result as text, except that all columns break the ties of its LIMIT. It
// returns "" for a write with a LIMIT, which has no columns.
func (s shape) probe(text string, columns int) string {
	if s.limit == 0 {
		return text
	} else if columns == 0 {
		return ""
	}
	positions, prefix := make([]string, columns), " ORDER BY "
	for i := range positions {
		positions[i] = strconv.Itoa(i + 1)
	}
	if s.ordered {
		prefix = ", "
	}
	return text[:s.limit] + prefix + strings.Join(positions, ", ") + " " + text[s.limit:]
}
