// SPDX-License-Identifier: Apache-2.0

package sqldump

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// Outline is a dump without rows. mysqldump has written it with the option that Where returns.
type Outline struct {
	// Marker is a random word. mysqldump repeats it in a comment before the rows of each table.
	Marker string
	// Create returns the exact CREATE TABLE statement, and Rows writes the INSERT statements.
	Create func(database, table string) (string, error)
	Rows   func(database, table string, to io.Writer) error
}

// Where returns the option that makes mysqldump select no rows.
func (o Outline) Where() string { return "--where=FALSE /* " + o.Marker + " */" }

// Complete copies the outline with exact tables and their rows. It divides the text as the mysql client will, so that a
// line in the body of a routine cannot direct the rows of one database into another.
func (o Outline) Complete(from io.Reader, to io.Writer) error {
	c := completion{Outline: o, script: lexer.NewScript(from), out: bufio.NewWriterSize(to, lineBuffer)}
	c.views.byName = map[string]*finalView{}
	var statement strings.Builder
	for t := c.script.Next(); t.Kind != lexer.End; t = c.script.Next() {
		switch {
		case t.Kind == lexer.Delimiter:
			if err := c.statement(statement.String(), t.Text); err != nil {
				return err
			}
			statement.Reset()
		case statement.Len() == 0 && isBetweenStatements(t):
			c.between(t.Text)
		default:
			statement.WriteString(t.Text)
		}
	}
	if err := unlessEOF(c.script.Err()); err != nil {
		return err
	}
	if c.rowsDue || statement.Len() > 0 || len(c.views.list) > 0 {
		return c.misread()
	}
	return c.out.Flush()
}

func isBetweenStatements(t lexer.Token) bool {
	return t.Kind == lexer.Space || t.Kind == lexer.Comment || t.Kind == lexer.Command
}

// ErrAmbiguous means that the statements of an outline cannot be told apart.
var ErrAmbiguous = errors.New("the text of a stored program or view has unbalanced quotes or comments")

type completion struct {
	Outline

	script *lexer.Script
	out    *bufio.Writer
	// table is the last one of the database, and mode the SQL mode of the program that is being created.
	database, table, mode string
	// rowsDue is true from a marker until the rows are written.
	rowsDue bool
	views   finalViews
}

func (c *completion) write(text string) { _, _ = c.out.WriteString(text) } // out keeps its first error

func (c *completion) between(text string) {
	c.rowsDue = c.rowsDue || strings.Contains(text, c.Marker)
	if c.views.comment(text, c.database); c.views.open != nil {
		c.views.open.text.WriteString(text)
	} else {
		c.write(text)
	}
}

func (c *completion) misread() error {
	return fmt.Errorf("in database %s, %w", identifier.Quote(c.database), ErrAmbiguous)
}

// tokenAfter returns the content of the name or string that follows a prefix.
func tokenAfter(statement, prefix string) string {
	return lexer.New(strings.TrimPrefix(statement, prefix), lexer.Mode{}).NextSQL().Unquoted()
}

func (c *completion) statement(text, delimiter string) error {
	const disableKeys = "/*!40000 ALTER TABLE "
	switch {
	case strings.Contains(text, c.Marker):
		return c.misread()
	case c.views.open != nil:
		c.views.statement(text)
		return nil
	case c.rowsDue && strings.HasPrefix(text, disableKeys):
		c.write(text + delimiter + "\n")
		c.script.Next() // the line break
		c.rowsDue = false
		return c.Rows(c.database, tokenAfter(text, disableKeys), c.out)
	}
	return c.correct(text, delimiter)
}

func (c *completion) correct(text, delimiter string) (err error) {
	switch {
	case strings.HasPrefix(text, "USE `"):
		c.database, c.table = tokenAfter(text, "USE"), ""
	case strings.HasPrefix(text, "CREATE TABLE `") && delimiter == ";":
		c.table = tokenAfter(text, "CREATE TABLE")
		text, err = c.Create(c.database, c.table)
	case strings.HasPrefix(text, loadMode):
		text = loadMode + "ALLOW_INVALID_DATES," + text[len(loadMode):]
	case strings.HasPrefix(text, "/*!50003 SET sql_mode "):
		c.setMode(text, delimiter)
	case strings.HasPrefix(text, createEvent):
		text = WithExactComment(LoadableEvent(text, c.mode), c.mode)
	case strings.HasPrefix(text, "CREATE DEFINER="):
		text = WithExactComment(text, c.mode)
	case text == "/*!40103 SET TIME_ZONE=@OLD_TIME_ZONE */":
		c.views.release(c.write)
	}
	c.write(text + delimiter)
	return err
}

// setMode first opens the table of a trigger with NO_BACKSLASH_ESCAPES. MySQL would parse the table's expressions in
// that mode, although it stores them with escapes.
func (c *completion) setMode(statement, delimiter string) {
	_, c.mode, _ = strings.Cut(statement, "=")
	c.script.SetMode(lexer.ParseMode(c.mode))
	if lexer.ParseMode(c.mode).NoBackslashEscapes && c.table != "" && delimiter == ";" { // that of an event is another
		// Adapt expects saveMode directly before the mode.
		c.write("DO (SELECT 1 FROM " + identifier.Quote(c.table) + " LIMIT 0);\n" + saveMode + "= @@sql_mode */ ;\n")
	}
}
