// SPDX-License-Identifier: Apache-2.0

package jsontypes

import (
	"bytes"
	"strconv"
)

// scanner visits the values of a document as MySQL prints it. It builds no tree, which would take many times the size
// of a large document.
type scanner struct {
	text []byte
	// start and end enclose the current scalar, or the opening bracket of the current container.
	start, end int
	// count is the number of values up to the current one.
	count int
	steps []step
}

// step is a quoted key, or otherwise an index.
type step struct {
	key   []byte
	index int
}

func (s *scanner) value() []byte { return s.text[s.start:s.end] }

func (s *scanner) next() bool {
	for s.end < len(s.text) {
		s.start, s.end = s.end, s.end+1
		if s.readToken() {
			s.count++
			return true
		}
	}
	return false
}

// readToken reports whether the token is a value.
func (s *scanner) readToken() bool {
	last := len(s.steps) - 1
	switch s.text[s.start] {
	case ' ', ':':
	case '{', '[':
		s.steps = append(s.steps, step{})
		return true
	case '}', ']':
		s.steps = s.steps[:max(last, 0)]
	case ',':
		if last >= 0 {
			s.steps[last].index++
		}
	case '"':
		if s.skipString(); last < 0 || !bytes.HasPrefix(s.text[s.end:], []byte(":")) {
			return true
		}
		s.steps[last].key = s.value()
	default:
		s.skipWord()
		return true
	}
	return false
}

func (s *scanner) skipString() {
	for ; s.end < len(s.text) && s.text[s.end] != '"'; s.end++ {
		if s.text[s.end] == '\\' {
			s.end++
		}
	}
	s.end = min(s.end+1, len(s.text))
}

func (s *scanner) skipWord() {
	for s.end < len(s.text) && s.text[s.end] != ',' && s.text[s.end] != ']' && s.text[s.end] != '}' {
		s.end++
	}
}

// path returns the path of the current scalar.
func (s *scanner) path() []byte {
	path := []byte("$")
	for _, step := range s.steps {
		if step.key != nil {
			path = append(append(path, '.'), step.key...)
		} else {
			path = append(strconv.AppendInt(append(path, '['), int64(step.index), 10), ']')
		}
	}
	return path
}

// editor replaces scalars, and copies the text only if it does.
type editor struct {
	scanner

	edited []byte
	copied int
}

func (e *editor) replace(scalar string) {
	e.edited, e.copied = append(append(e.edited, e.text[e.copied:e.start]...), scalar...), e.end
}

func (e *editor) result() []byte {
	if e.edited == nil {
		return e.text
	}
	return append(e.edited, e.text[e.copied:]...)
}
