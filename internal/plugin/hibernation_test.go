// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestCommandsThatNeedAPodMentionHibernation(t *testing.T) {
	c := healthy()
	c.Status.Conditions = append(c.Status.Conditions, metav1.Condition{Type: string(mysqlv1.ConditionHibernated), Status: metav1.ConditionTrue})
	_, shell := shellOptions{}.instance(c, nil)
	for name, err := range map[string]error{"shell": shell, "restart": checkRestart(c, nil, c.Status.HA.Primary, time.Time{})} {
		if err == nil || !strings.Contains(err.Error(), "spec.hibernate") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
