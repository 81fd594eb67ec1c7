// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestSettle(t *testing.T) {
	known := map[string]bool{".yes": true, ".no": false}
	for name, c := range map[string]struct {
		text, want string
		err        string
	}{
		"a true condition keeps its lines": {
			text: "a\n{{- if .yes }}\nb\n{{- end }}\nc\n", want: "a\nb\nc\n",
		},
		"a false condition removes its lines and nested blocks": {
			text: "a\n{{- if .no }}\n{{- with .x }}\nb\n{{- end }}\n{{- end }}\nc\n", want: "a\nc\n",
		},
		"the selected branch is kept": {
			text: "{{- if .no }}\na\n{{- else }}\nb\n{{- end }}\n{{- if .yes }}\nc\n{{- else }}\nd\n{{- end }}\n", want: "b\nc\n",
		},
		"other conditions stay, also those within a line": {
			text: "{{- if .b }}\nport: {{ if .c }}1{{ else }}2{{ end }}\n{{- else }}\nd\n{{- end }}\n",
			want: "{{- if .b }}\nport: {{ if .c }}1{{ else }}2{{ end }}\n{{- else }}\nd\n{{- end }}\n",
		},
		"a list item may begin with a condition": {
			text: "- {{- if .b }}\n  c: 1\n  {{- end }}\n  {{- if .yes }}\n  d: 1\n  {{- end }}\n", want: "- {{- if .b }}\n  c: 1\n  {{- end }}\n  d: 1\n",
		},
		"a known condition within a line is not understood": {text: "a: {{ if .yes }}1{{ end }}\n", err: "shares its line"},
		"an end too many":        {text: "{{- end }}\n", err: "no block is open"},
		"a block without an end": {text: "{{- if .b }}\n", err: "not closed"},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := settle(c.text, known)
			if c.err != "" {
				if err == nil || !strings.Contains(err.Error(), c.err) {
					t.Fatalf("settle() error = %v, want one with %q", err, c.err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("settle() mismatch (-want +got):\n%s", diff)
			}
		})
	}
}

func TestWithoutSections(t *testing.T) {
	const values = "## A\n##\na:\n  ## Of a\n  x: 1\n\n  y: 2\n\n## B\n##\nb:\n  enabled: true\n\n## C\n##\nc: 1\n"
	got, err := withoutSections(values, []string{"b"})
	if err != nil {
		t.Fatal(err)
	}
	if want := "## A\n##\na:\n  ## Of a\n  x: 1\n\n  y: 2\n\n## C\n##\nc: 1\n"; got != want {
		t.Errorf("withoutSections() = %q, want %q", got, want)
	}
	if _, err := withoutSections(values, []string{"d"}); err == nil {
		t.Error("removing a missing section returned no error")
	}
}
