// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// haStatus returns status.ha, or the zero value for a new cluster.
func haStatus(c *mysqlv1.MySQLCluster) mysqlv1.HAStatus {
	if c.Status.HA == nil {
		return mysqlv1.HAStatus{}
	}
	return *c.Status.HA
}

// instanceNames returns the desired instances and any others in the status, by ordinal.
func instanceNames(c *mysqlv1.MySQLCluster) []string {
	replicas := mysqlv1.DefaultReplicas
	if c.Spec.Replicas != nil {
		replicas = *c.Spec.Replicas
	}
	var names []string
	for i := range int(replicas) {
		names = append(names, naming.Instance(c.Name, i))
	}
	for _, i := range c.Status.Instances {
		if !slices.Contains(names, i.Name) {
			names = append(names, i.Name)
		}
	}
	return names
}

// checkInstance returns an error if the cluster has no such instance.
func checkInstance(c *mysqlv1.MySQLCluster, instance string) error {
	if naming.IsReadReplica(c.Name, instance) {
		return fmt.Errorf("%s is a read replica, and this command applies only to members", instance)
	}
	return checkOneOf(c, instanceNames(c), instance)
}

// podNames returns the members and the read replicas.
func podNames(c *mysqlv1.MySQLCluster) []string {
	names := instanceNames(c)
	for _, r := range c.Status.ReadReplicas {
		names = append(names, r.Name)
	}
	return names
}

func checkOneOf(c *mysqlv1.MySQLCluster, names []string, instance string) error {
	if !slices.Contains(names, instance) {
		return fmt.Errorf("%s has no instance %s; it has %s", c.Name, instance, strings.Join(names, ", "))
	}
	return nil
}

func members(list []mysqlv1.MemberStatus) []string {
	names := make([]string, 0, len(list))
	for _, m := range list {
		names = append(names, m.Name)
	}
	return slices.Sorted(slices.Values(names))
}

// inSyncWithout returns the other members of the in-sync set.
func inSyncWithout(c *mysqlv1.MySQLCluster, instance string) []string {
	return slices.DeleteFunc(members(haStatus(c).InSync), func(name string) bool { return name == instance })
}

// requiredCopies returns how many instances must hold a write before it is acknowledged.
func requiredCopies(c *mysqlv1.MySQLCluster) int {
	if c.Spec.Replication.DataDurability == mysqlv1.DurabilityPreferred {
		return 1
	}
	return max(1, int(haStatus(c).MinInSync))
}

// requestOf returns the promote request in the annotation. A request copied from another object is ignored.
func requestOf(c *mysqlv1.MySQLCluster) mysqlv1.PromoteRequest {
	var r mysqlv1.PromoteRequest
	if err := json.Unmarshal([]byte(c.Annotations[naming.AnnotationPromote]), &r); err != nil || r.Object != string(c.UID) {
		return mysqlv1.PromoteRequest{}
	}
	return r
}

// abnormalConditions returns the conditions that indicate a problem or a change, without those that repeat another.
func abnormalConditions(c *mysqlv1.MySQLCluster) []metav1.Condition {
	var out []metav1.Condition
	for _, condition := range c.Status.Conditions {
		t := mysqlv1.ConditionType(condition.Type)
		shown := slices.ContainsFunc(out, func(o metav1.Condition) bool {
			return o.Reason == condition.Reason && o.Message == condition.Message
		})
		expected := slices.Contains([]mysqlv1.Reason{mysqlv1.ReasonSingleInstance, mysqlv1.ReasonNoDrillYet}, mysqlv1.Reason(condition.Reason))
		// The operator is making no progress although the cluster is not steady.
		stuck := t == mysqlv1.ConditionProgressing && condition.Status == metav1.ConditionFalse && condition.Reason != string(mysqlv1.ReasonSteady)
		if !isSummary(condition) && (isAbnormal(condition) || stuck) && !shown && !expected {
			out = append(out, condition)
		}
	}
	return out
}

func isAbnormal(c metav1.Condition) bool {
	badWhenTrue := []mysqlv1.ConditionType{mysqlv1.ConditionProgressing, mysqlv1.ConditionPaused, mysqlv1.ConditionDegraded}
	if slices.Contains(badWhenTrue, mysqlv1.ConditionType(c.Type)) {
		return c.Status != metav1.ConditionFalse
	}
	return c.Status != metav1.ConditionTrue || c.Reason == string(mysqlv1.ReasonSourceWritten)
}

// isSummary reports whether a condition only summarizes others.
func isSummary(c metav1.Condition) bool {
	alone := []mysqlv1.Reason{
		mysqlv1.ReasonVolumeClaimDeleted, mysqlv1.ReasonInstanceHangs, mysqlv1.ReasonReplicationBroken,
		mysqlv1.ReasonVolumeAlmostFull, mysqlv1.ReasonDiskSlow, mysqlv1.ReasonOutOfMemory,
	}
	return c.Type == string(mysqlv1.ConditionDegraded) && !slices.Contains(alone, mysqlv1.Reason(c.Reason))
}

func condition(c *mysqlv1.MySQLCluster, t mysqlv1.ConditionType) metav1.Condition {
	if found := meta.FindStatusCondition(c.Status.Conditions, string(t)); found != nil {
		return *found
	}
	return metav1.Condition{Status: metav1.ConditionUnknown}
}

// unobservedNotice warns that the operator has not observed the latest spec, or returns "".
func unobservedNotice(c *mysqlv1.MySQLCluster) string {
	switch {
	case len(c.Status.Conditions) == 0:
		return "The operator has not reported on this cluster yet. Check that it is running: kubectl -n " + naming.OperatorNamespace + " get pods"
	case c.Status.ObservedGeneration < c.Generation:
		return "The operator has not observed the latest spec yet."
	case c.Status.Primary != "" && haStatus(c).Primary != "" && c.Status.Primary != haStatus(c).Primary:
		return "The primary has just changed to " + haStatus(c).Primary + ". The instances and conditions are from before the change."
	}
	return ""
}

// staleNotice warns if the status shows an instance as Ready whose pod is not, which happens when the operator is down
// or has not noticed yet. It returns "" if the user may not list pods.
func (s session) staleNotice(ctx context.Context, c *mysqlv1.MySQLCluster) string {
	pods, err := s.pods(ctx, c)
	if err != nil {
		return ""
	}
	for _, i := range c.Status.Instances {
		if i.Ready && !isReady(pods[i.Name]) {
			return "The status below is out of date: " + i.Name + " is no longer Ready. If this persists, check that the operator is running: kubectl -n " +
				naming.OperatorNamespace + " get pods"
		}
	}
	return ""
}

// pods returns the pods of a cluster by name.
func (s session) pods(ctx context.Context, c *mysqlv1.MySQLCluster) (map[string]corev1.Pod, error) {
	list := &corev1.PodList{}
	if err := s.api.List(ctx, list, client.InNamespace(c.Namespace), client.MatchingLabels{naming.LabelCluster: c.Name}); err != nil {
		return nil, fmt.Errorf("list pods of %s: %w", c.Name, err)
	}
	byName := map[string]corev1.Pod{}
	for _, p := range list.Items {
		byName[p.Name] = p
	}
	return byName, nil
}

// columns aligns rows. Empty cells, except the last in a row, show a dash.
func columns(rows [][]string) string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 8, 3, ' ', 0)
	for _, row := range rows {
		for i, cell := range row {
			if cell == "" && i < len(row)-1 {
				row[i] = "-"
			}
		}
		_, _ = fmt.Fprintln(w, strings.Join(row, "\t"))
	}
	_ = w.Flush()
	lines := strings.Split(text.String(), "\n")
	for i := range lines {
		lines[i] = strings.TrimRight(lines[i], " ")
	}
	return strings.Join(lines, "\n")
}

// paragraphs joins the non-empty texts with blank lines.
func paragraphs(list ...string) string {
	list = slices.DeleteFunc(list, func(s string) bool { return strings.TrimSpace(s) == "" })
	for i := range list {
		list[i] = strings.TrimRight(list[i], "\n")
	}
	return strings.Join(list, "\n\n")
}

// isReady reports whether a pod is Ready and not terminating.
func isReady(pod corev1.Pod) bool {
	return pod.DeletionTimestamp == nil && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// instancesWith returns the instances whose status has the given reason.
func instancesWith(c *mysqlv1.MySQLCluster, reason mysqlv1.Reason) []string {
	var names []string
	for _, i := range c.Status.Instances {
		if slices.Contains(i.Reasons, string(reason)) {
			names = append(names, i.Name)
		}
	}
	return names
}
