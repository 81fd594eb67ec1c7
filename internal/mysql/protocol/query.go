// SPDX-License-Identifier: Apache-2.0

package protocol

// Query returns the rows of a statement as text. NULL is returned as an empty string.
func (c *Conn) Query(statement string) ([][]string, error) {
	if err := c.command(append([]byte{CommandQuery}, statement...)); err != nil {
		return nil, err
	}
	if count, err := c.readPacket(); err != nil || count[0] == ReplyOK {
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
		f := NewFields(packet)
		for j := range columns {
			rows[i][j] = string(f.Text())
		}
		if f.Err() != nil {
			return nil, f.Err()
		}
	}
	return rows, nil
}

// readList returns the packets before the next EOF packet.
func (c *Conn) readList() ([][]byte, error) {
	var packets [][]byte
	for {
		packet, err := c.readPacket()
		if err != nil || packet[0] == ReplyEOF {
			return packets, err
		}
		packets = append(packets, packet)
	}
}
