// SPDX-License-Identifier: Apache-2.0

package advice

import (
	"time"
	"unicode"
	"unicode/utf8"
)

// The API's limits, in characters.
const (
	maxSubject = 256
	maxText    = 1024
)

// fit makes a recommendation acceptable to the API server and safe to print. A patch or statement that would have to be
// altered for that is omitted, because it would then do something else.
func fit(r recommendation) recommendation {
	r.Subject, r.Message, r.Evidence = printable(r.Subject, maxSubject), printable(r.Message, maxText), printable(r.Evidence, maxText)
	if printable(r.Patch, maxText) != r.Patch {
		r.Patch = ""
	}
	if printable(r.SQL, maxText) != r.SQL {
		r.SQL = ""
	}
	return r
}

func printable(text string, length int) string {
	runes := []rune(text)
	runes = runes[:min(len(runes), length)]
	for i, r := range runes {
		if !unicode.IsGraphic(r) {
			runes[i] = utf8.RuneError
		}
	}
	return string(runes)
}

// rounded keeps about three digits of a duration.
func rounded(d time.Duration) time.Duration {
	const digits = 1000
	unit := time.Duration(1)
	for d/unit >= digits {
		unit *= 10
	}
	return d.Round(unit)
}
