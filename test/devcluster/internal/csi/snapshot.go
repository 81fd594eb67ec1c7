// SPDX-License-Identifier: Apache-2.0

package csi

import (
	"context"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/protobuf/types/known/timestamppb"
)

// CreateSnapshot copies a loop volume while its file system is frozen. The copy is usable at once, on any node.
func (c *Controller) CreateSnapshot(ctx context.Context, r *csi.CreateSnapshotRequest) (*csi.CreateSnapshotResponse, error) {
	v, taken, err := c.Store.Snapshot(ctx, r.GetName(), r.GetSourceVolumeId())
	if err != nil {
		return nil, asStatus(err)
	}
	return &csi.CreateSnapshotResponse{Snapshot: &csi.Snapshot{
		SnapshotId: v.ID, SourceVolumeId: v.Source, SizeBytes: v.Size, CreationTime: timestamppb.New(taken), ReadyToUse: true,
	}}, nil
}

// DeleteSnapshot removes a snapshot. Volumes that were made from it do not depend on it.
func (c *Controller) DeleteSnapshot(_ context.Context, r *csi.DeleteSnapshotRequest) (*csi.DeleteSnapshotResponse, error) {
	if err := c.Store.Snapshots().Delete(r.GetSnapshotId()); err != nil {
		return nil, asStatus(err)
	}
	return &csi.DeleteSnapshotResponse{}, nil
}
