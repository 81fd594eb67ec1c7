// SPDX-License-Identifier: Apache-2.0

package source

import (
	"errors"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// follows is the answer of an instance that has stored an epoch and its primary.
func follows(name string, epoch int64, primary string) answer {
	marker := &wire.Marker{Epoch: epoch, Primary: primary, Role: wire.Role_ROLE_REPLICA}
	if name == primary {
		marker.Role = wire.Role_ROLE_PRIMARY
	}
	return answer{instance: task.Instance{Name: name}, marker: marker}
}

func fails(name string, code codes.Code) answer {
	instance := task.Instance{Name: name}
	return answer{instance: instance, err: status.Error(code, "failed")}
}

func TestSurveyFindsPrimaryOfHighestEpoch(t *testing.T) {
	for name, c := range map[string]struct {
		answers survey
		primary string
	}{
		"healthy":               {answers: survey{follows("a", 1, "b"), follows("b", 1, "b")}, primary: "b"},
		"stale primary":         {answers: survey{follows("a", 1, "a"), follows("b", 2, "b")}, primary: "b"},
		"new primary is silent": {answers: survey{follows("a", 1, "a"), follows("c", 2, "b")}},
		"no answer":             {answers: survey{fails("a", codes.Unavailable)}},
	} {
		t.Run(name, func(t *testing.T) {
			primary, found := c.answers.primary()
			if primary.Name != c.primary {
				t.Fatalf("primary() = %q, want %q", primary.Name, c.primary)
			}
			if found {
				return
			}
			if err := c.answers.whyNoPrimary(); !errors.Is(err, ErrNoPrimary) {
				t.Errorf("whyNoPrimary() = %v", err)
			}
		})
	}
}

func TestSurveyConfirmsOnlyUnchangedPrimary(t *testing.T) {
	for name, c := range map[string]struct {
		answers             survey
		confirmed, replaced bool
	}{
		"unchanged":           {answers: survey{follows("a", 2, "a"), fails("b", codes.Unavailable)}, confirmed: true},
		"replica is behind":   {answers: survey{follows("a", 2, "a"), follows("b", 1, "b")}, confirmed: true},
		"replica knows more":  {answers: survey{follows("a", 2, "a"), follows("b", 3, "")}, replaced: true},
		"primary again later": {answers: survey{follows("a", 4, "a")}, replaced: true},
		"demoted":             {answers: survey{follows("a", 2, "b")}, replaced: true},
		"manager fails":       {answers: survey{fails("a", codes.Unavailable), follows("b", 2, "a")}},
		"manager is silent":   {answers: survey{follows("b", 2, "a")}},
	} {
		t.Run(name, func(t *testing.T) {
			err := c.answers.confirm(task.Instance{Name: "a"}, 2)
			if (err == nil) != c.confirmed || errors.Is(err, ErrReplaced) != c.replaced {
				t.Errorf("confirm() = %v, want confirmed %v, replaced %v", err, c.confirmed, c.replaced)
			}
		})
	}
}
