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
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"slices"
)

const (
	nativePlugin = "mysql_native_password"
	sha256Plugin = "sha256_password"
	// sha256KeyRequest asks for the server's RSA key.
	sha256KeyRequest = 1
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
	packet, err := c.readPacket()
	if err != nil {
		return err
	}
	greeting, err := ParseGreeting(packet)
	if c.version = greeting.Version; err == nil && login.CheckVersion != nil {
		err = login.CheckVersion(c.version)
	}
	if err != nil {
		return err
	}
	hello := Hello{Capabilities: capabilities &^ WithTLS, MaxPacket: 1 << 30, Collation: utf8mb4, User: login.User}
	if login.TLS != nil {
		hello.Capabilities = capabilities
		if err := c.writePacket(hello.Header()); err != nil {
			return err
		}
		c.transport = tls.Client(c.transport, login.TLS)
	}
	auth := Authentication{Password: login.Password, Nonce: greeting.Nonce, Encrypted: login.TLS != nil, OldPlugins: login.OldPlugins}
	_, err = auth.LogIn(hello, c.writePacket, c.readPacket)
	return err
}

func scramble(password string, nonce []byte) []byte {
	once := sha256.Sum256([]byte(password))
	twice := sha256.Sum256(once[:])
	pad := sha256.Sum256(slices.Concat(twice[:], nonce))
	subtle.XORBytes(once[:], once[:], pad[:])
	return once[:]
}

//nolint:gosec // the protocol prescribes SHA-1
func scrambleNative(password string, nonce []byte) []byte {
	once := sha1.Sum([]byte(password))
	twice := sha1.Sum(once[:])
	pad := sha1.Sum(slices.Concat(nonce, twice[:]))
	subtle.XORBytes(once[:], once[:], pad[:])
	return once[:]
}

// Authentication is the client's side of the exchange with an authentication plugin.
type Authentication struct {
	Password string
	Nonce    []byte
	// Encrypted is true if the connection has TLS. OldPlugins is that of a Login.
	Encrypted, OldPlugins bool

	keyRequested bool
}

// LogIn sends a Hello with a proof, and returns the server's OK packet. receive returns an error for an ERR packet or
// an empty one.
func (a *Authentication) LogIn(hello Hello, send func([]byte) error, receive func() ([]byte, error)) (_ []byte, err error) {
	hello.Plugin = CachingPlugin
	if hello.Proof, err = a.begin(hello.Plugin); err != nil {
		return nil, err
	}
	for response := hello.Encode(); ; {
		if response != nil {
			if err := send(response); err != nil {
				return nil, err
			}
		}
		reply, err := receive()
		if err != nil || reply[0] == ReplyOK {
			return reply, err
		}
		if response, err = a.Respond(reply); err != nil {
			return nil, err
		}
	}
}

// Respond returns the next packet to send, or nil if the server sends the next one.
func (a *Authentication) Respond(reply []byte) ([]byte, error) {
	switch {
	case reply[0] == ReplyAuthSwitch:
		plugin, nonce, _ := bytes.Cut(reply[1:], []byte{0})
		a.Nonce = nonce[:min(len(nonce), nonceSize)]
		return a.begin(string(plugin))
	case reply[0] != ReplyMoreData:
		return nil, ErrMalformed
	case a.keyRequested:
		return a.encryptPassword(reply[1:])
	case bytes.Equal(reply[1:], []byte{CachingMiss}):
		return a.passwordOr(CachingKeyRequest), nil
	}
	return nil, nil
}

func (a *Authentication) begin(plugin string) ([]byte, error) {
	allowed := plugin == CachingPlugin || a.OldPlugins && (plugin == nativePlugin || plugin == sha256Plugin)
	switch {
	case !allowed || len(a.Nonce) < nonceSize:
		return nil, fmt.Errorf("%w %q instead of %s", ErrPlugin, plugin, CachingPlugin)
	case a.Password == "":
		return []byte{}, nil
	case plugin == nativePlugin:
		return scrambleNative(a.Password, a.Nonce), nil
	case plugin == sha256Plugin:
		return a.passwordOr(sha256KeyRequest), nil
	}
	return scramble(a.Password, a.Nonce), nil
}

// passwordOr returns the password if TLS protects it, and otherwise the request for a key to encrypt it with.
func (a *Authentication) passwordOr(keyRequest byte) []byte {
	if a.Encrypted {
		return append([]byte(a.Password), 0)
	}
	a.keyRequested = true
	return []byte{keyRequest}
}

func (a *Authentication) encryptPassword(keyPEM []byte) ([]byte, error) {
	block, _ := pem.Decode(keyPEM)
	if block == nil {
		return nil, ErrMalformed
	}
	parsed, err := x509.ParsePKIXPublicKey(block.Bytes)
	key, isRSA := parsed.(*rsa.PublicKey)
	if !isRSA {
		return nil, errors.Join(ErrMalformed, err)
	}
	return rsa.EncryptOAEP(sha1.New(), rand.Reader, key, mask(append([]byte(a.Password), 0), a.Nonce), nil) //nolint:gosec // the protocol prescribes it
}

// DecryptPassword returns what a client without TLS has sent, with its zero byte.
func DecryptPassword(key *rsa.PrivateKey, nonce, encrypted []byte) ([]byte, error) {
	masked, err := rsa.DecryptOAEP(sha1.New(), nil, key, encrypted, nil) //nolint:gosec // the protocol prescribes it
	return mask(masked, nonce), err
}

func mask(text, nonce []byte) []byte {
	for part := range slices.Chunk(text, nonceSize) {
		subtle.XORBytes(part, part, nonce)
	}
	return text
}
