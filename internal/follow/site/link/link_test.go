// SPDX-License-Identifier: Apache-2.0

package link

import (
	"crypto/tls"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestLinkAdmitsOnlyTheSameKey(t *testing.T) {
	file := func(key string) string {
		name := filepath.Join(t.TempDir(), "key")
		if err := os.WriteFile(name, []byte(key), 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	key := strings.Repeat("k", minKeyLength)
	own := file(key)
	go Serve(t.Context(), listener, func(socket net.Conn) {
		if conn, request, err := Accept(socket, own); err == nil {
			_ = Send(conn, Message{Error: "admitted " + request.From})
		}
	})
	for other, want := range map[string]string{key + "\n": "admitted west", key + "x": "Secrets of the sites differ", "short": "fewer than 32"} {
		_, _, err := Open(t.Context(), task.Site{Self: "west", Address: listener.Addr().String(), KeyFile: file(other)}, Message{})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	careless, _ := loadTLS(file(key + "x"))
	careless.VerifyConnection = nil
	conn, err := (&tls.Dialer{Config: careless}).DialContext(t.Context(), "tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	_ = Send(conn, Message{})
	if reply, err := Receive(conn); err == nil || reply.Error != "" {
		t.Errorf("a client with another key got %+v", reply)
	}
}
