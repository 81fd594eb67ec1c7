// SPDX-License-Identifier: Apache-2.0

// Package lexer splits SQL text into tokens, in linear time. It accepts any bytes, and the tokens add up to the input.
//
// The content of an executable comment counts as SQL, whichever version it names. Bytes below 128 count as ASCII, which
// is wrong for some characters of big5, cp932, gb18030, gbk and sjis. Package sqlinput refuses those in scripts.
package lexer
