// SPDX-License-Identifier: Apache-2.0

package autopilot

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/rules"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/resize"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// recommendations converts the rules' recommendations. One that is stored keeps its evidence, which would otherwise
// cause a write at every look.
func (s *scope) recommendations(list []rules.Recommendation) []mysqlv1.AutopilotRecommendation {
	var out []mysqlv1.AutopilotRecommendation
	stored := s.stored().Recommendations
	for _, r := range list {
		next := mysqlv1.AutopilotRecommendation{
			Job: mysqlv1.AutopilotJob(r.Job), Reason: string(r.Reason), Patch: s.patch(r), Time: metav1.NewTime(s.now),
			Message: kube.Truncate(r.Message, maxText), Evidence: kube.Truncate(r.Evidence, maxText),
		}
		if at := slices.IndexFunc(stored, sameAs(next)); at >= 0 && stored[at].Message == next.Message && stored[at].Patch == next.Patch {
			next = stored[at]
		}
		out = append(out, next)
	}
	return out
}

// sameAs returns a test for recommendations about the same finding.
func sameAs(a mysqlv1.AutopilotRecommendation) func(mysqlv1.AutopilotRecommendation) bool {
	return func(b mysqlv1.AutopilotRecommendation) bool {
		return a.Job == b.Job && a.Reason == b.Reason && a.Subject == b.Subject
	}
}

// patch returns the merge patch that applies a recommendation, or "".
func (s *scope) patch(r rules.Recommendation) string {
	name, resizes := resourceOf()[r.Job]
	switch {
	case r.Target != "":
		id := fmt.Sprintf("recommended-%d", s.cluster.Status.HA.Epoch)
		return nested(s.promoteRequest(id, r.Target), "metadata", "annotations", naming.AnnotationPromote)
	case r.To == 0:
		return ""
	case r.Job == rules.Tuning:
		return nested(mycnf.FormatSize(r.To), "spec", "mysql", "config", keyRedoLog)
	case resizes && r.RaiseBound:
		return nested(r.Job.Format(r.To), "spec", "autopilot", "resources", "max", string(name))
	case resizes:
		return nested(only(resize.Scale(s.goal.Spec.Resources, name, r.To), name), "spec", "resources")
	case r.RaiseBound:
		return nested(r.To, "spec", "autopilot", "reads", "maxReplicas")
	}
	return nested(r.To, "spec", "readReplicas")
}

// nested returns the JSON of an object that has a value at a path.
func nested(value any, path ...string) string {
	for _, name := range slices.Backward(path) {
		value = map[string]any{name: value}
	}
	return encode(value)
}
