// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"crypto/rand"
	"crypto/sha1" //nolint:gosec // what mysql_native_password is made of
	"crypto/sha256"
	"fmt"
	"strings"
)

// identified returns the clause that sets an account's password as a hash. A cleartext password is subject to the
// cluster's password rules: the history refuses a repeated one, and validate_password one without special characters.
// A new primary could then not admit its members.
func identified(password string) string {
	return `IDENTIFIED WITH caching_sha2_password AS ` + Quote(stored(password, newSalt()))
}

// IdentifiedBy is like identified, for an existing account. An account that uses mysql_native_password, which MySQL
// 8.4 can still enable, keeps it, because its clients may support nothing else.
func IdentifiedBy(plugin, password string) string {
	if plugin != "mysql_native_password" {
		return identified(password)
	}
	return `IDENTIFIED WITH mysql_native_password AS ` + Quote(nativeHash(password))
}

// nativeHash returns the authentication string of mysql_native_password.
func nativeHash(password string) string {
	digest := sha1.Sum([]byte(password)) //nolint:gosec // as above
	digest = sha1.Sum(digest[:])         //nolint:gosec // as above
	return fmt.Sprintf("*%X", digest)
}

const (
	// alphabet is that of crypt(3), in which hashes are written.
	alphabet = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	saltSize = 20
	// thousands is the number of rounds in thousands. Generated passwords need no more.
	thousands = 5
)

func newSalt() string {
	b := make([]byte, saltSize)
	_, _ = rand.Read(b) // it never fails
	for i := range b {
		b[i] = alphabet[int(b[i])%len(alphabet)]
	}
	return string(b)
}

// stored returns the authentication string of caching_sha2_password: type A, rounds in thousands, salt, SHA-crypt.
func stored(password, salt string) string {
	return fmt.Sprintf("$A$%03X$%s%s", thousands, salt, shaCrypt(password, salt, thousands*1000))
}

// isStored reports whether kept is the authentication string of password.
func isStored(password, kept string) bool {
	const before = len("$A$005$")
	return len(kept) > before+saltSize && stored(password, kept[before:before+saltSize]) == kept
}

// shaCrypt implements steps 1 to 22 of U. Drepper's "Unix crypt using SHA-256 and SHA-512". Like the server, it does
// not truncate the salt.
func shaCrypt(password, salt string, rounds int) string {
	sum := func(parts ...string) string {
		digest := sha256.Sum256([]byte(strings.Join(parts, "")))
		return string(digest[:])
	}
	first := []string{password, salt, stretch(sum(password, salt, password), len(password))}
	for n := len(password); n > 0; n >>= 1 {
		if n&1 == 1 {
			first = append(first, sum(password, salt, password))
		} else {
			first = append(first, password)
		}
	}
	digest := sum(first...)
	p := stretch(sum(strings.Repeat(password, len(password))), len(password))
	s := stretch(sum(strings.Repeat(salt, 16+int(digest[0]))), len(salt))
	for round := range rounds {
		parts := [4]string{0: digest, 3: p}
		if round%2 == 1 {
			parts[0], parts[3] = p, digest
		}
		if round%3 != 0 {
			parts[1] = s
		}
		if round%7 != 0 {
			parts[2] = p
		}
		digest = sum(parts[:]...)
	}
	return encodeDigest(digest)
}

// stretch repeats text up to that length.
func stretch(text string, length int) string {
	return strings.Repeat(text, length/len(text)+1)[:length]
}

// encodeDigest encodes a digest three bytes at a time, in the byte order of crypt.
func encodeDigest(digest string) string {
	var b strings.Builder
	write := func(high, middle, low byte, characters int) {
		for n := uint32(high)<<16 | uint32(middle)<<8 | uint32(low); characters > 0; characters-- {
			b.WriteByte(alphabet[n&63])
			n >>= 6
		}
	}
	for i, at := 0, [3]int{0, 10, 20}; i < 10; i++ {
		write(digest[at[0]], digest[at[1]], digest[at[2]], 4)
		at = [3]int{(at[2] + 1) % 30, (at[0] + 1) % 30, (at[1] + 1) % 30}
	}
	write(0, digest[31], digest[30], 3)
	return b.String()
}

// PasswordMatches reports whether hash is an authentication string that IdentifiedBy could have written for password.
func PasswordMatches(password, hash string) bool {
	return password != "" && (isStored(password, hash) || nativeHash(password) == hash)
}
