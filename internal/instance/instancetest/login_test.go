// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"crypto/tls"
	"encoding/binary"
	"io"
	"net"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// halfLogin is a login whose account the server has looked up, but that has not sent its password yet.
type halfLogin struct {
	w    *world
	conn *tls.Conn
}

// beginLogin starts a halfLogin. No driver can pause there, so it implements the protocol itself.
func (w *world) beginLogin(name string, l login) *halfLogin {
	w.t.Helper()
	plain, err := (&net.Dialer{}).DialContext(w.t.Context(), "tcp", local(w.instances[name].setup.Ports.MySQL))
	w.must(err)
	w.t.Cleanup(func() { _ = plain.Close() })
	w.must(plain.SetDeadline(time.Now().Add(waitTimeout)))
	_, err = readPacket(plain) // the greeting
	w.must(err)
	const protocol41, useTLS, secure, plugins = 1 << 9, 1 << 11, 1 << 15, 1 << 19
	const largest, utf8mb4 = 1 << 24, 45
	head := binary.LittleEndian.AppendUint32(nil, protocol41|useTLS|secure|plugins)
	head = append(binary.LittleEndian.AppendUint32(head, largest), utf8mb4)
	head = append(head, make([]byte, 23)...)
	w.must(writePacket(plain, 1, head))
	h := &halfLogin{w: w, conn: tls.Client(plain, l.tls)}
	// A wrong digest makes the server ask for the password.
	const digest = 32
	login := slices.Concat(head, []byte(l.user), []byte{0, digest}, make([]byte, digest), []byte("caching_sha2_password\x00"))
	w.must(writePacket(h.conn, 2, login))
	const more, fullAuthentication = 1, 4
	if answer, err := readPacket(h.conn); err != nil || !slices.Equal(answer, []byte{more, fullAuthentication}) {
		w.t.Fatalf("the server does not ask for the password: %q, %v", answer, err)
	}
	return h
}

// end sends the password and reports whether the login succeeds.
func (h *halfLogin) end(password string) bool {
	if err := writePacket(h.conn, 4, append([]byte(password), 0)); err != nil {
		return false
	}
	answer, err := readPacket(h.conn)
	return err == nil && len(answer) > 0 && answer[0] == 0
}

func readPacket(from io.Reader) ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(from, head[:]); err != nil {
		return nil, err
	}
	body := make([]byte, int(head[0])|int(head[1])<<8|int(head[2])<<16)
	_, err := io.ReadFull(from, body)
	return body, err
}

func writePacket(to io.Writer, number byte, body []byte) error {
	_, err := to.Write(slices.Concat([]byte{byte(len(body)), byte(len(body) >> 8), 0, number}, body))
	return err
}

// pendingLoginIsRefused: a member's receiver is logging in when the member is removed. The server looked up its
// account before the lock and would admit it, so it could acknowledge writes that no member has.
func pendingLoginIsRefused(w *world) {
	const name = "db-2"
	password := w.member(name).GetPassword()
	receiver := w.beginLogin("db-0", login{naming.AccountReplication(2), password, w.certificate(instanceIdentity(name))})
	w.shrink(name)
	if receiver.end(password) {
		w.t.Error("a removed member was admitted")
	}
	w.grow(name)
	w.equal()
}
