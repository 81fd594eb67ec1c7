// SPDX-License-Identifier: Apache-2.0

package querylog

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

var (
	slowStart    = regexp.MustCompile(`^# Time: (\d{4}-\d\d-\d\dT\S+)$`)
	slowUser     = regexp.MustCompile(`^# User@Host: .*?\[(.*)\] @ (\S*) \[(.*)\]\s+Id:\s*(\d+)$`)
	slowValue    = regexp.MustCompile(`(\w+): (\S+)`)
	slowSet      = regexp.MustCompile(`^SET (\w+=\d+,)*timestamp=\d+;$`)
	generalStart = regexp.MustCompile(`^(\d{4}-\d\d-\d\dT\S+)\t\s*(\d+) ([A-Za-z ]+)\t(.*)$`)
	// banner is the first of the lines that mysqld writes when it opens a log.
	banner = regexp.MustCompile(`^\S*mysqld\S*, Version: .* started with:$`)
)

// isOwn reports whether an account belongs to the operator.
func isOwn(user string) bool {
	return user == naming.AccountManager || strings.HasPrefix(user, naming.AccountPrefix)
}

// entry is a log entry that is being read.
type entry struct {
	values    []any
	statement string
	own       bool // it belongs to one of the operator's accounts
}

func (e *entry) add(line string) {
	switch {
	case e.statement == "":
		e.statement = line
	case len(e.statement) <= maxStatement:
		e.statement += "\n" + line
	}
}

// emit logs the entry, unless it is nil or the operator's.
func (e *entry) emit(log logr.Logger, message string) {
	if e == nil || e.own {
		return
	}
	if len(e.statement) > maxStatement {
		e.statement, e.values = e.statement[:maxStatement], append(e.values, "truncated", true)
	}
	log.Info(message, append(e.values, "statement", e.statement)...)
}

// slowParser reads the slow query log.
type slowParser struct {
	log     logr.Logger
	pending *entry
	inBody  bool
	// database is carried from entry to entry, because mysqld writes it only when it changes.
	database string
}

func (p *slowParser) line(text string) {
	start := slowStart.FindStringSubmatch(text)
	switch {
	case start != nil:
		p.flush()
		p.pending = &entry{values: []any{"logged_at", start[1]}}
	case banner.MatchString(text):
		p.flush()
	case p.pending == nil:
	case p.inBody:
		p.pending.add(text)
	default:
		p.header(text)
	}
}

func (p *slowParser) header(text string) {
	switch user := slowUser.FindStringSubmatch(text); {
	case user != nil:
		p.pending.values = append(p.pending.values, "user", user[1], "host", cmp.Or(user[3], user[2]), "thread", number(user[4]))
		p.pending.own = isOwn(user[1])
	case strings.HasPrefix(text, "# Query_time: "):
		p.pending.values = append(p.pending.values, measurements(text)...)
	case strings.HasPrefix(text, "use "):
		p.database = strings.TrimSuffix(strings.TrimPrefix(text, "use "), ";")
	case slowSet.MatchString(text):
		p.pending.values, p.inBody = append(p.pending.values, "database", p.database), true
	}
}

func (p *slowParser) flush() {
	if p.inBody {
		p.pending.statement = strings.TrimSuffix(p.pending.statement, ";")
		p.pending.emit(p.log, "Slow query")
	}
	p.pending, p.inBody = nil, false
}

// measurements returns the pairs of a "# Query_time" line, including those that log_slow_extra adds.
func measurements(text string) (values []any) {
	for _, pair := range slowValue.FindAllStringSubmatch(text, -1) {
		values = append(values, strings.ToLower(pair[1]), number(pair[2]))
	}
	return values
}

// number returns text as a number if it is one.
func number(text string) any {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n
	}
	if x, err := strconv.ParseFloat(text, 64); err == nil {
		return x
	}
	return text
}

// threadSet is a sparse bitmap of thread IDs. A killed connection logs no Quit and looks like an idle one, so it must
// stay in the set. With one bit for each, a million consecutive ones take less than 1 MiB.
type threadSet map[uint64]uint64

const wordBits = 64

func (s threadSet) has(id uint64) bool { return s[id/wordBits]&(1<<(id%wordBits)) != 0 }

func (s threadSet) add(id uint64) { s[id/wordBits] |= 1 << (id % wordBits) }

func (s threadSet) remove(id uint64) {
	s[id/wordBits] &^= 1 << (id % wordBits)
	if s[id/wordBits] == 0 {
		delete(s, id/wordBits)
	}
}

// generalParser reads the general query log.
type generalParser struct {
	log     logr.Logger
	pending *entry
	// own holds the connections of the operator's accounts. Only the Connect entry names the account. The manager's
	// sessions set sql_log_off, so those that connected before the log was enabled write nothing.
	own threadSet
}

func (p *generalParser) line(text string) {
	start := generalStart.FindStringSubmatch(text)
	switch {
	case start != nil:
		p.flush()
		p.begin(start[1], start[2], start[3], start[4])
	case banner.MatchString(text):
		p.flush()
	case p.pending != nil:
		p.pending.add(text)
	}
}

func (p *generalParser) begin(at, thread, command, argument string) {
	id, _ := strconv.ParseUint(thread, 10, 64) // generalStart matches only digits
	if command == "Connect" {
		p.own.remove(id) // thread IDs start again with each mysqld
		if user, _, _ := strings.Cut(argument, "@"); isOwn(user) {
			p.own.add(id)
		}
	}
	p.pending = &entry{values: []any{"logged_at", at, "thread", number(thread), "command", command}, statement: argument, own: p.own.has(id)}
	if command == "Quit" {
		p.own.remove(id)
	}
}

func (p *generalParser) flush() {
	p.pending.emit(p.log, "Query")
	p.pending = nil
}
