// SPDX-License-Identifier: Apache-2.0

package sqldump

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
)

const outlinedTable = "CREATE TABLE `a\n``b` (e enum('?'));\n-- WHERE:  FALSE /* MARK */\n/*!40000 ALTER TABLE `a\n``b` DISABLE KEYS */;\n"

func complete(outline string) (string, error) {
	var out strings.Builder
	err := Outline{
		Marker: "MARK",
		Create: func(_, _ string) (string, error) { return "exact", nil },
		Rows: func(database, table string, to io.Writer) error {
			_, err := fmt.Fprintf(to, "rows of %s.%s\n", database, table)
			return err
		},
	}.Complete(strings.NewReader(outline), &out)
	return out.String(), err
}

func TestOutlineIgnoresStatementsInTheBodyOfAProgram(t *testing.T) {
	const before = "USE `own`;\n/*!50003 SET sql_mode = 'NO_BACKSLASH_ESCAPES' */ ;\nDELIMITER ;;\n" +
		"CREATE PROCEDURE p() SELECT '\\', ';;\nDELIMITER ;\nUSE `other`;\n' ;;\nDELIMITER ;\n/*!50003 SET sql_mode = @saved_sql_mode */ ;\n"
	got, err := complete(before + outlinedTable)
	if err != nil || !strings.HasPrefix(got, before+"exact;\n") || !strings.HasSuffix(got, "KEYS */;\nrows of own.a\n`b\n") {
		t.Errorf("got %q and %v", got, err)
	}
}

func TestOutlineNeverOmitsRowsSilently(t *testing.T) {
	for _, outline := range []string{`DO "` + outlinedTable + `";`, `DO "` + outlinedTable, "-- WHERE:  FALSE /* MARK */\n"} {
		if _, err := complete(outline); !errors.Is(err, ErrAmbiguous) {
			t.Errorf("%q gives %v", outline, err)
		}
	}
}

func TestStoredEventLoadsWithHighNotPrecedence(t *testing.T) {
	const dump = saveMode + "= @@sql_mode */ ;;\n/*!50003 SET sql_mode = 'HIGH_NOT_PRECEDENCE' */ ;;\n" +
		createEvent + " /*!50106 EVENT `a ON COMPLETION NOT PRESERVE` ON SCHEDULE AT '2037-01-01'%s ENABLE DO SET @a = 1 */ ;;\n"
	var out strings.Builder
	if err := Adapt(strings.NewReader(fmt.Sprintf(dump, " ON COMPLETION NOT PRESERVE")), &out, func(string) {}); err != nil || out.String() != fmt.Sprintf(dump, "") {
		t.Errorf("got %q and %v", out.String(), err)
	}
}

func TestCommentLosesItsEscapesOnlyInTheHeader(t *testing.T) {
	for statement, want := range map[string]string{
		"CREATE FUNCTION `f`(comment INT\n) RETURNS int\n    COMMENT 'a%s'\nRETURN '\\\\'": `\`,
		"CREATE EVENT `e` ON SCHEDULE EVERY 1 DAY ENABLE COMMENT 'a%s' DO SET @a = 1":      `\`,
		"CREATE PROCEDURE `p`()\nALTER TABLE t\n    COMMENT 'a%s'":                         `\\`,
	} {
		if got := WithExactComment(fmt.Sprintf(statement, `\\`), "NO_BACKSLASH_ESCAPES"); got != fmt.Sprintf(statement, want) {
			t.Errorf("got %s", got)
		}
	}
}
