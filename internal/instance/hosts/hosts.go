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

// sectionHeader starts the part of the file that the manager owns.
const sectionHeader = "# The other instances, as the operator named their addresses.\n"

// Book holds the addresses of the other instances and mirrors them to the container's /etc/hosts. A failed node may
// take a DNS server with it. Kubernetes keeps routing to that server for most of a minute and lookups hang, so replicas
// could not connect to a new primary as quickly as it is elected.
//
// An address is used until it fails. DNS is then used, which also knows a pod that was recreated while no operator was
// running. A Book is safe for concurrent use. A nil Book has no addresses.
type Book struct {
	path string
	host func(instance string) string

	mu        sync.Mutex
	own       []byte // the kubelet's part of the file
	addresses map[string]netip.Addr
	dropped   map[string]netip.Addr // the last address that failed
	unwritten bool                  // the file is out of date
}

// Open reads the file at path and removes earlier entries, which may be stale. If the file is missing or not writable,
// as in a pod created by an earlier release, only this process knows the addresses. The Book is usable even if Open
// returns an error. host returns the host name that mysqld uses for an instance.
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

// Update records the given addresses, ignoring those that are not IP addresses.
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

// Name returns a host name that mysqld resolves to an address, or the address itself if the file is not writable.
func (b *Book) Name(peer, address string) (string, error) {
	if err := b.Update(map[string]string{peer: address}); err != nil || b.path == "" || b.Address(peer) == "" {
		return address, err
	}
	return b.host(peer), nil
}

// Forget drops a failed address, unless the instance has been given another one meanwhile. An empty address means that
// DNS failed too, and restores the dropped address. Otherwise a brief network failure during a DNS outage would keep
// the replicas from reconnecting to the primary.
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

// Address returns the address of an instance, or "" if DNS must be used.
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

// Addresses returns all addresses, sorted.
func (b *Book) Addresses() (list []string) {
	if b == nil {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, address := range slices.SortedFunc(maps.Values(b.addresses), netip.Addr.Compare) {
		list = append(list, address.String())
	}
	return list
}

// write overwrites the file in place with a single write, padded with empty lines. The file is bind-mounted, so it
// cannot be replaced, and mysqld may be reading it. A failed write is retried at the next call; otherwise mysqld would
// keep using a dead address instead of DNS. The caller holds b.mu or has not shared b yet.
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
		return fmt.Errorf("write addresses: %w", err)
	}
	info, err := file.Stat()
	if err == nil {
		text = append(text, bytes.Repeat([]byte("\n"), max(0, int(info.Size())-len(text)))...)
		_, err = file.WriteAt(text, 0)
	}
	if err := errors.Join(err, file.Close()); err != nil {
		return fmt.Errorf("write addresses: %w", err)
	}
	b.unwritten = false
	return nil
}
