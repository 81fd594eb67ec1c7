// SPDX-License-Identifier: Apache-2.0

package client

import (
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// encodeState encodes a snapshot without the values that change constantly on a busy server. A copy for each heartbeat
// would be costly, so it changes the snapshot temporarily. The snapshot must not be shared yet.
func encodeState(s *wire.Snapshot) []byte {
	defer replace(&s.Sequence, 0)()
	defer replace(&s.DownMilliseconds, min(s.GetDownMilliseconds(), 1))()
	if s.GetGtid() != nil {
		defer replace(&s.Gtid, &wire.GTIDs{})()
	}
	if hang := s.GetHang(); hang != nil {
		defer replace(&hang.Milliseconds, 0)()
	}
	if s.GetCatchUp() != nil {
		defer replace(&s.CatchUp, &wire.CatchUp{})()
	}
	defer replace(&s.LongWrite, nil)()
	defer replace(&s.Verification, nil)() // its controller polls
	if server := s.GetServer(); server != nil {
		defer replace(&server.LagMilliseconds, 0)()
		defer replace(&server.WaitSessions, 0)()
		defer replace(&server.OldestWaitMilliseconds, min(server.GetOldestWaitMilliseconds()/time.Second.Milliseconds(), 1))()
		defer replace(&server.UpMilliseconds, min(server.GetUpMilliseconds(), 1))()
		defer replace(&server.ReceiverDownMilliseconds, min(server.GetReceiverDownMilliseconds(), 1))()
	}
	state, _ := proto.MarshalOptions{Deterministic: true}.Marshal(s) // it has just been decoded
	return state
}

func replace[T any](field *T, value T) (restore func()) {
	old := *field
	*field = value
	return func() { *field = old }
}
