// SPDX-License-Identifier: Apache-2.0

package hosts

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/netip"
	"os"
	"slices"
	"sync"
)

// sectionHeader is the line after which everything is ours.
const sectionHeader = "# The other instances, as the operator named their addresses.\n"

// Book is what is known of the other instances' addresses, and the file /etc/hosts of the container. When a node is lost, a DNS server may be lost with it.
// Kubernetes leads to that one for most of a minute more, and lookups hang: no replica could follow a new primary as fast as it is chosen.
//
// An address is used until it does not work; then DNS is asked, which has the one of a pod that was made anew without an operator. A Book is safe for
// concurrent use, and a nil one knows nothing.
type Book struct {
	path string
	host func(instance string) string

	mu        sync.Mutex
	own       []byte // what the kubelet wrote
	addresses map[string]netip.Addr
	dropped   map[string]netip.Addr // the last one that did not work
	unwritten bool                  // the file lacks what is known here
}

// Open reads the file at path, and takes out what was noted before: it may be old. Without one that can be written, as in a pod of a release before this
// one, only this process knows the addresses; the Book works also when there is an error. host returns the name by which mysqld is told of an instance.
func Open(path string, host func(instance string) string) (*Book, error) {
	b := &Book{host: host, addresses: map[string]netip.Addr{}, dropped: map[string]netip.Addr{}}
	text, err := os.ReadFile(path) //nolint:gosec // the pod's own layout
	if errors.Is(err, fs.ErrNotExist) {
		return b, nil
	}
	if err != nil {
		return b, fmt.Errorf("read addresses: %w", err)
	}
	b.own, _, _ = bytes.Cut(text, []byte(sectionHeader))
	b.own = append(bytes.TrimRight(b.own, "\n"), '\n')
	b.path, b.unwritten = path, true
	if err := b.write(); err != nil {
		b.path = ""
		return b, err
	}
	return b, nil
}

// Update notes the address of each instance that is named. What is no address is left out.
func (b *Book) Update(addresses map[string]string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	before := maps.Clone(b.addresses)
	for instance, text := range addresses {
		if address, err := netip.ParseAddr(text); err == nil {
			b.addresses[instance] = address
		}
	}
	b.unwritten = b.unwritten || !maps.Equal(before, b.addresses)
	return b.write()
}

// Forget drops an address that does not work, unless the instance has been given another one meanwhile. An empty address is what DNS says: if that does not
// work either, the one that was dropped is used again. A network had been broken for a moment while DNS was down, and nobody ever followed the primary again.
func (b *Book) Forget(instance, address string) error {
	if b == nil {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if known, is := b.addresses[instance]; is && known.String() == address {
		delete(b.addresses, instance)
		b.dropped[instance], b.unwritten = known, true
	} else if before, was := b.dropped[instance]; was && !is && address == "" {
		b.addresses[instance], b.unwritten = before, true
	}
	return b.write()
}

// Address returns the address of an instance; empty when DNS is to be asked.
func (b *Book) Address(instance string) string {
	if b == nil {
		return ""
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if address, known := b.addresses[instance]; known {
		return address.String()
	}
	return ""
}

// write writes over what is there, in one piece: the container has this very file mounted, so that it cannot be replaced, and mysqld may be reading it.
// What is left over is made of empty lines. What could not be written is the next time, whatever that is about: mysqld would go on with an address that
// does not work, and ask no DNS. b is locked, or nobody else has it yet.
func (b *Book) write() error {
	if b.path == "" || !b.unwritten {
		return nil
	}
	text := append(slices.Clone(b.own), sectionHeader...)
	for _, instance := range slices.Sorted(maps.Keys(b.addresses)) {
		text = fmt.Appendf(text, "%s\t%s\n", b.addresses[instance], b.host(instance))
	}
	file, err := os.OpenFile(b.path, os.O_WRONLY, 0)
	if err != nil {
		return fmt.Errorf("note addresses: %w", err)
	}
	info, err := file.Stat()
	if err == nil {
		text = append(text, bytes.Repeat([]byte("\n"), max(0, int(info.Size())-len(text)))...)
		_, err = file.WriteAt(text, 0)
	}
	if err := errors.Join(err, file.Close()); err != nil {
		return fmt.Errorf("note addresses: %w", err)
	}
	b.unwritten = false
	return nil
}
