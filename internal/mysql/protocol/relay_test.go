// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestRelayRewritesQueriesForLongerThanAnyTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		serverEnd, upstream := net.Pipe()
		clientEnd, downstream := net.Pipe()
		go func() {
			server := Resume(serverEnd)
			server.raw.unlimited = true
			for request, err := server.readPacket(); err == nil; request, err = server.readPacket() {
				_ = server.writeValue(string(request[1:])) // the client notices a failure
			}
		}()
		go Resume(upstream).Relay(downstream, strings.ToUpper)
		client := Resume(clientEnd)
		defer client.Close()
		if err := client.handshake(Login{}); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			if rows, err := client.Query("do 1"); err != nil || len(rows) != 1 || rows[0][0] != "DO 1" {
				t.Fatalf("got %q, %v", rows, err)
			}
			<-time.After(2 * max(readTimeout, writeTimeout))
		}
	})
}
