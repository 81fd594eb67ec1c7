// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestMutateInstrumentsEachCondition(t *testing.T) {
	text, mutants, err := mutate("a.go", "package a\n\nfunc f(a, b int, c bool) bool { return a < b && !c }\n", nil)
	if err != nil {
		t.Fatal(err)
	}
	want := "package a\n\nfunc f(a, b int, c bool) bool { return " +
		`mutant("1", mutant("2", a < b, a <= b), !(a < b)) && !mutant("3", c, !(c))` + " }\n"
	if diff := cmp.Diff(want, text); diff != "" {
		t.Errorf("source mismatch (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{"a.go:3: !(a < b)", "a.go:3: a <= b", "a.go:3: !(c)"}, mutants); diff != "" {
		t.Errorf("mutants mismatch (-want +got):\n%s", diff)
	}
}
