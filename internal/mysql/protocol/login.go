// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha1" //nolint:gosec // the protocol prescribes it
	"crypto/sha256"
	"crypto/subtle"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"slices"
)

const (
	nativePlugin = "mysql_native_password"
	sha256Plugin = "sha256_password"
	// These ask for the server's RSA key.
	sha256KeyRequest, cachingKeyRequest = 1, 2
)

// ErrPlugin means that the client cannot log in with the account's authentication plugin.
var ErrPlugin = errors.New("the account uses the authentication plugin")

// Login says how to connect to a server.
type Login struct {
	Address, User, Password string
	// TLS is nil for an unencrypted connection.
	TLS *tls.Config
	// OldPlugins also allows mysql_native_password and sha256_password.
	OldPlugins bool
	// CheckVersion, if not nil, can refuse the server before any credentials are sent.
	CheckVersion func(version string) error
}

// Dial connects and logs in. The context limits only that.
func Dial(ctx context.Context, login Login) (*Conn, error) {
	socket, err := new(net.Dialer).DialContext(ctx, "tcp", login.Address)
	if err != nil {
		return nil, err
	}
	c := Resume(socket)
	defer context.AfterFunc(ctx, c.Close)()
	if err := c.handshake(login); err != nil {
		c.Close()
		return nil, errors.Join(err, ctx.Err())
	}
	return c, nil
}

func (c *Conn) handshake(login Login) error {
	greeting, err := c.readPacket()
	if err != nil {
		return err
	}
	nonce, err := greetingNonce(greeting)
	version, _, _ := bytes.Cut(greeting[1:], []byte{0})
	if c.version = string(version); err == nil && login.CheckVersion != nil {
		err = login.CheckVersion(c.version)
	}
	if err != nil {
		return err
	}
	request := loginHeader(capabilities &^ capabilityTLS)
	if login.TLS != nil {
		request = loginHeader(capabilities)
		if err := c.writePacket(request); err != nil {
			return err
		}
		c.transport = tls.Client(c.transport, login.TLS)
	}
	auth := authentication{Login: login, nonce: nonce}
	proof, err := auth.begin(authPlugin)
	if err != nil {
		return err
	}
	response := appendText(slices.Concat(request, []byte(login.User), []byte{0}), string(proof))
	return c.authenticate(&auth, append(response, authPlugin+"\x00"...))
}

// loginHeader returns the request for TLS, with which the login packet begins too.
func loginHeader(flags uint32) []byte {
	const maxPacket, reserved = 1 << 30, 23
	header := binary.LittleEndian.AppendUint32(nil, flags)
	header = binary.LittleEndian.AppendUint32(header, maxPacket)
	return append(append(header, utf8mb4), make([]byte, reserved)...)
}

// greetingNonce returns the nonce of a version 10 handshake, which has it in two parts.
func greetingNonce(greeting []byte) ([]byte, error) {
	const protocolVersion, firstAt, firstSize, secondAt = 10, 4, 8, 31
	_, fields, _ := bytes.Cut(greeting, []byte{0}) // the server version
	if greeting[0] != protocolVersion || len(fields) < secondAt+nonceSize-firstSize {
		return nil, errProtocol
	}
	return slices.Concat(fields[firstAt:firstAt+firstSize], fields[secondAt:secondAt+nonceSize-firstSize]), nil
}

func scramble(password string, nonce []byte) []byte {
	once := sha256.Sum256([]byte(password))
	twice := sha256.Sum256(once[:])
	mask := sha256.Sum256(slices.Concat(twice[:], nonce))
	subtle.XORBytes(once[:], once[:], mask[:])
	return once[:]
}

//nolint:gosec // the protocol prescribes SHA-1
func scrambleNative(password string, nonce []byte) []byte {
	once := sha1.Sum([]byte(password))
	twice := sha1.Sum(once[:])
	mask := sha1.Sum(slices.Concat(nonce, twice[:]))
	subtle.XORBytes(once[:], once[:], mask[:])
	return once[:]
}

func (c *Conn) authenticate(auth *authentication, response []byte) error {
	for {
		if response != nil {
			if err := c.writePacket(response); err != nil {
				return err
			}
		}
		reply, err := c.readPacket()
		if err != nil || reply[0] == replyOK {
			return err
		}
		if response, err = auth.respond(reply); err != nil {
			return err
		}
	}
}

// authentication is the client's side of the exchange with an authentication plugin.
type authentication struct {
	Login
	nonce        []byte
	keyRequested bool
}

// respond returns the next packet to send, or nil if the server sends the next one.
func (a *authentication) respond(reply []byte) ([]byte, error) {
	switch {
	case reply[0] == replyAuthSwitch:
		plugin, nonce, _ := bytes.Cut(reply[1:], []byte{0})
		a.nonce = nonce[:min(len(nonce), nonceSize)]
		return a.begin(string(plugin))
	case reply[0] != replyMoreData:
		return nil, errProtocol
	case a.keyRequested:
		return a.encryptPassword(reply[1:])
	case bytes.Equal(reply[1:], []byte{fullAuthentication}):
		return a.passwordOr(cachingKeyRequest), nil
	}
	return nil, nil
}

func (a *authentication) begin(plugin string) ([]byte, error) {
	allowed := plugin == authPlugin || a.OldPlugins && (plugin == nativePlugin || plugin == sha256Plugin)
	switch {
	case !allowed || len(a.nonce) < nonceSize:
		return nil, fmt.Errorf("%w %q instead of %s", ErrPlugin, plugin, authPlugin)
	case a.Password == "":
		return []byte{}, nil
	case plugin == nativePlugin:
		return scrambleNative(a.Password, a.nonce), nil
	case plugin == sha256Plugin:
		return a.passwordOr(sha256KeyRequest), nil
	}
	return scramble(a.Password, a.nonce), nil
}

// passwordOr returns the password if TLS protects it, and otherwise the request for a key to encrypt it with.
func (a *authentication) passwordOr(keyRequest byte) []byte {
	if a.TLS != nil {
		return append([]byte(a.Password), 0)
	}
	a.keyRequested = true
	return []byte{keyRequest}
}

func (a *authentication) encryptPassword(keyPEM []byte) ([]byte, error) {
	block, _ := pem.Decode(keyPEM)
	if block == nil {
		return nil, errProtocol
	}
	parsed, err := x509.ParsePKIXPublicKey(block.Bytes)
	key, isRSA := parsed.(*rsa.PublicKey)
	if !isRSA {
		return nil, errors.Join(errProtocol, err)
	}
	masked := append([]byte(a.Password), 0)
	for i := range masked {
		masked[i] ^= a.nonce[i%nonceSize]
	}
	return rsa.EncryptOAEP(sha1.New(), rand.Reader, key, masked, nil) //nolint:gosec // the protocol prescribes it
}
