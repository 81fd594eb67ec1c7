// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	// inlineParts is the most parts that a manifest lists itself, and pageParts the most that a page lists.
	inlineParts = 128
	pageParts   = 4096
	// prefixPage begins the name of a page.
	prefixPage = "parts-"
)

// page is the content of a plan.Page.
type page struct {
	Format int         `json:"format"`
	Parts  []plan.Part `json:"parts"`
}

func (r *Repository) manifestKey(timeline, id string) string {
	return r.key(timeline, dirBackups, id+".json")
}

// Backup returns one manifest, or objectstore.ErrNotFound.
func (r *Repository) Backup(ctx context.Context, timeline, id string) (plan.Manifest, error) {
	return readManifest(ctx, r, r.manifestKey(timeline, id))
}

func (r *Repository) manifests(ctx context.Context, timeline string) (h plan.History, err error) {
	h.Backups, err = readEach(ctx, r, r.key(timeline, dirBackups), readManifest)
	if errors.Is(err, plan.ErrDamaged) {
		h.Damaged, err = err, nil
	}
	slices.SortStableFunc(h.Backups, plan.Manifest.Compare)
	return h, err
}

// readManifest keeps only the totals of a long list of parts. In format 1, that list takes 25 MB for each terabyte.
func readManifest(ctx context.Context, r *Repository, key string) (plan.Manifest, error) {
	var parts []plan.Part
	var totals plan.Page
	manifest, err := r.scanManifest(ctx, key, func(part plan.Part) error {
		if totals.Parts, totals.Bytes = totals.Parts+1, totals.Bytes+part.Size; totals.Parts <= inlineParts {
			parts = append(parts, part)
		}
		return nil
	})
	if totals.Parts > inlineParts {
		manifest.Pages = []plan.Page{totals}
	} else {
		manifest.Parts = parts
	}
	return manifest, err
}

// scanManifest passes the parts that a manifest lists to visit, and returns its other fields.
func (r *Repository) scanManifest(ctx context.Context, key string, visit func(plan.Part) error) (plan.Manifest, error) {
	var manifest plan.Manifest
	body, err := r.store.Get(ctx, key)
	if err != nil {
		return manifest, err
	}
	defer func() { _ = body.Close() }() // only read
	stored := &errorRecorder{Reader: body}
	var stopped error
	others, err := scanObject(json.NewDecoder(stored), func(part plan.Part) error {
		stopped = visit(part)
		return stopped
	})
	switch {
	case stopped != nil:
		return manifest, stopped
	case stored.err != nil:
		return manifest, fmt.Errorf("read %s from %s: %w", key, r.store, stored.err)
	case err != nil:
		return manifest, corrupt(key, err)
	}
	err = decode(key, others, &manifest)
	return manifest, err
}

// scanObject passes the elements of the field "parts" to visit, and returns the JSON object without that field.
func scanObject(decoder *json.Decoder, visit func(plan.Part) error) ([]byte, error) {
	if first, err := decoder.Token(); err != nil || first != json.Delim('{') {
		return nil, cmp.Or(err, errors.New("it is not a JSON object"))
	}
	others := map[string]json.RawMessage{}
	for decoder.More() {
		name, err := decoder.Token()
		if name == "parts" {
			err = scanParts(decoder, visit)
		} else if err == nil {
			var value json.RawMessage
			err = decoder.Decode(&value)
			others[fmt.Sprint(name)] = value
		}
		if err != nil {
			return nil, err
		}
	}
	if _, err := decoder.Token(); err != nil {
		return nil, err
	}
	return json.Marshal(others)
}

func scanParts(decoder *json.Decoder, visit func(plan.Part) error) error {
	first, err := decoder.Token()
	if err != nil || first == nil {
		return err
	}
	if first != json.Delim('[') {
		return errors.New("its parts are not a list")
	}
	for decoder.More() {
		var part plan.Part
		if err := decoder.Decode(&part); err != nil {
			return err
		}
		if err := visit(part); err != nil {
			return err
		}
	}
	_, err = decoder.Token()
	return err
}

// errorRecorder tells a failed transfer from content that cannot be decoded.
type errorRecorder struct {
	io.Reader

	err error
}

func (e *errorRecorder) Read(p []byte) (int, error) {
	n, err := e.Reader.Read(p)
	if err != nil && err != io.EOF { // a wrapped EOF is a failure of the transfer
		e.err = err
	}
	return n, err
}

// eachPart passes the parts of a backup to visit in order, until it returns an error.
func (r *Repository) eachPart(ctx context.Context, backup plan.Manifest, visit func(plan.Part) error) error {
	each := func(parts []plan.Part) error {
		for _, part := range parts {
			if err := visit(part); err != nil {
				return err
			}
		}
		return nil
	}
	for _, p := range backup.Pages {
		if p.Key == "" {
			key := r.manifestKey(backup.Timeline, backup.ID)
			_, err := r.scanManifest(ctx, key, visit)
			if task.IsPermanent(err) {
				return err // it already names its object
			}
			return missing(key, err)
		}
		parts, err := r.readPage(ctx, backup.Timeline, p)
		if err == nil {
			err = each(parts)
		}
		if err != nil {
			return err
		}
	}
	return each(backup.Parts)
}

func (r *Repository) readPage(ctx context.Context, timeline string, p plan.Page) ([]plan.Part, error) {
	var text bytes.Buffer
	if err := r.getVerified(ctx, timeline, p.Part, &text); err != nil {
		return nil, err
	}
	var content page
	err := decode(r.key(timeline, p.Key), text.Bytes(), &content)
	return content.Parts, err
}

// getVerified reads a part or a page into an empty buffer.
func (r *Repository) getVerified(ctx context.Context, timeline string, part plan.Part, into *bytes.Buffer) error {
	key := r.key(timeline, part.Key)
	if err := r.get(ctx, key, into); err != nil {
		return missing(key, err)
	}
	if digest := sha256.Sum256(into.Bytes()); hex.EncodeToString(digest[:]) != part.SHA256 {
		return corrupt(key, errors.New("its SHA-256 does not match the manifest"))
	}
	return nil
}

// putVerifiable stores a part or a page in every copy, and records its size and checksum.
func (u *Upload) putVerifiable(ctx context.Context, part *plan.Part, stored []byte) error {
	digest := sha256.Sum256(stored)
	part.Size, part.SHA256 = int64(len(stored)), hex.EncodeToString(digest[:])
	for _, repo := range u.copies {
		if err := repo.put(ctx, repo.key(u.timeline, part.Key), stored); err != nil {
			return err
		}
	}
	return nil
}

// putPage stores a list of parts, which Commit adds to the manifest.
func (u *Upload) putPage(ctx context.Context, parts []plan.Part) error {
	text, err := json.Marshal(page{Format: plan.FormatVersion, Parts: parts})
	if err != nil {
		return fmt.Errorf("encode a page of parts: %w", err)
	}
	p := plan.Page{
		Parts: len(parts), Bytes: plan.Manifest{Parts: parts}.Size(),
		Key: path.Join(u.directory, fmt.Sprintf("%s%05d.json", prefixPage, len(u.pages))),
	}
	if err := u.putVerifiable(ctx, &p.Part, text); err != nil {
		return err
	}
	u.pages = append(u.pages, p)
	return nil
}
