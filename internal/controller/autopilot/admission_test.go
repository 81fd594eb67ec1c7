// SPDX-License-Identifier: Apache-2.0

package autopilot_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestBadIndexSettingsAreRefused(t *testing.T) {
	t.Parallel()
	e := newEnv(t, growMemory)
	for want, indexes := range map[string]mysqlv1.AutopilotIndexes{
		"system schema":     {Databases: []string{"app", "mysql"}},
		"between 1s and 5m": {Databases: []string{"app"}, MaxBuildTime: &metav1.Duration{Duration: time.Hour}},
	} {
		c := e.cluster()
		c.Spec.Autopilot.Indexes = &indexes
		if err := e.api.Update(t.Context(), c); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
