// SPDX-License-Identifier: Apache-2.0

package validation_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
)

func TestImpossibleAutopilotBoundsAreRefused(t *testing.T) {
	const sized = "resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {memory: 2Gi}}, "
	for spec, want := range map[string]string{
		sized + "autopilot: {resources: {max: {cpu: 500m, memory: 2Gi}}}": "",
		sized + "autopilot: {resources: {max: {cpu: 400m}}}":              "at least spec.resources.requests.cpu (500m)",
		sized + "autopilot: {resources: {max: {memory: 1500Mi}}}":         "at least spec.resources.limits.memory (2Gi)",
		sized + "autopilot: {resources: {max: {cpu: 4Gi}}}":               "check the unit",
		"autopilot: {resources: {max: {memory: 8Gi}}}":                    "set a memory request or limit",
		"readReplicas: 2, autopilot: {reads: {maxReplicas: 2}}":           "",
		"readReplicas: 2, autopilot: {reads: {maxReplicas: 1}}":           "at least spec.readReplicas (2)",
		"autopilot: {window: 5s}":                                         "between 10s and 1h",
		"autopilot: {guard: {users: [app], maxQueryTime: 1ms}}":           "between 1s and 24h",
	} {
		c := &mysqlv1.MySQLCluster{}
		text := "{metadata: {name: db}, spec: {version: 9.7.4, storage: {size: 1Gi}, " + spec + "}}"
		if err := yaml.UnmarshalStrict([]byte(text), c); err != nil {
			t.Fatal(err)
		}
		if errs := validation.ValidateCreate(c); (want == "") != (len(errs) == 0) || !strings.Contains(fmt.Sprint(errs), want) {
			t.Errorf("%s: got %v, want %q", spec, errs, want)
		}
	}
}

func TestGuardUserWithAHostCausesAWarning(t *testing.T) {
	c := &mysqlv1.MySQLCluster{}
	c.Spec.Autopilot.Guard = &mysqlv1.AutopilotGuard{Users: []string{"app@%"}}
	if got := strings.Join(validation.Warnings(c), "\n"); !strings.Contains(got, "without the host") {
		t.Errorf("warnings = %q", got)
	}
}
