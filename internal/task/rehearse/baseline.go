// SPDX-License-Identifier: Apache-2.0

package rehearse

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
	"github.com/keelson-dev/mysql-operator/internal/mysql/sandbox"
	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	// baselineLimit and baselineBudget bound one statement and all of them. What is left counts as not rehearsed.
	baselineLimit, baselineBudget = 30 * time.Second, 30 * time.Minute
	// probeLimit is short, because breaking the ties of a LIMIT can mean sorting a whole table.
	probeLimit = 3 * time.Second
)

// baseline records how the statements behave on the version of the data.
func (j job) baseline(ctx context.Context) error {
	j.begin(task.StageMeasuring)
	w, err := j.load()
	if err != nil {
		return err
	}
	s, err := j.start(ctx, j.Task.Rehearsal.Before, w.Time)
	if err != nil {
		return err
	}
	defer s.Kill()
	objects, err := readDefinitions(ctx, s.DB)
	if err != nil {
		return err
	}
	for i, end := 0, time.Now().Add(baselineBudget); i < len(w.Trials) && time.Now().Before(end); i++ {
		if err := s.measure(ctx, &w.Trials[i], objects); err != nil {
			return s.lost(w.Trials[i], "before the upgrade", err)
		}
		j.Report.Add(1)
	}
	if err := s.Stop(ctx); err != nil {
		return err
	}
	return j.save(w)
}

// lost names the statement during which the server has crashed or the Job was stopped.
func (s *server) lost(t trial, when string, cause error) error {
	return fmt.Errorf("run statement %s (%.200s) %s: %w", t.Sample.Digest, statements.Printable(t.Sample.Text), when, s.Abandon(cause))
}

// measure sets Before if the statement runs.
func (s *server) measure(ctx context.Context, t *trial, objects definitions) error {
	if classOf(t.Sample.Text) == classOther {
		return nil
	}
	o, err := s.runWarm(ctx, *t)
	if err == nil && !o.TimedOut && !o.understood() {
		// The sql_mode of the client's session is unknown. WordPress, for one, turns the strict modes off.
		t.Lenient = true
		o, err = s.runWarm(ctx, *t)
	}
	if err != nil || !o.understood() {
		return err
	}
	*t = t.planned(objects.shapeOf(t.Sample.SQL, lexer.ParseMode(s.mode)), o)
	o, err = s.probe(ctx, *t, o)
	if t.Before = &o; !o.Answered {
		t.Probe = ""
	}
	return err
}

// runWarm runs a short statement twice, because the first use of a table also reads rows of the data dictionary.
func (s *server) runWarm(ctx context.Context, t trial) (outcome, error) {
	began := time.Now()
	o, err := s.run(ctx, t.Sample.Schema, s.modeOf(t), t.Sample.SQL, baselineLimit)
	if err != nil || time.Since(began) > time.Second {
		return o, err
	}
	return s.run(ctx, t.Sample.Schema, s.modeOf(t), t.Sample.SQL, baselineLimit)
}

func (s *server) modeOf(t trial) string {
	if t.Lenient {
		return sandbox.ParsingModes(s.mode)
	}
	return s.mode
}

// planned returns the trial with the decision on what is compared.
func (t trial) planned(s shape, o outcome) trial {
	t.CountsRows = classOf(t.Sample.Text) == classData && o.Error == 0 && !isSystemSchema(t.Sample.Schema) && !s.system
	if t.CountsRows && !s.undetermined {
		t.Probe = s.probe(t.Sample.SQL, o.Answer.Columns)
	}
	return t
}

// probe replaces the answer of a statement with that of its probe.
func (s *server) probe(ctx context.Context, t trial, o outcome) (outcome, error) {
	// This mode refuses a query that takes a column from any row of a group.
	const strictGroups = "ONLY_FULL_GROUP_BY"
	if t.Probe == "" || !o.Answered {
		o.Answered = false
		return o, nil
	}
	limit := baselineLimit
	if t.Probe != t.Sample.SQL {
		limit = probeLimit
	} else if strings.Contains(s.modeOf(t), strictGroups) {
		return o, nil
	}
	probed, err := s.run(ctx, t.Sample.Schema, strings.TrimPrefix(s.modeOf(t)+","+strictGroups, ","), t.Probe, limit)
	o.Answer, o.Answered = probed.Answer, probed.Answered
	return o, err
}
