// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/spf13/pflag"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

const waitingForOperator = "Waiting for the operator"

// waitOptions are the flags of a command that starts a backup or a restore.
type waitOptions struct {
	wait    bool
	timeout time.Duration
}

func (o *waitOptions) addFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&o.wait, "wait", true, "Wait for the result and show the progress.")
	flags.DurationVar(&o.timeout, "timeout", 24*time.Hour, "How long to wait for the result. 0 is the same as --wait=false.")
}

// operation is a backup or a restore whose object has been created.
type operation struct {
	kind   string
	object client.Object
	// state interprets the current content of object.
	state func() operationState
}

// operationState is what a user is told about an operation.
type operationState struct {
	phase mysqlv1.OperationPhase
	// message is the progress, or the cause of a failure.
	message string
	// stage is set if message is the byte count of a stage, which changes all the time.
	stage string
	// result is printed if the phase is Completed.
	result string
	// awaitsUser is true if the operation continues only when the user accepts what message names.
	awaitsUser bool
}

// stopped reports whether there is nothing left to wait for.
func (s operationState) stopped() bool { return s.phase.Finished() || s.awaitsUser }

// follow prints each change of the progress, and returns an error unless the operation completes.
func (s session) follow(ctx context.Context, o waitOptions, op operation) error {
	name, key := op.kind+" "+op.object.GetName(), client.ObjectKeyFromObject(op.object)
	if !o.wait || o.timeout == 0 {
		s.print("Created " + name + ".")
		return nil
	}
	s.progress("Created " + name + ".")
	var state operationState
	var printed progressLine
	err := s.until(ctx, o.timeout, func(ctx context.Context) (bool, error) {
		// Decoding into a used object would keep the fields that the operator has removed.
		reflect.ValueOf(op.object).Elem().SetZero()
		if err := s.api.Get(ctx, key, op.object); err != nil {
			return false, err
		}
		if state = op.state(); !state.stopped() && printed.replace(state, s.Clock.Now()) {
			s.progress(state.message)
		}
		return state.stopped(), nil
	})
	switch {
	case apierrors.IsNotFound(err):
		return fmt.Errorf("%s was deleted before it finished", name)
	case err != nil:
		return fmt.Errorf("stopped waiting, but %s continues; follow it with `kubectl get -n %s %s --watch`: %w",
			name, key.Namespace, strings.ToLower(name), err)
	case state.phase == mysqlv1.OperationFailed:
		return fmt.Errorf("%s failed: %s", name, state.message)
	case state.awaitsUser:
		return fmt.Errorf("%s waits for your decision: %s", name, terminalText(state.message))
	}
	s.print(state.result)
	return nil
}

// progressLine is the last line of progress that was printed.
type progressLine struct {
	operationState

	stageBegan, printed time.Time
}

// replace reports whether a state is worth a line. Within a stage, lines become rarer as it lasts.
func (l *progressLine) replace(next operationState, now time.Time) bool {
	const shortest, longest = 5 * time.Second, 5 * time.Minute
	sameStage := next.stage != "" && next.stage == l.stage
	if next.message == l.message || sameStage && now.Sub(l.printed) < min(max(shortest, now.Sub(l.stageBegan)/10), longest) {
		return false
	}
	if l.operationState, l.printed = next, now; !sameStage {
		l.stageBegan = now
	}
	return true
}

// phaseState interprets the status of a MySQLBackup or a MySQLRestore.
func phaseState(phase mysqlv1.OperationPhase, p *mysqlv1.Progress, conditions []metav1.Condition) operationState {
	var message string
	if c := meta.FindStatusCondition(conditions, string(mysqlv1.ConditionComplete)); c != nil {
		if message = c.Message; c.Reason == string(mysqlv1.ReasonAcceptanceRequired) {
			return operationState{phase: phase, message: message, awaitsUser: true}
		}
	}
	if line := renderProgress(p); phase == mysqlv1.OperationRunning && line != "" {
		return operationState{phase: phase, message: line, stage: p.Stage}
	}
	return operationState{phase: phase, message: cmp.Or(message, string(phase), waitingForOperator)}
}

// renderProgress returns a line such as "Uploading: 1.0 GiB of 4.0 GiB (25%), 1m30s left".
func renderProgress(p *mysqlv1.Progress) string {
	if p == nil || p.Stage == "" {
		return ""
	}
	line := p.Stage
	switch {
	case p.TotalBytes > 0:
		line += fmt.Sprintf(": %s of %s (%d%%)", renderBytes(p.Bytes), renderBytes(p.TotalBytes), p.Percent)
	case p.Bytes > 0:
		line += ": " + renderBytes(p.Bytes)
	}
	if p.SecondsLeft > 0 {
		line += fmt.Sprintf(", %s left", time.Duration(p.SecondsLeft)*time.Second)
	}
	return line
}

func renderBytes(n int64) string {
	const step = 1024
	value, unit := float64(n), ""
	for _, larger := range []string{"KiB", "MiB", "GiB", "TiB"} {
		if value >= step {
			value, unit = value/step, larger
		}
	}
	if unit == "" {
		return fmt.Sprintf("%d B", n)
	}
	return fmt.Sprintf("%.1f %s", value, unit)
}
