// SPDX-License-Identifier: Apache-2.0

package consumers

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	recordInterval = 5 * time.Second
	// relayedVariable marks the dumps of this port.
	relayedVariable = "keelson_relayed"
)

func newGauge(name, help string) *gauge {
	return &gauge{GaugeVec: prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: name, Help: help}, []string{"user"})}
}

// gauge has a value for each of some accounts.
type gauge struct {
	*prometheus.GaugeVec

	shown map[string]float64
}

func (g *gauge) show(values map[string]float64) {
	for user := range g.shown {
		if _, stays := values[user]; !stays {
			g.DeleteLabelValues(user)
		}
	}
	for user, value := range values {
		g.WithLabelValues(user).Set(value)
	}
	g.shown = values
}

// keepRecords runs for as long as the primary is open.
func (p *primary) keepRecords(ctx context.Context, env component.Env) {
	defer p.broker.Publish(nil)
	defer p.lag.show(nil)
	var last component.LastError
	for tick := time.Tick(recordInterval); ; {
		lags, err := p.record(ctx)
		if last.IsNew(err) {
			env.Log.Error(err, "Failed to record the positions of binlog consumers")
		}
		seconds := map[string]float64{}
		for user, lag := range lags {
			seconds[strings.ToValidUTF8(user, "?")] = lag.Seconds()
		}
		p.lag.show(seconds)
		select {
		case <-ctx.Done():
			return
		case <-tick:
		case <-p.tracker.began:
		}
	}
}

// countDirectDumps keeps the previous values while mysqld does not answer.
func (s *service) countDirectDumps(ctx context.Context) error {
	rows, err := s.query(ctx, `SELECT PROCESSLIST_USER FROM performance_schema.threads t
		WHERE PROCESSLIST_COMMAND LIKE 'Binlog Dump%' AND PROCESSLIST_USER IS NOT NULL AND NOT EXISTS (SELECT 1
			FROM performance_schema.user_variables_by_thread v WHERE v.THREAD_ID = t.THREAD_ID AND VARIABLE_NAME = '`+relayedVariable+`')`)
	if err != nil {
		return fmt.Errorf("list the binlog dumps: %w", err)
	}
	counts := map[string]float64{}
	for _, row := range rows {
		if !strings.HasPrefix(row[0], naming.AccountPrefix) {
			counts[strings.ToValidUTF8(row[0], "?")]++
		}
	}
	s.direct.show(counts)
	return nil
}
