// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bytes"
	"encoding/binary"
	"math"
)

// The first bytes of a length-encoded integer that are not its value.
const (
	lengthNull = 0xfb + iota
	lengthOfTwo
	lengthOfThree
	lengthOfEight
)

// Fields reads the fields of a payload in order. Past its end, each one is zero, and Err is set.
type Fields struct {
	rest  []byte
	short bool
}

// NewFields returns Fields whose results share the memory of the payload.
func NewFields(payload []byte) Fields { return Fields{rest: payload} }

// Err reports whether the payload was too short.
func (f *Fields) Err() error {
	if f.short {
		return ErrMalformed
	}
	return nil
}

// Rest returns what has not been read.
func (f *Fields) Rest() []byte { return f.rest }

// Bytes reads a field of a fixed size.
func (f *Fields) Bytes(size int) (field []byte) {
	if size > len(f.rest) {
		f.rest, f.short = nil, true
		return nil
	}
	field, f.rest = f.rest[:size:size], f.rest[size:]
	return field
}

func (f *Fields) padded(size int) (value [8]byte) {
	copy(value[:], f.Bytes(size))
	return value
}

// Byte reads an integer of one byte.
func (f *Fields) Byte() byte { return f.padded(1)[0] }

// Uint16 reads an integer of two bytes.
func (f *Fields) Uint16() uint16 {
	value := f.padded(2)
	return binary.LittleEndian.Uint16(value[:])
}

// Uint32 reads an integer of four bytes.
func (f *Fields) Uint32() uint32 {
	value := f.padded(4)
	return binary.LittleEndian.Uint32(value[:])
}

// Length reads a length-encoded integer. NULL is 0, and the result is at most math.MaxInt32.
func (f *Fields) Length() int {
	var value [8]byte
	switch first := f.Byte(); first {
	case lengthNull:
	case lengthOfTwo:
		value = f.padded(2)
	case lengthOfThree:
		value = f.padded(3)
	case lengthOfEight:
		value = f.padded(8)
	default:
		return int(first)
	}
	return int(min(binary.LittleEndian.Uint64(value[:]), math.MaxInt32))
}

// Text reads a length-encoded string. Only NULL is nil.
func (f *Fields) Text() []byte {
	if len(f.rest) > 0 && f.rest[0] == lengthNull {
		f.rest = f.rest[1:]
		return nil
	}
	return f.Bytes(f.Length())
}

// Terminated reads a string up to a zero byte. Clients omit that byte, or the whole string, at the end of a payload.
func (f *Fields) Terminated() string {
	var text []byte
	text, f.rest, _ = bytes.Cut(f.rest, []byte{0})
	return string(text)
}

// AppendText appends a length-encoded string.
func AppendText[T string | []byte](out []byte, text T) []byte {
	size := binary.LittleEndian.AppendUint64(nil, uint64(len(text)))
	switch {
	case len(text) < lengthNull:
		out = append(out, size[0])
	case len(text) <= math.MaxUint16:
		out = append(out, lengthOfTwo, size[0], size[1])
	default:
		out = append(append(out, lengthOfEight), size...)
	}
	return append(out, text...)
}
