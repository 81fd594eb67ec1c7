// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Application returns a client pod that has only a Secret such as <cluster>-app, mounted at /app.
func (k *Kubernetes) Application(namespace, name, secret string) *corev1.Pod {
	no, yes, uid := false, true, int64(1234)
	return &corev1.Pod{
		Namespace: namespace, Name: name,
		Spec: corev1.PodSpec{
			AutomountServiceAccountToken:  &no,
			TerminationGracePeriodSeconds: new(int64),
			SecurityContext: &corev1.PodSecurityContext{
				RunAsNonRoot: &yes, RunAsUser: &uid, RunAsGroup: &uid, SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
			Containers: []corev1.Container{{
				Name: "client", Image: k.Image(), Command: []string{"sleep", "infinity"},
				SecurityContext: &corev1.SecurityContext{
					AllowPrivilegeEscalation: &no, Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
				},
				VolumeMounts: []corev1.VolumeMount{{Name: "app", MountPath: "/app"}},
			}},
			Volumes: []corev1.Volume{{
				Name:   "app",
				Secret: &corev1.SecretVolumeSource{SecretName: secret},
			}},
		},
	}
}

// Run creates a pod and waits until it runs. It returns its first container.
func (k *Kubernetes) Run(ctx context.Context, pod *corev1.Pod) (Container, error) {
	c := Container{pod.Namespace, pod.Name, pod.Spec.Containers[0].Name}
	if err := k.Create(ctx, pod); err != nil {
		return c, fmt.Errorf("create pod: %w", err)
	}
	return c, Poll(ctx, 2*time.Minute, func() error {
		now := &corev1.Pod{}
		if err := k.Get(ctx, client.ObjectKeyFromObject(pod), now); err != nil {
			return err
		}
		if now.Status.Phase != corev1.PodRunning {
			return fmt.Errorf("pod %s is %s", pod.Name, now.Status.Phase)
		}
		return nil
	})
}
