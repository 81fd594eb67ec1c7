// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"bytes"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"
)

const (
	maxCommentColumns = 120
	// notGenerated is the pathspec that excludes the files that .gitattributes marks as generated.
	notGenerated = ":(exclude,attr:linguist-generated)"
)

var (
	checkedFile = regexp.MustCompile(`\.(go|proto|md|mk|sh|ya?ml)$|(^|/)Makefile$`)
	camelHump   = regexp.MustCompile(`([a-z0-9])([A-Z])`)
	// unwrappable matches a marker, a directive, or a comment of one word such as a URL.
	unwrappable = regexp.MustCompile(`^//( ?\+|[a-z]+:\S|\s*\S+$)`)
)

// vocabulary is the content of testdata/retired-words.txt.
type vocabulary struct {
	retired *regexp.Regexp // has one group per entry of instead
	instead []string
	allowed *regexp.Regexp
}

func loadVocabulary(t *testing.T) vocabulary {
	t.Helper()
	var retired, instead, allowed []string
	for line := range strings.Lines(string(read(t, "internal/testing/archtest/testdata/retired-words.txt"))) {
		pattern, replacement, isRule := strings.Cut(strings.TrimSpace(line), "\t")
		if phrase, ok := strings.CutPrefix(pattern, "!"); ok {
			allowed = append(allowed, phrase)
		} else if isRule {
			retired, instead = append(retired, "("+pattern+")"), append(instead, replacement)
		}
	}
	return vocabulary{
		retired: regexp.MustCompile(`\b(?:` + strings.Join(retired, "|") + `)\b`),
		instead: instead,
		allowed: regexp.MustCompile(strings.Join(allowed, "|")),
	}
}

// find returns the first retired word of a line and its replacement. Identifiers are split at dots rather than at
// spaces, so that a phrase does not match a public name such as VolumeClaimDeleted.
func (v vocabulary) find(line string) (word, instead string) {
	line = strings.ToLower(strings.ReplaceAll(camelHump.ReplaceAllString(line, "$1.$2"), "_", "."))
	groups := v.retired.FindStringSubmatch(v.allowed.ReplaceAllString(line, ""))
	for i := 1; i < len(groups); i++ {
		if groups[i] != "" {
			return groups[i], v.instead[i-1]
		}
	}
	return "", ""
}

func TestRetiredWordsAreNotUsed(t *testing.T) {
	words := loadVocabulary(t)
	for _, name := range files(t, notGenerated, ":(exclude)internal/testing/archtest/wording_test.go") {
		content := read(t, name)
		if !checkedFile.MatchString(name) && !bytes.HasPrefix(content, []byte("#!")) {
			continue
		}
		for i, line := range strings.Split(string(content), "\n") {
			if word, instead := words.find(line); word != "" {
				t.Errorf("%s:%d: %q is retired; use: %s", name, i+1, word, instead)
			}
		}
	}
}

func TestRetiredWordsMatchWholeWordsOnly(t *testing.T) {
	words := loadVocabulary(t)
	for line, want := range map[string]string{
		"// Start the pod anew.":          "anew",
		"func (s *scope) isFleeting() {":  "fleeting",
		"STALL_PATIENCE = 3":              "patience",
		"Delete the Volume claim":         "volume claim",
		"reason: VolumeClaimDeleted":      "",
		"the volume claim template":       "",
		"we recommend a new data archive": "",
	} {
		if got, _ := words.find(line); got != want {
			t.Errorf("find(%q) = %q, want %q", line, got, want)
		}
	}
}

func TestGoCommentsFitIn120Columns(t *testing.T) {
	for _, name := range files(t, "*.go", notGenerated) {
		for i, line := range strings.Split(string(read(t, name)), "\n") {
			comment, columns := strings.TrimSpace(line), utf8.RuneCountInString(line)
			if columns > maxCommentColumns && strings.HasPrefix(comment, "//") && !unwrappable.MatchString(comment) {
				t.Errorf("%s:%d: the comment has %d columns; wrap it at %d", name, i+1, columns, maxCommentColumns)
			}
		}
	}
}
