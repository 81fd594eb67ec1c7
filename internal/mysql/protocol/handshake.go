// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// Capabilities are the CLIENT_ flags of a handshake.
type Capabilities uint32

// The capabilities that change the form of a packet.
const (
	LongPassword     Capabilities = 1 << 0
	WithDatabase     Capabilities = 1 << 3
	Compress         Capabilities = 1 << 5
	Protocol41       Capabilities = 1 << 9
	WithTLS          Capabilities = 1 << 11
	SecureConnection Capabilities = 1 << 15
	MultiStatements  Capabilities = 1 << 16
	MultiResults     Capabilities = 1<<17 | 1<<18
	PluginAuth       Capabilities = 1 << 19
	WithAttributes   Capabilities = 1 << 20
	LongProof        Capabilities = 1 << 21
	SessionTracking  Capabilities = 1 << 23
	DeprecateEOF     Capabilities = 1 << 24
	OptionalMetadata Capabilities = 1 << 25
	CompressZstd     Capabilities = 1 << 26
	QueryAttributes  Capabilities = 1 << 27
	Extension        Capabilities = 1 << 29
)

// Has reports whether one of some capabilities is set.
func (c Capabilities) Has(some Capabilities) bool { return c&some != 0 }

const (
	protocolVersion = 10
	// A greeting has the nonce in two parts.
	nonceSize, nonceFirstPart = 20, 8
	greetingReserved          = 10
	helloReserved             = 23
	// HelloHeaderSize is the size of a request for TLS.
	HelloHeaderSize = 32
)

// Greeting is the first packet of a server.
type Greeting struct {
	Version      string
	ID           uint32
	Nonce        []byte
	Capabilities Capabilities
	Collation    byte
	Status       uint16
	Plugin       string
}

// ParseGreeting reads a handshake of version 10.
func ParseGreeting(payload []byte) (g Greeting, _ error) {
	f := NewFields(payload)
	if f.Byte() != protocolVersion {
		return g, ErrMalformed
	}
	g.Version, g.ID = f.Terminated(), f.Uint32()
	first, _, lower := f.Bytes(nonceFirstPart), f.Byte(), f.Uint16()
	g.Collation, g.Status, g.Capabilities = f.Byte(), f.Uint16(), Capabilities(lower)|Capabilities(f.Uint16())<<16
	f.Bytes(1 + greetingReserved)
	g.Nonce = slices.Concat(first, f.Bytes(nonceSize-nonceFirstPart))
	f.Terminated()
	g.Plugin = f.Terminated()
	return g, f.Err()
}

// Encode returns the payload.
func (g Greeting) Encode() []byte {
	flags := binary.LittleEndian.AppendUint32(nil, uint32(g.Capabilities))
	return slices.Concat([]byte{protocolVersion}, []byte(g.Version+"\x00"), binary.LittleEndian.AppendUint32(nil, g.ID),
		g.Nonce[:nonceFirstPart], []byte{0}, flags[:2], binary.LittleEndian.AppendUint16([]byte{g.Collation}, g.Status), flags[2:],
		[]byte{nonceSize + 1}, make([]byte, greetingReserved), g.Nonce[nonceFirstPart:], []byte("\x00"+g.Plugin+"\x00"))
}

// Hello is a client's answer to a Greeting, or its COM_CHANGE_USER.
type Hello struct {
	Capabilities           Capabilities
	MaxPacket              uint32
	Collation              uint16
	User, Database, Plugin string
	// Proof is the first message of the plugin.
	Proof []byte
	// Attributes has a length-encoded name and value for each.
	Attributes []byte
}

// ParseHello keeps only the capabilities that were offered. A request for TLS has no further fields.
func ParseHello(payload []byte, offered Capabilities) (h Hello, _ error) {
	f := NewFields(payload)
	h.Capabilities, h.MaxPacket, h.Collation = Capabilities(f.Uint32())&offered, f.Uint32(), uint16(f.Byte())
	if f.Bytes(helloReserved); len(f.Rest()) == 0 {
		return h, f.Err()
	}
	if h.User = f.Terminated(); h.Capabilities.Has(LongProof) {
		h.Proof = f.Text()
	} else {
		h.Proof = f.Bytes(int(f.Byte()))
	}
	if h.Capabilities.Has(WithDatabase) {
		h.Database = f.Terminated()
	}
	return h.withPlugin(&f)
}

func (h Hello) withPlugin(f *Fields) (Hello, error) {
	if h.Plugin, h.Attributes = "", nil; h.Capabilities.Has(PluginAuth) {
		h.Plugin = f.Terminated()
	}
	if h.Capabilities.Has(WithAttributes) && len(f.Rest()) > 0 {
		h.Attributes = bytes.Clone(f.Text())
	}
	return h, f.Err()
}

// Header returns the request for TLS, with which the whole packet begins too.
func (h Hello) Header() []byte {
	out := binary.LittleEndian.AppendUint32(nil, uint32(h.Capabilities))
	out = binary.LittleEndian.AppendUint32(out, h.MaxPacket)
	return append(append(out, byte(h.Collation&0xff)), make([]byte, helloReserved)...)
}

// Encode returns the payload.
func (h Hello) Encode() []byte {
	out := append(h.Header(), h.User+"\x00"...)
	if h.Capabilities.Has(LongProof) {
		out = AppendText(out, h.Proof)
	} else {
		out = h.appendShortProof(out)
	}
	if h.Capabilities.Has(WithDatabase) {
		out = append(out, h.Database+"\x00"...)
	}
	return h.appendPlugin(out)
}

func (h Hello) appendShortProof(out []byte) []byte {
	return append(append(out, byte(len(h.Proof)&0xff)), h.Proof...)
}

func (h Hello) appendPlugin(out []byte) []byte {
	if h.Capabilities.Has(PluginAuth) {
		out = append(out, h.Plugin+"\x00"...)
	}
	if h.Capabilities.Has(WithAttributes) {
		out = AppendText(out, h.Attributes)
	}
	return out
}

// ParseChangeUser returns the Hello that replaces h. A missing collation is 0.
func (h Hello) ParseChangeUser(payload []byte) (Hello, error) {
	f := NewFields(payload)
	f.Byte()
	h.User, h.Proof = f.Terminated(), f.Bytes(int(f.Byte()))
	if h.Database, h.Collation = f.Terminated(), 0; len(f.Rest()) > 1 {
		h.Collation = f.Uint16()
	}
	return h.withPlugin(&f)
}

// EncodeChangeUser returns the payload of COM_CHANGE_USER.
func (h Hello) EncodeChangeUser() []byte {
	out := append(h.appendShortProof(append([]byte{CommandChangeUser}, h.User+"\x00"...)), h.Database+"\x00"...)
	return h.appendPlugin(binary.LittleEndian.AppendUint16(out, h.Collation))
}
