// SPDX-License-Identifier: Apache-2.0

package backuppod

import (
	"encoding/json"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// KeptTTL is for how many seconds a finished Job is kept unless the operator releases it. It lets the result outlast an
// outage of the operator, and still frees the work volume of a Job that nothing refers to.
const KeptTTL int32 = 24 * 3600

// ReleasedTTL returns for how many seconds a finished Job, and with it the pod's log, is kept once its result is
// stored. A work volume exists for as long as its pod does.
func ReleasedTTL(job *batchv1.Job) int32 {
	const withVolume, withoutVolume = 600, 3600
	if slices.ContainsFunc(job.Spec.Template.Spec.Volumes, func(v corev1.Volume) bool { return v.Ephemeral != nil }) {
		return withVolume
	}
	return withoutVolume
}

// Job returns a Job that runs the task once. Unless the pod has a Deadline, the Job has no time limit: the task ends
// itself when it makes no progress.
func Job(p Pod) (*batchv1.Job, error) {
	// A Job that a restore of the namespace brought back would run again, with no owner to stop it.
	p.Labels = labels.Merge(p.Labels, labels.Set{labelNoVeleroBackup: "true"})
	template, err := p.template()
	if err != nil {
		return nil, err
	}
	template.Spec.RestartPolicy = corev1.RestartPolicyNever
	ttl := new(KeptTTL)
	if task.Kinds[p.Task.Kind].Retained {
		ttl = nil
	}
	var deadline *int64
	if p.Deadline > 0 {
		deadline = new(int64(p.Deadline.Seconds()))
	}
	return &batchv1.Job{
		ObjectMeta: p.objectMeta(),
		Spec: batchv1.JobSpec{
			BackoffLimit:            new(int32(0)),
			ActiveDeadlineSeconds:   deadline,
			TTLSecondsAfterFinished: ttl,
			Template:                template,
		},
	}, nil
}

// Timeline returns the current timeline of a cluster. Its ID is empty until the cluster has a cluster UID.
func Timeline(c *mysqlv1.MySQLCluster) (plan.Timeline, error) {
	timeline := plan.Timeline{Format: plan.FormatVersion, Created: c.CreationTimestamp.UTC()}
	if c.Status.HA != nil {
		timeline.ID = c.Status.HA.ClusterUID
	}
	origin := c.Status.Origin
	if origin == nil {
		return timeline, nil
	}
	fork, err := gtid.Parse(origin.GTIDSet)
	if err != nil {
		return plan.Timeline{}, fmt.Errorf("read status.origin.gtidSet of MySQLCluster %s: %w", c.Name, err)
	}
	timeline.Parent, timeline.Fork, timeline.Replaces = origin.Timeline, fork, origin.ReplacedClusterUID
	if !origin.Time.IsZero() {
		timeline.Created = origin.Time.UTC()
	}
	return timeline, nil
}

// Writer identifies the object on whose behalf a pod writes to a timeline.
func Writer(owner metav1.Object) plan.Writer {
	return plan.Writer{ID: string(owner.GetUID()), Created: owner.GetCreationTimestamp().UTC()}
}

// ForCluster describes a pod that belongs to a cluster and works on its storage path and its current timeline.
func ForCluster(in resources.Input, name string, kind task.Kind) (Pod, error) {
	settings, _ := spec.ForCluster(in.Cluster)
	timeline, err := Timeline(in.Cluster)
	t := task.Task{Kind: kind, Timeline: timeline, Writer: Writer(in.Cluster)}
	if slices.Contains([]task.Kind{task.KindBackup, task.KindDrill, task.KindTables}, kind) { // a change would restart an agent
		t.Suspect = spec.SuspectIDs(in.Cluster)
	}
	return Pod{
		Name:      name,
		Owner:     OwnedBy(in.Cluster, "MySQLCluster"),
		Namespace: in.Cluster.Namespace,
		Cluster:   in.Cluster,
		Platform:  in.Platform,
		Paths:     []mysqlv1.StoragePath{settings.StoragePath},
		Access:    settings.StorageAccess,
		Task:      t,
	}, err
}

// UsesPath reports whether the task of a pod works on a storage path.
func UsesPath(pod *corev1.Pod, path mysqlv1.StoragePath) bool {
	for _, container := range pod.Spec.Containers {
		for _, variable := range container.Env {
			if variable.Name == task.Env {
				t, err := task.Decode(variable.Value)
				return err == nil && len(t.Stores) > 0 && spec.SamePath(mysqlv1.StoragePath(t.Stores[0].Path), path)
			}
		}
	}
	return false
}

// AgentSelector returns the labels that select the pod of a cluster's Deployment for a kind of task.
func AgentSelector(cluster string, kind task.Kind) map[string]string {
	return map[string]string{naming.LabelBackupOf: cluster, naming.LabelTask: string(kind)}
}

// ArchiverSelector returns the labels that select the archiver pod of a cluster.
func ArchiverSelector(cluster string) map[string]string {
	return AgentSelector(cluster, task.KindArchive)
}

// ForArchiver describes the binlog archiver of a cluster.
func ForArchiver(in resources.Input) (Pod, error) {
	p, err := ForCluster(in, naming.Archiver(in.Cluster.Name), task.KindArchive)
	if settings, _ := spec.ForCluster(in.Cluster); settings.ArchiveInterval != nil {
		p.Task.ArchiveInterval = settings.ArchiveInterval.Duration
	}
	return p, err
}

// Deployment returns the Deployment of the archiver, the feed or a site's agent. The archiver's timeline is part of the
// pod template, so a new timeline replaces the pod. The strategy Recreate keeps two pods from running during a rollout.
func Deployment(p Pod) (*appsv1ac.DeploymentApplyConfiguration, error) {
	typed, err := p.template()
	if err != nil {
		return nil, err
	}
	template := corev1ac.PodTemplateSpec()
	text, err := json.Marshal(typed)
	if err == nil {
		err = json.Unmarshal(text, template)
	}
	if err != nil {
		return nil, fmt.Errorf("convert the pod template of %s: %w", p.Name, err)
	}
	// The operator's cache selects the Deployment by naming.LabelCluster. Its pods do not inherit that label.
	return resources.Inherit(p.Cluster, appsv1ac.Deployment(p.Name, p.Namespace)).
		WithLabels(resources.Selector(p.Cluster)).
		WithLabels(p.labels()).
		WithOwnerReferences(resources.Owner(p.Cluster)).
		WithSpec(appsv1ac.DeploymentSpec().
			WithReplicas(1).
			WithRevisionHistoryLimit(1).
			WithStrategy(appsv1ac.DeploymentStrategy().WithType(appsv1.RecreateDeploymentStrategyType)).
			WithSelector(matching(AgentSelector(p.Cluster.Name, p.Task.Kind))).
			WithTemplate(template)), nil
}
