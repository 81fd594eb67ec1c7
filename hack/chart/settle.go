// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// control matches a template action that opens, divides or closes a block.
var control = regexp.MustCompile(`\{\{-?\s*(if|with|range|define|else|end)\b\s*(.*?)\s*-?\}\}`)

// block is an open block. A settled block has a known condition: its actions are removed, and only one branch is kept.
type block struct{ settled, omitted bool }

// settler removes conditions with known values from a template.
type settler struct {
	known map[string]bool
	open  []block
}

// settle returns the template with each known condition replaced by the branch that it selects.
func settle(text string, known map[string]bool) (string, error) {
	s := settler{known: known}
	var out strings.Builder
	for line := range strings.Lines(text) {
		kept, err := s.line(line)
		if err != nil {
			return "", fmt.Errorf("line %q: %w", strings.TrimSpace(line), err)
		}
		out.WriteString(kept)
	}
	if len(s.open) > 0 {
		return "", errors.New("a block is not closed")
	}
	return out.String(), nil
}

// line returns what is left of a line.
func (s *settler) line(line string) (string, error) {
	trace := true
	for _, c := range control.FindAllStringSubmatch(line, -1) {
		settled, err := s.follow(c[1], c[2])
		if err != nil {
			return "", err
		}
		if settled && strings.TrimSpace(line) != c[0] {
			return "", errors.New("a known condition shares its line with other text")
		}
		trace = trace && !settled
	}
	if !trace || s.omits() {
		return "", nil
	}
	return line, nil
}

// follow opens, divides or closes a block, and reports whether the block is settled.
func (s *settler) follow(word, condition string) (settled bool, err error) {
	if word == "else" || word == "end" {
		return s.turn(word)
	}
	holds, known := s.known[condition]
	known = known && word == "if"
	s.open = append(s.open, block{settled: known, omitted: known && !holds})
	return known, nil
}

// turn switches to the other branch of the innermost block or closes it, and reports whether the block is settled.
func (s *settler) turn(word string) (settled bool, err error) {
	if len(s.open) == 0 {
		return false, errors.New("no block is open")
	}
	last := &s.open[len(s.open)-1]
	if word == "else" {
		last.omitted = last.settled && !last.omitted
		return last.settled, nil
	}
	s.open = s.open[:len(s.open)-1]
	return last.settled, nil
}

func (s *settler) omits() bool {
	for _, b := range s.open {
		if b.omitted {
			return true
		}
	}
	return false
}

// withoutSections removes keys from values.yaml, each with the comment above it.
func withoutSections(values string, keys []string) (string, error) {
	const begin = "\n\n## "
	sections := strings.Split(values, begin)
	for _, key := range keys {
		before := len(sections)
		kept := sections[:0:0]
		for _, section := range sections {
			if !strings.Contains(section, "\n"+key+":\n") {
				kept = append(kept, section)
			}
		}
		if len(kept) != before-1 {
			return "", fmt.Errorf("values.yaml of the scaffold does not have exactly one section %s: update hack/chart", key)
		}
		sections = kept
	}
	return strings.Join(sections, begin), nil
}
