// SPDX-License-Identifier: Apache-2.0

package sqldump

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func table(options string) string {
	return "CREATE TABLE `t` (\n  `id` int NOT NULL\n) " + options + ";\n"
}

func mode(modes, delimiter string) string {
	return "/*!50003 SET @saved_sql_mode       = @@sql_mode */ " + delimiter + "\n" +
		"/*!50003 SET sql_mode              = '" + modes + "' */ " + delimiter + "\n"
}

func TestAdaptChangesOnlyWhatMysqldumpWrote(t *testing.T) {
	const before = "/*!50503 SET character_set_client = utf8mb4 */;\n"
	shared := table("/*!50100 TABLESPACE `a ``b` */ ENGINE=InnoDB COMMENT=' KEY_BLOCK_SIZE=2'")
	small := table("/*!50100 TABLESPACE `z` */ ENGINE=InnoDB ROW_FORMAT=COMPRESSED KEY_BLOCK_SIZE=4")
	for name, c := range map[string]struct{ dump, want string }{
		"trigger of 5.7": {
			mode("STRICT_TRANS_TABLES,NO_AUTO_CREATE_USER,NO_ENGINE_SUBSTITUTION", ";"),
			mode("STRICT_TRANS_TABLES,NO_ENGINE_SUBSTITUTION", ";"),
		},
		"event of 5.7":       {mode("ANSI_QUOTES,ORACLE,NO_KEY_OPTIONS,NO_AUTO_CREATE_USER", ";;"), mode("ANSI_QUOTES", ";;")},
		"only removed modes": {mode("NO_AUTO_CREATE_USER", ";"), mode("", ";")},
		"invalid dates": {
			loadMode + "NO_AUTO_VALUE_ON_ZERO' */;\n", loadMode + "ALLOW_INVALID_DATES,NO_AUTO_VALUE_ON_ZERO' */;\n",
		},
		"tablespace": {
			before + shared + before + shared, before + "CREATE TABLESPACE `a ``b`;\n" + shared + before + shared,
		},
		"compressed tablespace":  {before + small, before + "CREATE TABLESPACE `z` FILE_BLOCK_SIZE = 4K;\n" + small},
		"tablespace in the dump": {dump: "CREATE TABLESPACE `z` FILE_BLOCK_SIZE = 4096;\n" + before + small},
		"system tablespace":      {dump: before + table("/*!50100 TABLESPACE `innodb_system` */ ENGINE=InnoDB")},
		"body of a routine":      {dump: "BEGIN\n" + small + "/*!50003 SET sql_mode = 'NO_AUTO_CREATE_USER' */ ;\nEND"},
		"long row":               {dump: strings.Repeat("x", lineBuffer) + mode("NO_AUTO_CREATE_USER", ";")},
		"truncated definition":   {dump: before + "CREATE TABLE `t` (\n  `id` int"},
	} {
		if c.want == "" {
			c.want = c.dump
		}
		var got strings.Builder
		if err := Adapt(strings.NewReader(c.dump), &got, func(string) {}); err != nil || got.String() != c.want {
			t.Errorf("%s: got %.400q and %v, want %.400q", name, got.String(), err, c.want)
		}
	}
}

func TestAdaptReportsAFailedSource(t *testing.T) {
	from := io.MultiReader(strings.NewReader("SELECT 1;\n"), iotest.ErrReader(io.ErrUnexpectedEOF))
	if err := Adapt(from, io.Discard, func(string) {}); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("got %v", err)
	}
}
