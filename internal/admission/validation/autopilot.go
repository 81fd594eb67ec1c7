// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

const (
	messageAutopilotWindow      = "window must be between 10s and 1h, for example 5m"
	messageMaxQueryTime         = "maxQueryTime must be between 1s and 24h, for example 60s"
	messageMaxIdleInTransaction = "maxIdleInTransaction must be between 1s and 24h, for example 5m"
	messageGuardLimits          = "set maxQueryTime, maxIdleInTransaction or both"
	messageGuardUsers           = "users may not name an account of the operator or of the server"
)

// validateAutopilot refuses bounds that the autopilot could not keep.
func validateAutopilot(s *mysqlv1.MySQLClusterSpec, path *field.Path) field.ErrorList {
	const shortestWindow = 10 * time.Second
	a := s.Autopilot
	errs := validateDuration(a.Window, shortestWindow, time.Hour, path.Child("window"), messageAutopilotWindow)
	if a.Guard != nil {
		errs = append(errs, validateGuard(a.Guard, path.Child("guard"))...)
	}
	if a.Reads != nil && a.Reads.MaxReplicas < s.ReadReplicas {
		message := fmt.Sprintf("must be at least spec.readReplicas (%d), which is the lower bound", s.ReadReplicas)
		errs = append(errs, field.Invalid(path.Child("reads", "maxReplicas"), a.Reads.MaxReplicas, message))
	}
	if r := a.Resources; r != nil {
		errs = slices.Concat(errs,
			validateBound(&s.Resources, corev1.ResourceCPU, r.Max.CPU, path.Child("resources", "max", "cpu")),
			validateBound(&s.Resources, corev1.ResourceMemory, r.Max.Memory, path.Child("resources", "max", "memory")),
		)
	}
	return errs
}

func validateGuard(g *mysqlv1.AutopilotGuard, path *field.Path) field.ErrorList {
	const day = 24 * time.Hour
	errs := slices.Concat(
		validateDuration(g.MaxQueryTime, time.Second, day, path.Child("maxQueryTime"), messageMaxQueryTime),
		validateDuration(g.MaxIdleInTransaction, time.Second, day, path.Child("maxIdleInTransaction"), messageMaxIdleInTransaction),
	)
	if g.MaxQueryTime == nil && g.MaxIdleInTransaction == nil {
		errs = append(errs, field.Required(path, messageGuardLimits))
	}
	for n, user := range g.Users {
		if strings.HasPrefix(user, "keelson") || strings.HasPrefix(user, "mysql.") || user == "system user" || user == "event_scheduler" {
			errs = append(errs, field.Invalid(path.Child("users").Index(n), user, messageGuardUsers))
		}
	}
	return errs
}

// warnOfGuardUsers does not refuse the name, because a user name may contain an at sign.
func warnOfGuardUsers(s *mysqlv1.MySQLClusterSpec) string {
	if g := s.Autopilot.Guard; g != nil && slices.ContainsFunc(g.Users, func(user string) bool { return strings.Contains(user, "@") }) {
		return "spec.autopilot.guard.users: a name of the form user@host matches no session; give the user name without the host"
	}
	return ""
}

// validateBound checks the maximum of one resource against its size in the spec.
func validateBound(r *corev1.ResourceRequirements, name corev1.ResourceName, most *resource.Quantity, path *field.Path) field.ErrorList {
	if most == nil {
		return nil
	}
	source, size := "limits", r.Limits[name]
	if size.IsZero() {
		source, size = "requests", r.Requests[name]
	}
	ceiling := map[corev1.ResourceName]resource.Quantity{
		corev1.ResourceCPU: resource.MustParse("4096"), corev1.ResourceMemory: resource.MustParse("64Ti"),
	}[name]
	var message string
	switch {
	case size.IsZero():
		message = fmt.Sprintf("set a %s request or limit in spec.resources: it is the size that the autopilot starts from", name)
	case most.Cmp(size) < 0:
		message = fmt.Sprintf("must be at least spec.resources.%s.%s (%s), which is the lower bound", source, name, &size)
	case most.Cmp(ceiling) > 0:
		message = fmt.Sprintf("must be at most %s; check the unit", &ceiling)
	default:
		return nil
	}
	return field.ErrorList{field.Invalid(path, most.String(), message)}
}
