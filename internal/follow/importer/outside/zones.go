// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/mysql/timezone"
)

// Clocks measures the source's time zones, which needs neither a privilege nor its time zone tables.
func (s *Server) Clocks(ctx context.Context) (c check.Clocks, err error) {
	if err = s.DB.QueryRowContext(ctx, "SELECT @@GLOBAL.time_zone").Scan(&c.DefaultName); err == nil {
		c.System, err = s.sample(ctx, timezone.System)
	}
	if c.Default = c.System; err == nil && c.DefaultName != timezone.System {
		c.Default, err = s.sample(ctx, c.DefaultName)
	}
	if err != nil {
		return c, fmt.Errorf("read the source's time zone: %w", err)
	}
	return c, nil
}

func (s *Server) sample(ctx context.Context, zone string) (samples timezone.Samples, _ error) {
	const perQuery = 1000
	probes, err := timezone.Probes()
	if err != nil {
		return nil, err
	}
	conn, err := s.DB.Conn(ctx)
	if err != nil {
		return nil, err
	}
	defer tables.Discard(conn)
	if _, err := conn.ExecContext(ctx, "SET time_zone = ?", zone); err != nil {
		return nil, err
	}
	for times := range slices.Chunk(probes, perQuery) {
		query := []byte("SELECT TO_SECONDS('1970-01-01')")
		for _, at := range times {
			query = fmt.Appendf(query, ", TO_SECONDS(FROM_UNIXTIME(%d)) t", at)
		}
		row, err := tables.QueryRow(ctx, conn, string(query))
		if err != nil {
			return nil, err
		}
		for i, at := range times {
			samples = append(samples, timezone.Sample{At: at, Offset: int(number(row[i+1]) - number(row[0]) - at)})
		}
	}
	return samples, nil
}
