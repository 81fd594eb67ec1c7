// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"context"
	"errors"
	"path"

	"github.com/keelson-dev/mysql-operator/internal/task"
)

// maxReports is how many diagnosis reports of a cluster are kept.
const maxReports = 20

// PutReport stores a diagnosis report as plain text, and deletes the oldest ones.
func (r *Repository) PutReport(ctx context.Context, report *task.Report) error {
	if report == nil || report.Name != path.Base(report.Name) || path.Ext(report.Name) != ".yaml" {
		return task.Permanent(errors.New("the task has no report with a valid file name"))
	}
	key := r.key(task.ReportDirectory, report.Name)
	if err := r.put(ctx, key, report.Content); err != nil {
		return err
	}
	objects, err := r.store.List(ctx, r.key(task.ReportDirectory))
	if err != nil {
		return err
	}
	var oldest []string
	for _, object := range objects {
		if object.Key != key {
			oldest = append(oldest, object.Key)
		}
	}
	if len(oldest) < maxReports {
		return nil
	}
	return r.store.Delete(ctx, oldest[:len(oldest)-maxReports+1]...)
}
