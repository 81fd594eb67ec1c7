// SPDX-License-Identifier: Apache-2.0

package plain

import (
	"errors"
	"reflect"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

func TestScriptsContinueAfterErrorsAndRemoveNoFiles(t *testing.T) {
	got, err := Scripts(fstest.MapFS{
		"t/a.test":      {Data: []byte("# exec\n--error ER_X\nA;\n--error 0,1\nB;\n--source include/b.inc\nconnect (c, localhost, root,,);\n")},
		"include/b.inc": {Data: []byte("source c.inc;\n--remove_file $X/y\n")},
		"include/c.inc": {Data: []byte("--enable_abort_on_error\nEXECUTE s;\n")},
	}, "t/a.test")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(map[string]string{
		"t/a.test":      "# exec\n\nA;\n--error 0,1\nB;\n--source include/b.inc\nconnect (c, localhost, root,,);\n",
		"include/b.inc": "source c.inc;\n\n",
		"include/c.inc": "\nEXECUTE s;\n",
	}, got); diff != "" {
		t.Error(diff)
	}
}

func TestScriptsThatReachBeyondTheServerAreUnsuitable(t *testing.T) {
	for _, line := range []string{
		"--exec true", "DO 1; system true;", "if ($x) { perl;", "--write_file x", "DO 1; remove_file x;", "--shutdown_server", "XA PREPARE 'x';",
		"--source $name", "--source missing.inc", "--source ../../outside.inc",
		"connect (c,127.0.0.1,root,,);", "--connect (c,localhost,root,,test,,other.sock)", "connect(c,localhost,root,,,,,TCP);",
	} {
		suite := fstest.MapFS{"t/a.test": {Data: []byte("--source b.inc\n")}, "t/b.inc": {Data: []byte(line + "\n")}}
		if _, err := Scripts(suite, "t/a.test"); !errors.Is(err, ErrUnsuitable) {
			t.Errorf("%s: %v, want %v", line, err, ErrUnsuitable)
		}
	}
}

func TestOnlyStatisticsAreRemovedFromTheOutput(t *testing.T) {
	got := withoutStatistics("-> Table scan on u\nt\t0\tPRIMARY\t1\ta\tA\t3\tNULL\nt\t0\t3\n")
	if want := "t\t0\tPRIMARY\t1\ta\tA\t#\tNULL\nt\t0\t3\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDifferenceShowsTheStatementAndBothOutputs(t *testing.T) {
	got := Difference("SELECT a;\na\n1", "SELECT a;\na")
	if want := "line 3:\n         | SELECT a;\n         | a\n   plain | 1\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestShapesDependOnlyOnTheSeed(t *testing.T) {
	first, other := Shapes(1, 1024), Shapes(2, 1024)
	for i, shape := range Shapes(1, 1024) {
		if !reflect.DeepEqual(shape, first[i]) || reflect.DeepEqual(shape, other[i]) {
			t.Errorf("%s does not follow its seed", shape.Name)
		}
	}
}
