// SPDX-License-Identifier: Apache-2.0

package consumers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/supply"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/relay"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// settleTime is how long the suppliers take to find a new primary.
	settleTime = 5 * time.Second
	// purgedStatement is how Debezium decides whether it can resume, before it asks for a dump.
	purgedStatement = "SELECT @@global.gtid_purged"
	// askAgain replaces it while the answer is in doubt. Debezium would stop, or skip what it takes for purged.
	askAgain = "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1105, " +
		"MESSAGE_TEXT = 'An instance or the archiver that may have the position of this client does not answer; try again'"
)

// survey asks the archive only if the instances do not have all that is wanted. The error names the suppliers that may
// have more.
func (p *primary) survey(ctx context.Context, wanted gtid.Set) (supply.Spans, error) {
	for {
		spans, err := p.surveyOnce(ctx, wanted)
		if spans.Unavailable(wanted).IsEmpty() || !errors.Is(err, supply.ErrAbsent) || time.Since(p.opened) > settleTime || !backoff.Sleep(ctx, offerInterval) {
			return spans, err
		}
	}
}

func (p *primary) surveyOnce(ctx context.Context, wanted gtid.Set) (supply.Spans, error) {
	latest, _ := p.latest()
	members, _ := p.Paths.Peers(latest.GetInstance()) // those that are connected are asked anyway
	names := slices.Concat(slices.DeleteFunc(members, naming.IsReadReplicaName), p.broker.Suppliers())
	hasArchive := slices.Contains(names, supply.Archive) || !layout.Gone(p.Paths.BinlogHold())
	slices.Sort(names)
	asking, cancel := context.WithTimeout(ctx, 2*queryTimeout)
	defer cancel()
	spans, err := p.broker.Ask(asking, slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == supply.Archive }))
	if !hasArchive || spans.Unavailable(wanted).IsEmpty() {
		return spans, err
	}
	archived, failed := p.broker.Ask(ctx, []string{supply.Archive})
	if failed == nil {
		spans[supply.Archive] = archived[supply.Archive]
	}
	return spans, errors.Join(err, failed)
}

// rewrite makes purgedStatement return only what this port cannot send.
func rewrite(ctx context.Context, instance relay.Instance, user string, statement []byte) string {
	p, _ := instance.(*primary)
	if len(statement) != len(purgedStatement) || !strings.EqualFold(string(statement), purgedStatement) {
		return ""
	}
	own, err := p.span(ctx)
	if err != nil {
		return askAgain
	} else if own.Lacked.IsEmpty() {
		return ""
	}
	spans, err := p.survey(ctx, own.Lacked)
	lost := spans.Unavailable(own.Lacked)
	if position, isKnown := p.tracker.copyOfBook()[user]; err != nil && isKnown && !position.Kept.Contains(lost) {
		return askAgain
	}
	return fmt.Sprintf("SELECT '%s' AS `%s`", lost, statement[len("SELECT "):])
}
