// SPDX-License-Identifier: Apache-2.0

package task

import "testing"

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
