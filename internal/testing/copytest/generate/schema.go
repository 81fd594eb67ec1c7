// SPDX-License-Identifier: Apache-2.0

package generate

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
)

// Options describe the server that runs the statements.
type Options struct {
	Features Features
	// Series is 57, 80, 84 and so on.
	Series int
	// Outside is true for the source of an import, which runs statements that a cluster refuses.
	Outside bool
}

// Schema is the statements of one seed. Each list needs a session of its own, and Decision that of Prepare.
type Schema struct {
	Seed     int
	Database string
	// Create precedes the copy.
	Create []string
	// Prepare leaves an XA transaction prepared, which Decision ends. Both may be empty.
	Prepare, Decision []string
	// Later follows the copy.
	Later []string
}

// RowColumn is in every table and view. Rows with the same value in it are duplicates.
const RowColumn = "n"

type generator struct {
	Options
	*rand.Rand
	id, database string
	objects      int
	tables       []*table
	// mode is the sql_mode of the statements in out.
	mode string
	out  []string
	// later are steps that belong to an object, and follow the copy.
	later []func()
}

// New returns the schema of a seed. It uses about two thirds of the selected features, because one can hide another.
func New(seed int, o Options) Schema {
	g := &generator{Options: o, Rand: rand.New(rand.NewPCG(uint64(seed), 0)), id: "s" + strconv.Itoa(seed)}
	g.Features = nil
	for _, f := range all {
		if !g.oneIn(3) && o.Features.Has(f) {
			g.Features = append(g.Features, f)
		}
	}
	g.database = g.name(g.id)
	s := Schema{Seed: seed, Database: g.database}
	g.addf("SET NAMES utf8mb4")
	g.addf("CREATE DATABASE %s %s", Quote(g.database), g.charset().clause())
	s.Create = g.session(g.create)
	if g.has(XA) {
		var decision string
		s.Prepare = g.session(func() { decision = g.prepare(g.tables[0]) })
		s.Decision = []string{decision}
	}
	s.Later = g.session(g.change)
	return s
}

func (g *generator) session(write func()) (statements []string) {
	g.addf("SET NAMES utf8mb4")
	g.addf("USE %s", Quote(g.database))
	g.setSession()
	write()
	statements, g.out = g.out, nil
	return statements
}

func (g *generator) create() {
	for range 2 + g.IntN(2) {
		g.createTable()
		g.setSession()
	}
	for _, step := range g.selected([]step{
		{ForeignKeys, g.createFamily},
		{LocalDates, g.createLocalDates},
		{Programs, g.createPrograms},
		{Renumber, g.createUnnumbered},
		{Admin, g.createAccount},
	}) {
		step()
	}
}

func (g *generator) setSession() {
	g.mode = "STRICT_TRANS_TABLES"
	if g.has(Modes) {
		g.mode = pick(g, "", "TRADITIONAL", "ANSI", "NO_BACKSLASH_ESCAPES", "ANSI_QUOTES,NO_AUTO_VALUE_ON_ZERO",
			"PAD_CHAR_TO_FULL_LENGTH", "NO_UNSIGNED_SUBTRACTION,HIGH_NOT_PRECEDENCE", g.since(80, "TIME_TRUNCATE_FRACTIONAL", "NO_AUTO_CREATE_USER"))
	}
	if g.has(Invalid) {
		g.mode = strings.TrimPrefix(strings.NewReplacer("STRICT_TRANS_TABLES", "", "TRADITIONAL", "").Replace(g.mode)+",ALLOW_INVALID_DATES", ",")
	}
	g.addf("SET sql_mode = '%s'", g.mode)
	if g.has(Zones) {
		g.addf("SET time_zone = %s", pick(g, "DEFAULT", "DEFAULT", "DEFAULT", "'+05:45'", g.since(80, "'America/St_Johns'", "'-03:30'")))
	}
}

type step struct {
	needs Feature
	write func()
}

func (g *generator) selected(steps []step) (writers []func()) {
	for _, s := range steps {
		if g.has(s.needs) {
			writers = append(writers, s.write)
		}
	}
	return writers
}

func (g *generator) addf(format string, args ...any) {
	g.out = append(g.out, fmt.Sprintf(format, args...))
}

func (g *generator) has(f Feature) bool { return g.Features.Has(f) }

func (g *generator) oneIn(n int) bool { return g.IntN(n) == 0 }

func pick[T any](g *generator, choices ...T) T { return choices[g.IntN(len(choices))] }

// with returns the values if a feature is in use.
func (g *generator) with(f Feature, values ...string) []string {
	if g.has(f) {
		return values
	}
	return nil
}

func (g *generator) since(series int, current, older string) string {
	if g.Series >= series {
		return current
	}
	return older
}

func (g *generator) nextID() string {
	g.objects++
	return g.id + "t" + strconv.Itoa(g.objects)
}

func (g *generator) nextName() string { return Quote(g.name(g.nextID())) }

func (g *generator) name(id string) string {
	if g.has(Names) && g.oneIn(2) {
		return id + pick(g, " É", "`", "'", ".x", "-表", "?", "%s", ";", ", (", " /*", " -- x")
	}
	return id
}

// literal returns a string as the session's sql_mode reads it.
func (g *generator) literal(text string) string {
	if !strings.Contains(g.mode, "NO_BACKSLASH_ESCAPES") {
		text = strings.ReplaceAll(text, `\`, `\\`)
	}
	return "'" + strings.ReplaceAll(text, "'", "''") + "'"
}

// Quote returns a name as an identifier.
func Quote(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

var idPattern = regexp.MustCompile(`\bs\d+(t\d+(c\d+)?)?\b`)

// IDs returns those of the names in a text.
func IDs(text string) []string { return idPattern.FindAllString(text, -1) }
