// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"bytes"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

func TestHintsOfStatements(t *testing.T) {
	for text, want := range map[string]hints{
		"select Found_Rows ()":                      beginsWithSelect | readsFoundRows,
		"DO ROW_COUNT/**/()":                        readsPrevious,
		"UPDATE t SET row_count = 1, errors = 2":    0,
		"INSERT t (connection_id, a) VALUES (1, 2)": 0,
		"SET @id = CONNECTION_ID()":                 saysSet | readsConnectionID,
		"SHOW COUNT(*) WARNINGS":                    saysShow | readsPrevious,
		"DO @@SESSION.warning_count":                namesVariable | readsPrevious,
		"DO @@pseudo_thread_id":                     namesVariable | readsConnectionID,
		"UPDATE t SET error_count = 1, sql_mode = 'we use and show no errors or diagnostics'": 0,
		"/* a; b */ GET CURRENT DIAGNOSTICS @n = NUMBER":                                      saysShow | readsPrevious,
		"-- a\n# b\nUSE c":                           saysUse,
		"DO 1 -\n2, 'a@b@c'\nuse":                    0,
		"SET @@transaction_read_only = 1":            saysSet | namesVariable | setsTransaction,
		"SET NAMES latin1":                           saysSet | changesParsing,
		"DO connection_id_of(1), my_warning_count":   0,
		"/*!50000USE a*/; SET rand_seed1 = 1; KILL1": saysUse | saysSet | seedsRandom | saysKill,
	} {
		if got := hintsOf([]byte(text)); got != want {
			t.Errorf("%s has the hints %08b, want %08b", text, got, want)
		}
	}
}

func FuzzHintsDoNotDependOnPieces(f *testing.F) {
	f.Add([]byte("SELECT FOUND_ROWS ()"), uint8(10))
	f.Fuzz(func(t *testing.T, text []byte, at uint8) {
		var w words
		w.scan(text[:min(int(at), len(text))])
		if w.scan(text[min(int(at), len(text)):]); w.end() != hintsOf(text) {
			t.Errorf("%q has other hints if it is cut at %d", text, at)
		}
	})
}

func FuzzReplyEndsAtAnError(f *testing.F) {
	f.Add(byte(protocol.CommandQuery), uint32(0), []byte("\x01|\x03def|\xfe\x00\x00\x02\x00|\x011"))
	f.Add(byte(protocol.CommandPrepare), uint32(protocol.OptionalMetadata), []byte("\x00\x01\x00\x00\x00\x01\x00\x01\x00\x00\x00\x00\x01"))
	f.Fuzz(func(t *testing.T, command byte, c uint32, packets []byte) {
		r := newReply(command, protocol.Capabilities(c))
		for packet := range bytes.SplitSeq(packets, []byte("|")) {
			if r.isOver() || r.next(len(packet), packet) != nil {
				return
			}
			values(packet)
		}
		if r.next(1, []byte{protocol.ReplyError}) != nil || !r.isOver() {
			t.Errorf("the reply goes on: %+v", r)
		}
	})
}

func FuzzTypesFollowTheirFlag(f *testing.F) {
	f.Add([]byte("\x17\x01\x00\x00\x00\x00\x01\x00\x00\x00\x01\x00\x01\x01\x00\x00\x07"), uint16(1), uint32(protocol.QueryAttributes))
	f.Fuzz(func(t *testing.T, command []byte, parameters uint16, c uint32) {
		at, types, err := findTypes(command, int(parameters), protocol.Capabilities(c))
		if err == nil && at > 0 && ((command[at] != 0) != (types != nil) || !bytes.HasPrefix(command[at+1:], types)) {
			t.Errorf("%q has the types %q at %d", command, types, at)
		}
	})
}
