// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
)

// pendingRecord announces data that has no manifest: an upload in progress, or a backup that is being deleted. Without
// it, the parts that a killed process leaves could never be identified as ours.
type pendingRecord struct {
	Format  int       `json:"format"`
	ID      string    `json:"id"`
	Started time.Time `json:"started"`
}

// Upload is one attempt to store a backup in one or more repositories.
type Upload struct {
	copies       []*Repository
	timeline, id string
	// directory is unique to the attempt, so that an earlier attempt that still runs cannot overwrite a part.
	directory string
	pages     []plan.Page
	// undeleted is why early parts that the backup does not use are still stored. They are deleted with the backup.
	undeleted error

	inlineParts, pageParts int
}

// BeginUpload announces an attempt in every copy. All copies must use the same keys.
func BeginUpload(ctx context.Context, copies []*Repository, timeline, id string, now time.Time) (*Upload, error) {
	const attemptLength = 8
	attempt := strings.ToLower(rand.Text()[:attemptLength])
	for _, repo := range copies {
		if err := repo.markPending(ctx, timeline, id, now); err != nil {
			return nil, err
		}
	}
	return &Upload{
		copies: copies, timeline: timeline, id: id, directory: path.Join(dirData, id, attempt),
		inlineParts: inlineParts, pageParts: pageParts,
	}, nil
}

func (r *Repository) markPending(ctx context.Context, timeline, id string, now time.Time) error {
	record := pendingRecord{Format: plan.FormatVersion, ID: id, Started: now.UTC()}
	return r.write(ctx, r.key(timeline, dirPending, id+".json"), record)
}

// Commit writes the manifest. The first copy is written last, so its manifest proves that all copies are complete.
func (u *Upload) Commit(ctx context.Context, manifest plan.Manifest) (plan.Manifest, error) {
	manifest.Format, manifest.ID, manifest.Timeline = plan.FormatVersion, u.id, u.timeline
	manifest.Recipient, manifest.Pages = u.copies[0].Recipient(), u.pages
	for _, repo := range u.copies {
		// Another writer's retention takes an upload of several days for an abandoned one.
		if _, err := repo.checkParts(ctx, manifest); errors.Is(err, plan.ErrDamaged) {
			return manifest, fmt.Errorf("parts of the backup were deleted from %s during the upload; check its lifecycle "+
				"rules, and whether another cluster uses the path", repo)
		} else if err != nil {
			return manifest, err
		}
	}
	for _, repo := range slices.Backward(u.copies) {
		if err := repo.write(ctx, repo.manifestKey(u.timeline, u.id), manifest); err != nil {
			return manifest, err
		}
	}
	return manifest, nil
}

// Close deletes the parts of this and earlier attempts that no manifest names. Call it after success and after failure.
func (u *Upload) Close(ctx context.Context) error {
	errs := []error{u.undeleted}
	for _, repo := range u.copies {
		errs = append(errs, repo.deleteUnnamed(ctx, u.timeline, u.id))
	}
	return errors.Join(errs...)
}

// deleteUnnamed deletes the data of a pending backup, except that of the attempt that its manifest names, and then the
// record.
func (r *Repository) deleteUnnamed(ctx context.Context, timeline, id string) error {
	if err := r.checkID(timeline, id); err != nil {
		return err
	}
	attempt := ""
	manifest, err := r.scanManifest(ctx, r.manifestKey(timeline, id), func(part plan.Part) error {
		attempt = path.Dir(part.Key)
		return nil
	})
	if err != nil && !errors.Is(err, objectstore.ErrNotFound) {
		return err
	}
	if len(manifest.Pages) > 0 {
		attempt = path.Dir(manifest.Pages[0].Key)
	}
	err = r.deleteWhere(ctx, r.key(timeline, dirData, id), func(key string) bool {
		return isBackupData(key) && path.Dir(key) != r.key(timeline, attempt)
	})
	if err != nil {
		return err
	}
	return r.store.Delete(ctx, r.key(timeline, dirPending, id+".json"))
}

// checkID refuses an ID that would lead out of the directory of one backup.
func (r *Repository) checkID(timeline, id string) error {
	if id != path.Base(id) || strings.HasPrefix(id, ".") {
		return corrupt(r.key(timeline), errors.New("a record has an invalid ID"))
	}
	return nil
}

func isBackupData(key string) bool {
	return strings.Contains(path.Base(key), suffixCompressed) || strings.HasPrefix(path.Base(key), prefixPage)
}

// deleteWhere deletes the matching objects of a directory, in batches.
func (r *Repository) deleteWhere(ctx context.Context, directory string, matches func(key string) bool) error {
	const batchSize = 1000
	var keys []string
	for object, err := range objectstore.Objects(ctx, r.store, directory, "") {
		if err == nil && len(keys) == batchSize {
			keys, err = nil, r.store.Delete(ctx, keys...)
		}
		if err != nil {
			return err
		}
		if matches(object.Key) {
			keys = append(keys, object.Key)
		}
	}
	return r.store.Delete(ctx, keys...)
}

// DeleteBackup deletes the manifest first, so that an interrupted deletion never leaves a backup with missing parts.
//
// That needs a pending record. If the store has no room for one, the parts go first: an interrupted deletion then
// leaves an incomplete backup, which Inspect reports and retention deletes, instead of parts that nothing names.
func (r *Repository) DeleteBackup(ctx context.Context, timeline, id string, now time.Time) error {
	if err := r.checkID(timeline, id); err != nil {
		return err
	}
	// Any error counts, because S3 servers report an exceeded quota in many ways.
	if r.markPending(ctx, timeline, id, now) != nil {
		if err := r.deleteWhere(ctx, r.key(timeline, dirData, id), isBackupData); err != nil {
			return err
		}
	}
	if err := r.store.Delete(ctx, r.manifestKey(timeline, id)); err != nil {
		return err
	}
	return r.deleteUnnamed(ctx, timeline, id)
}

// DeleteAbandoned finishes the cleanup of uploads and deletions that began before a time and never ended.
func (r *Repository) DeleteAbandoned(ctx context.Context, timeline string, before time.Time) error {
	records, err := readAll[pendingRecord](ctx, r, r.key(timeline, dirPending))
	for _, record := range records {
		if record.Started.Before(before) {
			err = errors.Join(err, r.deleteUnnamed(ctx, timeline, record.ID))
		}
	}
	return err
}

// DeleteSegments deletes archived binlogs.
func (r *Repository) DeleteSegments(ctx context.Context, timeline string, segments []plan.Segment) error {
	keys := make([]string, len(segments))
	for i, segment := range segments {
		keys[i] = r.key(timeline, segment.Key)
	}
	return r.store.Delete(ctx, keys...)
}

// DeleteRun deletes the record of a run that is no longer needed, after any segments that compaction has left.
func (r *Repository) DeleteRun(ctx context.Context, timeline string, run plan.Run) error {
	err := r.deleteWhere(ctx, r.key(timeline, dirBinlogs, run.ID()), func(key string) bool {
		_, ok := parseSegment(key)
		return ok
	})
	if err != nil {
		return err
	}
	return r.store.Delete(ctx, r.key(timeline, dirRuns, run.ID()+".json"))
}
