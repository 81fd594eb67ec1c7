// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"sync/atomic"
	"time"
)

//nolint:gochecknoglobals // a reading of the monotonic clock, which never changes
var origin = time.Now()

// moment is a time that goroutines share.
type moment struct{ sinceOrigin atomic.Int64 }

func (m *moment) set()        { m.sinceOrigin.Store(int64(time.Since(origin))) }
func (m *moment) isSet() bool { return m.sinceOrigin.Load() != 0 }

func (m *moment) since() time.Duration {
	return time.Since(origin) - time.Duration(m.sinceOrigin.Load())
}
