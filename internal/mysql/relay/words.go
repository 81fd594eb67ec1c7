// SPDX-License-Identifier: Apache-2.0

package relay

// hints are what the words of a statement suggest. Literals and comments count as words, so a hint can be false, but is
// never missing.
type hints uint8

const (
	// readsPrevious is ROW_COUNT() or the warnings of the previous statement, and readsFoundRows is FOUND_ROWS().
	readsPrevious hints = 1 << iota
	readsFoundRows
	readsConnectionID
	seedsRandom
	saysUse
	saysKill
	saysShow
	beginsWithSelect
)

// longestWord is that of CONNECTION_ID and WARNING_COUNT.
const longestWord = 13

// words finds hints in a text that arrives in pieces.
type words struct {
	found hints
	// word is the beginning of the current one in lower case.
	word   [longestWord + 1]byte
	length int
	count  int
	// function is a hint if a parenthesis follows.
	function hints
}

func (w *words) scan(text []byte) {
	for _, b := range text {
		if b >= 'A' && b <= 'Z' {
			b += 'a' - 'A'
		}
		if b >= 'a' && b <= 'z' || b == '_' {
			if w.length < len(w.word) {
				w.word[w.length] = b
				w.length++
			}
			continue
		}
		if w.length > 0 {
			w.endWord()
		}
		if w.function != 0 {
			w.follow(b)
		}
	}
}

// follow takes a byte after the name of a function. A comment may hide the parenthesis.
func (w *words) follow(b byte) {
	switch b {
	case '(', '/', '#', '-':
		w.found, w.function = w.found|w.function, 0
	case ',', '=', ')':
		w.function = 0
	}
}

// end returns the hints of the whole text.
func (w *words) end() hints {
	w.scan([]byte{' '})
	return w.found
}

func (w *words) endWord() {
	word := w.word[:w.length]
	w.length, w.function, w.count = 0, functionHint(word), w.count+1
	switch string(word) {
	case "warning_count", "error_count", "diagnostics":
		w.found |= readsPrevious
	case "warnings", "errors":
		if w.found&saysShow != 0 {
			w.found |= readsPrevious
		}
	case "select":
		if w.count == 1 {
			w.found |= beginsWithSelect
		}
	case "rand_seed":
		w.found |= seedsRandom
	case "use":
		w.found |= saysUse
	case "kill":
		w.found |= saysKill
	case "show":
		w.found |= saysShow
	}
}

func functionHint(word []byte) hints {
	switch string(word) {
	case "row_count":
		return readsPrevious
	case "found_rows":
		return readsFoundRows
	case "connection_id":
		return readsConnectionID
	}
	return 0
}

func hintsOf(text []byte) hints {
	var w words
	w.scan(text)
	return w.end()
}
