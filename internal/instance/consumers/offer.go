// SPDX-License-Identifier: Apache-2.0

package consumers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/positions"
	"github.com/keelson-dev/mysql-operator/internal/instance/supply"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

// This file is a replica's part.

const offerInterval = 500 * time.Millisecond

// primaryOf returns the instance to which a replica offers its binlogs, or "".
func primaryOf(s *wire.Snapshot) string {
	if primary := s.GetMarker().GetPrimary(); !isPrimary(s) && primary != s.GetInstance() {
		return primary
	}
	return ""
}

// offer repeats the offer after every error. The consumer's error names an instance that is not connected.
func (c Config) offer(ctx context.Context, env component.Env, self, primary string) {
	var last component.LastError
	supplier := supply.Supplier{
		Name: self, Read: c.readFiles,
		Span: func(ctx context.Context) (supply.Span, error) {
			if latest, _ := env.Latest(); latest.GetMarker().GetHollow() { // some of its transactions lack their changes
				return supply.Span{}, nil
			}
			return c.span(ctx)
		},
		Positions: func(encoded []byte) {
			if err := positions.Store(c.Paths, encoded); last.IsNew(err) {
				env.Log.Error(err, "Failed to store the positions of binlog consumers")
			}
		},
	}
	for ; ctx.Err() == nil; backoff.Sleep(ctx, offerInterval) {
		if conn, err := env.Peer(primary); err == nil {
			_ = supplier.Offer(ctx, conn)
		}
	}
}

func (c Config) span(ctx context.Context) (s supply.Span, _ error) {
	rows, err := c.query(ctx, "SELECT @@GLOBAL.gtid_purged, @@GLOBAL.gtid_executed")
	if err != nil {
		return s, fmt.Errorf("read the GTID sets: %w", err)
	}
	before, err := binlog.BeforeFirst(c.Paths.BinlogIndex())
	err = errors.Join(err, s.Lacked.UnmarshalText([]byte(rows[0][0])), s.End.UnmarshalText([]byte(rows[0][1])))
	s.Lacked = s.Lacked.Union(before.Intersect(s.End))
	return s, err
}

func (c Config) readFiles(_ context.Context, after gtid.Set, consume func(io.Reader) error) error {
	paths, _, err := binlog.FilesAfter(c.Paths.BinlogIndex(), after)
	for i := 0; err == nil && i < len(paths); i++ {
		var file *os.File
		if file, err = os.Open(paths[i]); err == nil {
			err = errors.Join(consume(file), file.Close())
		}
	}
	return err
}
