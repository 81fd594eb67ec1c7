// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"filippo.io/age"

	"github.com/keelson-dev/mysql-operator/internal/support/textfile"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	suffixCompressed = ".zst"
	suffixEncrypted  = ".age"
)

// Keys encrypt and decrypt objects. The zero value does not encrypt.
type Keys struct {
	identities []age.Identity
	recipient  interface {
		age.Recipient
		fmt.Stringer
	}
}

// LoadKeys reads an age identity file. Data is encrypted to the first identity. An empty path disables encryption.
func LoadKeys(file string) (Keys, error) {
	if file == "" {
		return Keys{}, nil
	}
	text, err := os.ReadFile(file) //nolint:gosec // a mounted Secret
	if err != nil {
		return Keys{}, fmt.Errorf("read the encryption key: %w", err)
	}
	// The parser's error is dropped because it can quote the key.
	identities, _ := age.ParseIdentities(bytes.NewReader(bytes.TrimSpace(textfile.Decode(text))))
	if len(identities) > 0 {
		switch first := identities[0].(type) {
		case *age.X25519Identity:
			return Keys{identities: identities, recipient: first.Recipient()}, nil
		case *age.HybridIdentity:
			return Keys{identities: identities, recipient: first.Recipient()}, nil
		}
	}
	return Keys{}, task.Permanent(errors.New(`the key "identity" of the encryption Secret is not an age identity ` +
		`(AGE-SECRET-KEY-...); create one with age-keygen`))
}

// Recipient returns the public key that data is encrypted to, or "".
func (k Keys) Recipient() string {
	if k.recipient == nil {
		return ""
	}
	return k.recipient.String()
}

// suffix returns the file name suffix of new objects. Readers decide by the suffix, so that encryption can be enabled
// for an existing repository.
func (k Keys) suffix() string {
	if k.recipient == nil {
		return suffixCompressed
	}
	return suffixCompressed + suffixEncrypted
}

type nopCloser struct{ io.Writer }

func (nopCloser) Close() error { return nil }

func (k Keys) encrypt(to io.Writer) (io.WriteCloser, error) {
	if k.recipient == nil {
		return nopCloser{to}, nil
	}
	w, err := age.Encrypt(to, k.recipient)
	if err != nil {
		return nil, fmt.Errorf("encrypt: %w", err)
	}
	return w, nil
}

// ErrKey means that an object is encrypted and none of the identities decrypts it.
var ErrKey = errors.New("wrong encryption key")

func (k Keys) decrypt(key string, from io.Reader) (io.Reader, error) {
	if !strings.HasSuffix(key, suffixEncrypted) {
		return from, nil
	}
	if len(k.identities) == 0 {
		return nil, task.Permanent(fmt.Errorf("%w: object %s is encrypted; set encryptionSecretRef to the Secret "+
			"with its age identity", ErrKey, key))
	}
	r, err := age.Decrypt(from, k.identities...)
	if _, ok := errors.AsType[*age.NoIdentityMatchError](err); ok {
		return nil, task.Permanent(fmt.Errorf("%w: no identity in the encryption Secret decrypts object %s; "+
			"add the identity that it was written with", ErrKey, key))
	}
	if err != nil {
		return nil, fmt.Errorf("decrypt %s: %w", key, err)
	}
	return r, nil
}
