// SPDX-License-Identifier: Apache-2.0

package task

import (
	"testing"
	"time"
)

func TestStatusDropsATotalThatWasExceeded(t *testing.T) {
	var r Reporter
	r.Begin(StageUploading, 48)
	if r.Add(48); r.Status().Total != 48 {
		t.Errorf("got %+v; want the total", r.Status())
	}
	if r.Add(1); r.Status().Progress != (Progress{Stage: StageUploading, Bytes: 49}) {
		t.Errorf("got %+v; want only the bytes", r.Status())
	}
}

func TestTimeLeftIsUnknownDuringTheStart(t *testing.T) {
	p := Progress{Bytes: 10, Total: 1000}
	if early, later := estimate(p, 5*time.Second), estimate(p, 100*time.Second); early != 0 || later != 9901 {
		t.Errorf("got %d s after 5 s, and %d s after 100 s", early, later)
	}
}
