// SPDX-License-Identifier: Apache-2.0

package largestore

import (
	"bufio"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
)

const (
	// partSize is the stored size of a generated part, and pageParts the parts in a page.
	partSize  = 3 << 20
	pageParts = 4096
)

// backup generates the parts of one backup, and the objects that list them.
type backup struct {
	// root is the directory of the timeline, with a trailing slash.
	root     string
	manifest plan.Manifest
	// parts is the number of parts, of which the first deleted no longer exist.
	parts, deleted int
}

func (b *backup) directory() string { return "data/" + b.manifest.ID + "/attempt/" }

func (b *backup) partKey(i int) string { return fmt.Sprintf("%s%08d.zst", b.directory(), i) }

func (b *backup) manifestKey() string { return b.root + "backups/" + b.manifest.ID + ".json" }

func (b *backup) firstAfter(key string) int {
	if key < b.root+b.partKey(0) {
		return b.deleted
	}
	number, err := strconv.Atoi(strings.TrimSuffix(path.Base(key), ".zst"))
	if err != nil {
		return b.parts // a page
	}
	return max(b.deleted, number+1)
}

// writeParts writes a JSON object that ends with a list of parts.
func (b *backup) writeParts(to io.Writer, others string, from, until int) error {
	out := bufio.NewWriter(to)
	_, _ = out.WriteString(others + `,"parts":[`) // Flush reports the first error
	for i := from; i < until; i++ {
		if i > from {
			_ = out.WriteByte(',')
		}
		_, _ = fmt.Fprintf(out, `{"key":"%s","size":%d,"sha256":"%064d"}`, b.partKey(i), partSize, i)
	}
	_, _ = out.WriteString("]}")
	return out.Flush()
}

func (b *backup) writePage(to io.Writer, i int) error {
	return b.writeParts(to, `{"format":2`, i*pageParts, min(b.parts, (i+1)*pageParts))
}

// open returns a page or a manifest of format 1, or nil for any other key.
func (b *backup) open(key string) io.ReadCloser {
	write := func(to io.Writer) error {
		text, err := json.Marshal(b.manifest)
		others := strings.Replace(strings.TrimSuffix(string(text), "}"), `,"parts":null`, "", 1)
		return errors.Join(err, b.writeParts(to, others, 0, b.parts))
	}
	if !strings.Contains(key, b.manifest.ID) {
		return nil
	}
	if i := slices.IndexFunc(b.manifest.Pages, func(p plan.Page) bool { return b.root+p.Key == key }); i >= 0 {
		write = func(to io.Writer) error { return b.writePage(to, i) }
	} else if key != b.manifestKey() || b.manifest.Format != 1 {
		return nil
	}
	reader, writer := io.Pipe()
	go func() { writer.CloseWithError(write(writer)) }()
	return reader
}

// addBackup stores a backup of manifest.DataSize bytes in manifest.Format.
func (s *Store) addBackup(root string, manifest plan.Manifest) error {
	b := &backup{root: root, manifest: manifest, parts: int(manifest.DataSize / repository.PartSize)}
	for i := 0; manifest.Format > 1 && i*pageParts < b.parts; i++ {
		digest := sha256.New()
		if err := b.writePage(digest, i); err != nil {
			return err
		}
		page := plan.Page{Parts: min(pageParts, b.parts-i*pageParts)}
		page.Key, page.SHA256 = fmt.Sprintf("%sparts-%05d.json", b.directory(), i), hex.EncodeToString(digest.Sum(nil))
		page.Bytes = int64(page.Parts) * partSize
		b.manifest.Pages = append(b.manifest.Pages, page)
		s.put(root+page.Key, nil)
	}
	text, err := json.Marshal(b.manifest)
	s.put(b.manifestKey(), text)
	s.generated[root+"data/"+manifest.ID] = b
	return err
}
