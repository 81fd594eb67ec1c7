// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire/samples"
)

// signalsTimeout is short, because the instance answers from memory.
const signalsTimeout = 2 * time.Second

// ReadSignals passes the settings to an instance and returns its report. The query guard stops killing three windows
// after the last call.
func (p *Pool) ReadSignals(ctx context.Context, key Key, settings signals.Settings) (signals.Report, error) {
	c, err := service(p, key, wire.NewSignalsClient)
	if err != nil {
		return signals.Report{}, err
	}
	encoded, err := json.Marshal(settings)
	if err != nil {
		return signals.Report{}, fmt.Errorf("encode the autopilot's settings: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, signalsTimeout)
	defer cancel()
	reply, err := c.Read(ctx, &wire.SignalsRequest{Settings: encoded})
	if err != nil {
		return signals.Report{}, fmt.Errorf("read the signals of %s: %w", key.Instance, err)
	}
	return decodeReport(key.Instance, reply, time.Now())
}

func decodeReport(instance string, reply *wire.SignalsReply, now time.Time) (signals.Report, error) {
	report := signals.Report{Instance: instance}
	if err := json.Unmarshal(reply.GetFindings(), &report); err != nil {
		return signals.Report{}, fmt.Errorf("decode the findings of %s: %w", instance, err)
	}
	// A smaller difference may be the duration of the call, and correcting it would move the samples with every call.
	skew := now.Sub(time.UnixMilli(reply.GetNowUnixMilliseconds())).Round(time.Second)
	if skew.Abs() <= signalsTimeout {
		skew = 0
	}
	report.Samples, report.Summaries = samples.Decode(reply.GetSamples(), skew), samples.Decode(reply.GetSummaries(), skew)
	return report, nil
}

// AcknowledgeKills tells an instance that its kills are recorded, so that it stops reporting them.
func (p *Pool) AcknowledgeKills(ctx context.Context, key Key, kills []signals.Kill) error {
	if len(kills) == 0 {
		return nil
	}
	c, err := service(p, key, wire.NewSignalsClient)
	if err != nil {
		return err
	}
	request := &wire.AcknowledgeKillsRequest{}
	for _, k := range kills {
		request.UnixNanoseconds = append(request.UnixNanoseconds, k.Time.UnixNano())
	}
	ctx, cancel := context.WithTimeout(ctx, signalsTimeout)
	defer cancel()
	if _, err := c.AcknowledgeKills(ctx, request); err != nil {
		return fmt.Errorf("acknowledge the kills of %s: %w", key.Instance, err)
	}
	return nil
}
