// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"bytes"
	"encoding/binary"
	"testing"
)

func TestDumpDatesATransactionOfMySQL57(t *testing.T) {
	const written = 1e9
	event := make([]byte, shortGTIDSize, shortGTIDSize+checksumSize)
	binary.LittleEndian.PutUint32(event, written)
	event[typeOffset] = eventAnonymous
	item, err := NewDump(bytes.NewReader(initialFormat().seal(event))).Next()
	if err != nil || item.Transaction.Committed.Unix() != written {
		t.Errorf("the transaction is %+v (%v)", item.Transaction, err)
	}
}
