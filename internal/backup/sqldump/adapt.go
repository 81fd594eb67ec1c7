// SPDX-License-Identifier: Apache-2.0

package sqldump

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"
)

const (
	// lineBuffer holds any line that is examined. Longer lines, which have rows, are copied in pieces.
	lineBuffer = 256 << 10
	// maxDefinition bounds the memory for one CREATE TABLE statement.
	maxDefinition = 16 << 20

	// removedModes are the values of sql_mode that MySQL 8.0 removed. A server lists the modes that a combination such
	// as ORACLE stands for beside it, and the others affect only GRANT and SHOW CREATE TABLE.
	removedModes = `NO_AUTO_CREATE_USER NO_FIELD_OPTIONS NO_KEY_OPTIONS NO_TABLE_OPTIONS DB2 MAXDB MSSQL MYSQL323 MYSQL40
		ORACLE POSTGRESQL`

	// loadMode begins the line that sets the SQL mode for all rows.
	loadMode = "/*!40101 SET @OLD_SQL_MODE=@@SQL_MODE, SQL_MODE='"
	// saveMode precedes the SQL mode of a program.
	saveMode    = "/*!50003 SET @saved_sql_mode "
	createEvent = "/*!50106 CREATE*/"

	quotedName = "`(?:[^`]|``)+`"
)

var (
	setMode          = regexp.MustCompile(`^(/\*!50003 SET sql_mode += ')([A-Z0-9_,]*)(' \*/ ;;?\n)$`)
	setCharacterSet  = regexp.MustCompile(`^/\*!\d+ SET character_set_client = `)
	createTablespace = regexp.MustCompile(`^CREATE TABLESPACE (` + quotedName + `)`)
	inTablespace     = regexp.MustCompile(`^\) /\*!50100 TABLESPACE (` + quotedName + `) .*?ENGINE=InnoDB`)
	definerClause    = regexp.MustCompile(`^(?:CREATE|(?:/\*!\d+ CREATE\*/ )?/\*!\d+) DEFINER=(` + quotedName + `@` + quotedName + `)`)
	compressed       = regexp.MustCompile(`^[^']* KEY_BLOCK_SIZE=(\d+)`)
)

// Adapt copies a dump with these changes. It allows invalid dates, which the load would turn into zeros. It drops the
// SQL modes that no longer exist from the settings of routines, triggers and events. It creates a general
// tablespace before the first table in it, which mysqldump omits. And it halves large binary values; see copyInsert.
// It also applies LoadableEvent, which the dumps of earlier releases lack. It passes the quoted account of each
// DEFINER clause to definer before it writes the clause.
func Adapt(from io.Reader, to io.Writer, definer func(account string)) error {
	in := bufio.NewReaderSize(from, lineBuffer)
	a := adapter{definer: definer, out: bufio.NewWriterSize(to, lineBuffer), tablespaces: map[string]bool{
		"`innodb_system`": true, "`innodb_file_per_table`": true, "`mysql`": true,
	}}
	for atStart := true; ; {
		if err := a.copyRows(in); err != nil {
			return err
		}
		piece, err := in.ReadSlice('\n')
		if atStart {
			piece = a.line(piece)
		}
		atStart = err == nil
		switch failure := a.write(piece); {
		case failure != nil:
			return failure
		case err == io.EOF: // a wrapped EOF is a failure of the source, not its end
			a.release()
			return a.out.Flush()
		case err != nil && !errors.Is(err, bufio.ErrBufferFull):
			return err
		}
	}
}

type adapter struct {
	// out keeps its first error, and returns it from every later call.
	out     *bufio.Writer
	definer func(account string)
	// held is a CREATE TABLE statement whose table options have not been read yet. It is nil outside of one.
	held []byte
	// tablespaces has the quoted names of those that exist.
	tablespaces map[string]bool
	// modeFollows and tableFollows are true after the line that mysqldump writes before these statements. Without them,
	// a line in the body of a routine could be taken for one.
	modeFollows, tableFollows bool
	modeSet                   bool
	// rowsFollow is true after the line that precedes the rows of a table.
	rowsFollow bool
	// programMode is the line that last set the SQL mode of a program.
	programMode string
}

// line examines a line, or the first piece of a long one, and returns what to write for it.
func (a *adapter) line(line []byte) []byte {
	modeFollows, tableFollows := a.modeFollows, a.tableFollows
	a.tableFollows = setCharacterSet.Match(line)
	a.rowsFollow = bytes.HasPrefix(line, []byte("/*!40000 ALTER TABLE `")) && bytes.HasSuffix(line, []byte("` DISABLE KEYS */;\n"))
	a.modeFollows = bytes.HasPrefix(line, []byte(saveMode))
	switch {
	case modeFollows:
		a.programMode = string(line)
		return withoutRemovedModes(line)
	case !a.modeSet && bytes.HasPrefix(line, []byte(loadMode)):
		a.modeSet = true
		return slices.Concat([]byte(loadMode+"ALLOW_INVALID_DATES,"), line[len(loadMode):])
	case a.held != nil && !bytes.HasPrefix(line, []byte("  ")):
		a.ensureTablespace(line)
		a.release()
	case tableFollows && bytes.HasPrefix(line, []byte("CREATE TABLE `")):
		a.held = []byte{}
	case bytes.HasPrefix(line, []byte("CREATE TABLESPACE ")):
		if match := createTablespace.FindSubmatch(line); match != nil {
			a.tablespaces[string(match[1])] = true
		}
	}
	return a.program(line)
}

func (a *adapter) program(line []byte) []byte {
	if match := definerClause.FindSubmatch(line); match != nil {
		a.definer(string(match[1]))
	}
	if !bytes.HasPrefix(line, []byte(createEvent)) {
		return line
	}
	return []byte(LoadableEvent(string(line), a.programMode))
}

func (a *adapter) write(piece []byte) error {
	if a.held == nil {
		_, err := a.out.Write(piece)
		return err
	}
	if a.held = append(a.held, piece...); len(a.held) > maxDefinition {
		a.release()
	}
	return nil
}

func (a *adapter) release() {
	_, _ = a.out.Write(a.held) // see out
	a.held = nil
}

// ensureTablespace creates the tablespace that a line of table options names. A compressed table needs one of its
// block size.
func (a *adapter) ensureTablespace(options []byte) {
	match := inTablespace.FindSubmatch(options)
	if match == nil || a.tablespaces[string(match[1])] {
		return
	}
	a.tablespaces[string(match[1])] = true
	statement, rest := "CREATE TABLESPACE "+string(match[1]), options[len(match[0]):]
	if size := compressed.FindSubmatch(rest); size != nil {
		statement += " FILE_BLOCK_SIZE = " + string(size[1]) + "K"
	}
	_, _ = a.out.WriteString(statement + ";\n") // see out
}

func withoutRemovedModes(line []byte) []byte {
	match := setMode.FindSubmatch(line)
	if match == nil {
		return line
	}
	return slices.Concat(match[1], []byte(CurrentModes(string(match[2]))), match[3])
}

// CurrentModes returns a value of sql_mode without the modes that MySQL 8.0 removed.
func CurrentModes(list string) string {
	return strings.Join(slices.DeleteFunc(strings.Split(list, ","), func(mode string) bool {
		return slices.Contains(strings.Fields(removedModes), mode)
	}), ",")
}
