// SPDX-License-Identifier: Apache-2.0

package protocol

import "encoding/binary"

// Query returns the rows of a statement as text. NULL is returned as an empty string.
func (c *Conn) Query(statement string) ([][]string, error) {
	if err := c.command(append([]byte{commandQuery}, statement...)); err != nil {
		return nil, err
	}
	if count, err := c.readPacket(); err != nil || count[0] == replyOK {
		return nil, err
	}
	columns, err := c.readList()
	if err != nil {
		return nil, err
	}
	packets, err := c.readList()
	if err != nil {
		return nil, err
	}
	rows := make([][]string, len(packets))
	for i, packet := range packets {
		rows[i] = make([]string, len(columns))
		for j := range columns {
			if rows[i][j], packet, err = cutText(packet); err != nil {
				return nil, err
			}
		}
	}
	return rows, nil
}

// readList returns the packets before the next EOF packet.
func (c *Conn) readList() ([][]byte, error) {
	var packets [][]byte
	for {
		packet, err := c.readPacket()
		if err != nil || packet[0] == replyEOF {
			return packets, err
		}
		packets = append(packets, packet)
	}
}

// cutText splits data after a length-encoded string of less than 16 MiB.
func cutText(data []byte) (text string, rest []byte, err error) {
	const null, twoBytes, threeBytes = 251, 252, 253
	var head [4]byte
	copy(head[:], data)
	start, size := 1, int(head[0])
	switch size {
	case null:
		size = 0
	case twoBytes:
		start, size = 3, int(binary.LittleEndian.Uint16(head[1:]))
	case threeBytes:
		start, size = 4, int(binary.LittleEndian.Uint32(head[:])>>8)
	}
	if start+size > len(data) {
		return "", nil, errProtocol
	}
	return string(data[start : start+size]), data[start+size:], nil
}

// appendText appends a length-encoded string of at most 250 bytes.
func appendText(out []byte, text string) []byte {
	return append(append(out, byte(len(text))), text...) //nolint:gosec // short
}
