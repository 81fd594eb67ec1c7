// SPDX-License-Identifier: Apache-2.0

package relay

// hints are what the words of a statement suggest. Literals and comments count as words, so a hint can be false, but is
// never missing.
type hints uint16

const (
	// readsPrevious is ROW_COUNT() or the warnings of the previous statement, and readsFoundRows is FOUND_ROWS().
	readsPrevious hints = 1 << iota
	readsFoundRows
	readsConnectionID
	seedsRandom
	saysUse
	saysKill
	// saysShow includes GET DIAGNOSTICS.
	saysShow
	saysSet
	// namesVariable is @@, and changesParsing a setting on which the meaning of a statement's text depends.
	namesVariable
	changesParsing
	// setsTransaction may set the characteristics of the next transaction.
	setsTransaction
	beginsWithSelect
)

// longestWord is that of character_set_connection.
const longestWord = 24

// words finds hints in a text that arrives in pieces.
type words struct {
	found hints
	// word is the beginning of the current one in lower case.
	word   [longestWord + 1]byte
	length int
	count  int
	// function is a hint if a parenthesis follows.
	function hints
	// inStatement is false where the next word may begin one. With query attributes before the text, any word may.
	inStatement, hasAttributes bool
	// hasLineComment is true once a statement may have begun with one. last is the previous byte, or 0 for a letter.
	hasLineComment bool
	last           byte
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
			w.last = 0
		}
		if w.function != 0 {
			w.follow(b)
		}
		w.separate(b)
	}
}

// separate takes a byte between words.
func (w *words) separate(b byte) {
	switch b {
	case ';':
		w.inStatement = false
	case '/':
		w.inStatement = w.inStatement && w.last != '*'
	case '#', '-':
		w.hasLineComment = w.hasLineComment || !w.inStatement
	case '\n':
		w.inStatement = w.inStatement && !w.hasLineComment
	case '@':
		if w.last == '@' {
			w.found |= namesVariable
		}
	}
	w.last = b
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
	if w.count++; !w.inStatement || w.hasAttributes {
		w.found |= w.firstHint(word)
	}
	w.length, w.function, w.inStatement = 0, functionHint(word), true
	if w.found&(saysShow|saysSet|namesVariable) != 0 {
		w.found |= w.variableHint(word)
	}
}

func (w *words) firstHint(word []byte) hints {
	switch string(word) {
	case "select":
		if w.count == 1 {
			return beginsWithSelect
		}
	case "use":
		return saysUse
	case "kill":
		return saysKill
	case "show", "get":
		return saysShow
	case "set":
		return saysSet
	case "call", "execute":
		return setsTransaction
	}
	return 0
}

// variableHint is for words that are often the names of columns in other statements.
func (w *words) variableHint(word []byte) hints {
	switch string(word) {
	case "warning_count", "error_count", "diagnostics", "warnings", "errors":
		if w.found&(saysShow|namesVariable) != 0 {
			return readsPrevious
		}
	case "transaction", "transaction_isolation", "transaction_read_only":
		return setsTransaction
	case "pseudo_thread_id":
		return readsConnectionID
	case "rand_seed":
		return seedsRandom
	case "sql_mode", "names", "char", "character", "charset", "character_set_client", "character_set_connection", "collation_connection":
		if w.found&saysSet != 0 {
			return changesParsing
		}
	}
	return 0
}

func functionHint(word []byte) hints {
	switch string(word) {
	case "row_count":
		return readsPrevious
	case "found_rows":
		return readsFoundRows
	case "connection_id", "ps_current_thread_id":
		return readsConnectionID
	}
	return 0
}

func hintsOf(text []byte) hints {
	var w words
	w.scan(text)
	return w.end()
}
