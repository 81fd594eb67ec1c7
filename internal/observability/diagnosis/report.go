// SPDX-License-Identifier: Apache-2.0

package diagnosis

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/support/redact"
)

// FilePrefix begins the file name of every report. The names sort by time.
const FilePrefix = "diagnosis-report-"

// FileName returns the name of a report that is written now.
func FileName(now time.Time) string { return FilePrefix + now.UTC().Format("20060102-1504") + ".yaml" }

// Report is the content of a report file.
type Report struct {
	Cluster    string             `json:"cluster"`
	Time       time.Time          `json:"collected"`
	Version    string             `json:"version,omitempty"`
	Phase      string             `json:"phase,omitempty"`
	Primary    string             `json:"primary,omitempty"`
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	Decisions  []Decision         `json:"recentDecisions,omitempty"`
	Instances  []Instance         `json:"instances"`
	// Truncated is true if details were removed to limit the size.
	Truncated bool `json:"truncated,omitempty"`
}

// Decision is a high-availability decision of the operator.
type Decision struct {
	Time    time.Time `json:"time"`
	Reason  string    `json:"reason"`
	Primary string    `json:"primary,omitempty"`
	Because []string  `json:"because,omitempty"`
}

// Instance is the part of a report about one instance.
type Instance struct {
	Name          string      `json:"name"`
	Cause         *Cause      `json:"cause,omitempty"`
	CrashingSince time.Time   `json:"crashingSince,omitzero"`
	Role          string      `json:"role,omitempty"`
	State         string      `json:"state,omitempty"`
	Why           string      `json:"why,omitempty"`
	Containers    []Container `json:"containers,omitempty"`
	Events        []Event     `json:"events,omitempty"`
	Log           []string    `json:"log,omitempty"`
	PVC           *PVC        `json:"pvc,omitempty"`
	Node          *Node       `json:"node,omitempty"`
	// Unavailable lists what could not be read.
	Unavailable []string `json:"unavailable,omitempty"`
}

// Container is the state of a container. Its command and environment are omitted, because they may hold secrets.
type Container struct {
	Name     string              `json:"name"`
	Image    string              `json:"image"`
	Restarts int32               `json:"restarts"`
	State    string              `json:"state"`
	Previous string              `json:"previousState,omitempty"`
	Requests corev1.ResourceList `json:"requests,omitempty"`
	Limits   corev1.ResourceList `json:"limits,omitempty"`
}

// Event is an event of a pod.
type Event struct {
	Last    time.Time `json:"last"`
	Count   int32     `json:"count,omitempty"`
	Type    string    `json:"type"`
	Reason  string    `json:"reason"`
	Message string    `json:"message"`
}

// PVC is the state of an instance's PVC.
type PVC struct {
	Name         string   `json:"name"`
	Phase        string   `json:"phase"`
	StorageClass string   `json:"storageClass,omitempty"`
	Requested    string   `json:"requested"`
	Capacity     string   `json:"capacity"`
	Deleting     bool     `json:"deleting,omitempty"`
	Conditions   []string `json:"conditions,omitempty"`
}

// Node is the state of an instance's node.
type Node struct {
	Name          string              `json:"name"`
	Unschedulable bool                `json:"unschedulable,omitempty"`
	Conditions    []string            `json:"conditions,omitempty"`
	Allocatable   corev1.ResourceList `json:"allocatable,omitempty"`
}

// InstanceFacts is what was read about one instance. Anything may be missing.
type InstanceFacts struct {
	Name string
	// CrashingSince is zero unless the instance is known to be crash-looping.
	CrashingSince time.Time
	Pod           *corev1.Pod
	Events        []corev1.Event
	// Log is the log of the operator's containers, oldest line first, with the kubelet's timestamps.
	Log         string
	PVC         *corev1.PersistentVolumeClaim
	Node        *corev1.Node
	Unavailable []string
}

// Build returns the report about some instances of a cluster.
func Build(now time.Time, cluster *mysqlv1.MySQLCluster, instances []InstanceFacts) Report {
	status := cluster.Status
	r := Report{
		Cluster: cluster.Namespace + "/" + cluster.Name, Time: now.UTC().Truncate(time.Second),
		Version: cluster.Spec.Version, Phase: status.Phase, Primary: status.Primary,
	}
	for _, c := range status.Conditions {
		c.Message = redact.Text(c.Message)
		r.Conditions = append(r.Conditions, c)
	}
	for _, d := range status.Decisions {
		decision := Decision{Time: d.Time.UTC(), Reason: d.Reason, Primary: d.Primary}
		for _, fact := range d.Because {
			decision.Because = append(decision.Because, redact.Text(fact))
		}
		r.Decisions = append(r.Decisions, decision)
	}
	for _, facts := range instances {
		r.Instances = append(r.Instances, buildInstance(now, status.Instances, facts))
	}
	return r
}

func buildInstance(now time.Time, statuses []mysqlv1.InstanceStatus, facts InstanceFacts) Instance {
	log := parseLog(facts.Log)
	i := Instance{
		Name: facts.Name, CrashingSince: facts.CrashingSince.UTC().Truncate(time.Second), Unavailable: facts.Unavailable,
		Containers: summarizeContainers(facts.Pod), Events: summarizeEvents(facts.Events), Log: formatLog(log),
		PVC: summarizePVC(facts.PVC), Node: summarizeNode(facts.Node),
	}
	if at := slices.IndexFunc(statuses, func(s mysqlv1.InstanceStatus) bool { return s.Name == facts.Name }); at >= 0 {
		i.Role, i.State, i.Why = statuses[at].Role, statuses[at].State, redact.Text(statuses[at].Why)
	}
	i.Cause = probableCause(now, facts, i.Why, log)
	return i
}

// Summary names each failing instance and its probable cause.
func (r Report) Summary() string {
	var parts []string
	for _, i := range r.Instances {
		if i.Cause != nil {
			parts = append(parts, fmt.Sprintf("%s (%s)", i.Name, i.Cause.Reason))
		}
	}
	return strings.Join(parts, ", ")
}

// Encode returns the report as YAML of at most limit bytes. It drops the oldest details first, and keeps the causes.
func (r Report) Encode(limit int) ([]byte, error) {
	const halvings = 8 // enough to empty every list
	r.Instances = slices.Clone(r.Instances)
	for round := 0; ; round++ {
		text, err := yaml.Marshal(r)
		switch {
		case err != nil:
			return nil, fmt.Errorf("encode the report: %w", err)
		case len(text) <= limit:
			return text, nil
		case round > halvings:
			return nil, fmt.Errorf("the report has %d bytes without its details; the limit is %d", len(text), limit)
		}
		r.Truncated, r.Decisions = true, newerHalf(r.Decisions)
		for n := range r.Instances {
			i := &r.Instances[n]
			i.Log, i.Events = newerHalf(i.Log), newerHalf(i.Events)
			if round == halvings {
				*i, r.Conditions = Instance{Name: i.Name, Cause: i.Cause}, nil
			}
		}
	}
}

func newerHalf[T any](list []T) []T { return list[(len(list)+1)/2:] }
