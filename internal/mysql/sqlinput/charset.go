// SPDX-License-Identifier: Apache-2.0

package sqlinput

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// form is one way to encode a character that is not ASCII. For each byte it has pairs of a lowest and a highest value.
type form []string

// charset is a character set that a client can use.
type charset struct {
	name string
	// forms is nil if every byte is a character.
	forms []form
	// hidesASCII is true if a later byte of a character can be that of a backslash or a backtick.
	hidesASCII bool
}

// charsetNamed returns the character set for a name in lower case, or for the number of a collation. An unknown value
// counts as utf8mb4, so that doubtful text is refused.
func charsetNamed(name string) charset {
	const (
		singleByte = `armscii8 binary cp1250 cp1251 cp1256 cp1257 cp850 cp852 cp866 dec8 geostd8 greek hebrew hp8 keybcs2 koi8r koi8u
			latin1 latin2 latin5 latin7 macce macroman swe7 tis620`
		next, euc, high = "\x80\xbf", "\xa1\xfe", "\x81\xfe"
	)
	if id, err := strconv.Atoi(name); err == nil {
		name = nameOfCollation(id)
	}
	mb3 := []form{{"\xc2\xdf", next}, {"\xe1\xef", next, next}, {"\xe0\xe0", "\xa0\xbf", next}} // MySQL accepts surrogates
	gbk := form{high, "\x40\x7e\x80\xfe"}
	sjis := []form{{"\xa1\xdf"}, {"\x81\x9f\xe0\xfc", "\x40\x7e\x80\xfc"}}
	ujis := []form{{euc, euc}, {"\x8e\x8e", "\xa1\xdf"}, {"\x8f\x8f", euc, euc}}
	forms, known := map[string][]form{
		"ascii": {}, "utf8": mb3, "utf8mb3": mb3, "sjis": sjis, "cp932": sjis, "ujis": ujis, "eucjpms": ujis,
		"gbk": {gbk}, "gb18030": {gbk, {high, "09", high, "09"}}, "gb2312": {{"\xa1\xf7", euc}},
		"big5": {{"\xa1\xf9", "\x40\x7e" + euc}}, "euckr": {{high, "AZaz" + high}},
	}[name]
	if !known && !slices.Contains(strings.Fields(singleByte), name) {
		name, forms = "utf8mb4", slices.Concat(mb3, []form{
			{"\xf0\xf0", "\x90\xbf", next, next}, {"\xf1\xf3", next, next, next}, {"\xf4\xf4", "\x80\x8f", next, next},
		})
	}
	return charset{name, forms, slices.Contains([]string{"big5", "cp932", "gb18030", "gbk", "sjis"}, name)}
}

// nameOfCollation resolves the numbers that mysqlbinlog writes. latin1 stands for all single-byte character sets.
func nameOfCollation(id int) string {
	const firstUTF8MB3, firstUTF8MB4 = 192, 224
	for name, ids := range map[string][]int{
		"ascii": {11, 65}, "big5": {1, 84}, "cp932": {95, 96}, "eucjpms": {97, 98}, "euckr": {19, 85}, "gb18030": {248, 249, 250},
		"gb2312": {24, 86}, "gbk": {28, 87}, "sjis": {13, 88}, "ujis": {12, 91}, "utf8mb3": {33, 76, 83}, "utf8mb4": {45, 46},
	} {
		if slices.Contains(ids, id) {
			return name
		}
	}
	switch {
	case id >= firstUTF8MB4:
		return "utf8mb4"
	case id >= firstUTF8MB3:
		return "utf8mb3"
	}
	return "latin1"
}

// width returns the length of the first character, which can exceed that of the text, or 0 if it is invalid.
func (c charset) width(text string) int {
	for _, f := range c.forms {
		i, end := 0, min(len(f), len(text))
		for i < end && inRanges(f[i], text[i]) {
			i++
		}
		if i == end {
			return len(f)
		}
	}
	return 0
}

func inRanges(ranges string, b byte) bool {
	for ; ranges != ""; ranges = ranges[2:] {
		if ranges[0] <= b && b <= ranges[1] {
			return true
		}
	}
	return false
}

// findings are the result of a scan.
type findings struct {
	invalid bool
	// misread is true if a character ends with a byte that the lexer has taken for syntax.
	misread bool
	// unfinished is the beginning of a character at the end of the text.
	unfinished string
}

// scan examines a text in which the bytes of syntax have a meaning.
func (c charset) scan(text, syntax string) (f findings) {
	for i := 0; i < len(text); i++ {
		if text[i] < utf8.RuneSelf {
			if text[i] == '\\' && c.hidesASCII && syntax == `\` {
				i++ // the server skips one byte, even if it could begin a character
			}
			continue
		}
		switch n := c.width(text[i:]); {
		case n == 0:
			f.invalid = true
		case i+n > len(text):
			f.unfinished = text[i:]
			return f
		default:
			i += n - 1
			f.misread = f.misread || strings.IndexByte(syntax, text[i]) >= 0
		}
	}
	return f
}
