// SPDX-License-Identifier: Apache-2.0

package diagnosis

import (
	"fmt"
	"regexp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// evidenceAge is the age at which a log line, an exit or an event no longer explains a failure.
const evidenceAge = 15 * time.Minute

// Cause is the probable cause of a failure.
type Cause struct {
	Reason string `json:"reason"`
	// Evidence is the message that points to the cause.
	Evidence string `json:"evidence,omitempty"`
	Advice   string `json:"advice"`
}

type rule struct{ reason, pattern, advice string }

// rules returns the causes in order of precedence: a full volume or a lack of memory also causes the later symptoms.
// They match text, because mysqld reports most startup failures with the same few error codes.
func rules() []rule {
	return []rule{
		{
			"OutOfMemory", `container ` + naming.ContainerMySQL + ` .*OOMKilled|out of memory|cannot allocate memory`,
			"Raise spec.resources.limits.memory, or reduce innodb_buffer_pool_size or max_connections.",
		},
		{"VolumeFull", `no space left|errno:? 28\b|error number 28\b|(disk|volume) is full|quota exceeded`, "Raise spec.storage.size."},
		{
			"VolumeFailure", `input/output error|read-only file system|permission denied|error number (5|13|30)\b`,
			"Check the volume, its mount options and the ownership of its files.",
		},
		{"NodeLimit", `io_setup\(\) failed|too many open files`, "Raise fs.aio-max-nr or the limit of open files on the node."},
		{"FileLocked", `unable to lock `, "Another mysqld uses the volume. Stop it; the data is not damaged."},
		{
			"InvalidConfiguration", `unknown (variable|option|suffix)|error while setting value`,
			"Correct or remove the setting in spec.mysql.config.",
		},
		{
			"IncompatibleVersion", `cannot (up|down)grade|invalid mysql server (up|down)grade`,
			"Set spec.version or spec.image to the version that last ran on this data.",
		},
		{
			"DataCorruption", `corrupt|checksum mismatch|consists of zero bytes|data dictionary initialization failed|` +
				`failed to initialize dd storage engine|missing redo log`,
			"Read the first error in the log, because other startup failures can look the same. If the data is damaged and another " +
				"instance is healthy, re-clone this one. Otherwise copy the volume before you restore a backup, which may lack recent writes.",
		},
		{
			"ServerCrash", `got signal \d+|assertion failure|failing assertion|signal: (segmentation|abort)`,
			"This is probably a bug in MySQL. Look up the stack trace, and try the latest release of the series.",
		},
		{"ManagerCrash", `^(panic|fatal error): `, "This is a bug in the operator. Please report it with this file."},
		{"ProbeFailure", `(liveness|startup) probe`, "Check whether the node is overloaded or the CPU limit is too low."},
		{
			"ContainerCannotStart", `StartError|ContainerCannotRun|(Run|Create)Container\w*Error|ImagePull|exec format error`,
			"Check the image, and the container's settings in spec.podTemplate.",
		},
		{"Unschedulable", `^FailedScheduling`, "Check the pod's requests and spec.placement against the nodes."},
		{
			"Killed", `signal: killed|container ` + naming.ContainerMySQL + ` exited with code 137`,
			"Check the node for memory pressure, and the log for a hang.",
		},
	}
}

// probableCause returns nil for an instance that shows no sign of a failure.
func probableCause(now time.Time, facts InstanceFacts, why string, log []logLine) *Cause {
	if facts.CrashingSince.IsZero() && facts.Pod != nil && IsReady(facts.Pod) {
		return nil
	}
	evidence := gatherEvidence(now, facts, why, log)
	if cause := addedContainerFailure(facts.Pod); cause != nil {
		return cause
	}
	for _, r := range rules() {
		if at := slices.IndexFunc(evidence, regexp.MustCompile("(?i)"+r.pattern).MatchString); at >= 0 {
			return &Cause{Reason: r.reason, Evidence: evidence[at], Advice: r.advice}
		}
	}
	cause := &Cause{Reason: "Unknown", Advice: "Read the log and the events in this report."}
	if len(evidence) > 0 {
		cause.Evidence = evidence[0]
	}
	return cause
}

// addedContainerFailure blames a container from spec.podTemplate that waits for a restart.
func addedContainerFailure(pod *corev1.Pod) *Cause {
	if pod == nil {
		return nil
	}
	for _, c := range containers(pod) {
		if c.Name != naming.ContainerMySQL && c.Name != naming.ContainerInstall && awaitsRestart(c) {
			return &Cause{
				Reason: "AddedContainerFailure", Evidence: describeFailure(c),
				Advice: fmt.Sprintf("Read `kubectl logs %s -c %s`, and correct the container in spec.podTemplate.", pod.Name, c.Name),
			}
		}
	}
	return nil
}

// gatherEvidence returns the recent, redacted messages about failures. Log lines are ordered newest first.
func gatherEvidence(now time.Time, facts InstanceFacts, why string, log []logLine) []string {
	var out []string
	for _, line := range slices.Backward(log) {
		if line.failure && now.Sub(line.at) < evidenceAge {
			out = append(out, line.text)
		}
	}
	if facts.Pod != nil {
		for _, c := range containers(facts.Pod) {
			if c.State.Running == nil || now.Sub(c.State.Running.StartedAt.Time) < evidenceAge {
				out = append(out, describeFailure(c))
			}
		}
	}
	out = append(out, why)
	return slices.DeleteFunc(append(out, recentWarnings(now, facts)...), func(text string) bool { return text == "" })
}

// recentWarnings omits failed probes until they have restarted a container. Every new pod fails a few while it starts.
func recentWarnings(now time.Time, facts InstanceFacts) (out []string) {
	restarted := facts.Pod != nil && slices.ContainsFunc(containers(facts.Pod), func(c corev1.ContainerStatus) bool { return c.RestartCount > 0 })
	for _, e := range summarizeEvents(facts.Events) {
		if e.Type == corev1.EventTypeWarning && now.Sub(e.Last) < evidenceAge && (restarted || e.Reason != "Unhealthy") {
			out = append(out, e.Reason+": "+e.Message)
		}
	}
	return out
}

// describeFailure returns how a container last failed, or "".
func describeFailure(c corev1.ContainerStatus) string {
	for _, exit := range []*corev1.ContainerStateTerminated{c.State.Terminated, c.LastTerminationState.Terminated} {
		if exit != nil && exit.ExitCode != 0 {
			return fmt.Sprintf("container %s exited with code %d (%s)", c.Name, exit.ExitCode, exit.Reason)
		}
	}
	if waiting := c.State.Waiting; waiting != nil && waiting.Message != "" {
		return fmt.Sprintf("container %s is waiting (%s)", c.Name, waiting.Reason)
	}
	return ""
}
