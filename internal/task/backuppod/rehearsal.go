// SPDX-License-Identifier: Apache-2.0

package backuppod

import (
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// addRehearsalSteps replaces the task's container with one for each step. Those that run the statements of clients get
// only the copy: no store, no credentials and no address of an instance.
func (p Pod) addRehearsalSteps(pod *corev1.PodSpec, full task.Task) error {
	restore := pod.Containers[0]
	baseline := *restore.DeepCopy()
	baseline.Env = baseline.Env[:1]
	baseline.VolumeMounts = slices.DeleteFunc(baseline.VolumeMounts, func(m corev1.VolumeMount) bool {
		return !slices.Contains([]string{volumeWork, naming.VolumeTmp, naming.VolumeBin}, m.Name)
	})
	upgrade := *baseline.DeepCopy()
	upgrade.Image = p.UpgradeImage
	restore.Name, restore.Ports = naming.ContainerRestore, nil
	baseline.Name, baseline.Ports = naming.ContainerBaseline, nil
	// Without this, a wrong image would fail only after the restore.
	pull := p.container(naming.ContainerPull)
	pull.Image, pull.Command = p.UpgradeImage, []string{"mysqld", "--no-defaults", "--version"}
	pod.InitContainers, pod.Containers = append(pod.InitContainers, pull, restore, baseline), []corev1.Container{upgrade}
	for _, secret := range p.Cluster.Spec.ImagePullSecrets { // the new image may come with its own
		if !slices.Contains(pod.ImagePullSecrets, secret) {
			pod.ImagePullSecrets = append(pod.ImagePullSecrets, secret)
		}
	}

	work := *full.Rehearsal
	work.Fixed = full.Cluster.Settings
	restoreErr := setStep(restore, full, work, task.StepRestore)
	work.ReadReplicas = nil
	isolated := task.Task{Kind: full.Kind, WorkDir: full.WorkDir}
	return errors.Join(restoreErr, setStep(baseline, isolated, work, task.StepBaseline), setStep(upgrade, isolated, work, task.StepUpgrade))
}

// setStep replaces the task in the first variable of a container.
func setStep(c corev1.Container, t task.Task, work task.Rehearsal, step task.RehearsalStep) (err error) {
	work.Step, t.Rehearsal = step, &work
	c.Env[0].Value, err = t.Encode()
	return err
}
