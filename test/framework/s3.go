// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"path"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// S3Secret is the name of the Secret that S3.WriteSecret creates.
	S3Secret = "s3-credentials"
	// S3Region is the region of the S3 server.
	S3Region = "us-east-1"

	s3Name = "s3"
	s3Port = 7070
	s3Root = "/data"
	s3User = 65532
)

// S3 is an S3 server (versitygw with the posix backend) in a pod. Its objects last as long as the pod.
type S3 struct {
	// Endpoint is the server's URL inside the Kubernetes cluster. Clients must use path-style addressing.
	Endpoint  string
	AccessKey string
	SecretKey string
	// Shell is a container that mounts the server's files, for tests that inspect or corrupt objects (see Path).
	Shell Container

	k *Kubernetes
}

// StartS3 starts the image named by E2E_S3_IMAGE as the pod and Service "s3" in an existing namespace, creates the
// buckets and waits until the Service has a ready endpoint. Deleting the namespace removes the server.
func (k *Kubernetes) StartS3(ctx context.Context, namespace string, buckets ...string) (*S3, error) {
	image := os.Getenv("E2E_S3_IMAGE")
	if image == "" {
		return nil, errors.New("E2E_S3_IMAGE is not set: name a versitygw image, or run the test through hack/on-cluster")
	}
	s := &S3{
		Endpoint:  "http://" + net.JoinHostPort(s3Name+"."+namespace+".svc", strconv.Itoa(s3Port)),
		AccessKey: rand.Text(),
		SecretKey: rand.Text(),
		Shell:     Container{Namespace: namespace, Pod: s3Name, Name: "shell"},
		k:         k,
	}
	pod := s.pod(image)
	service := &corev1.Service{
		Namespace: namespace, Name: s3Name,
		Spec: corev1.ServiceSpec{Selector: pod.Labels, Ports: []corev1.ServicePort{{Name: "s3", Port: s3Port}}},
	}
	if err := k.Create(ctx, service); err != nil {
		return nil, fmt.Errorf("create Service of the S3 server: %w", err)
	}
	if _, err := k.Run(ctx, pod); err != nil {
		return nil, fmt.Errorf("start S3 server: %w", err)
	}
	if err := Poll(ctx, time.Minute, func() error { return s.checkReady(ctx) }); err != nil {
		return nil, fmt.Errorf("wait for S3 server: %w", err)
	}
	for _, bucket := range buckets {
		if err := s.CreateBucket(ctx, bucket); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// CreateBucket creates a bucket unless it exists. With the posix backend a bucket is a directory.
func (s *S3) CreateBucket(ctx context.Context, bucket string) error {
	if _, err := s.k.Execute(ctx, s.Shell, nil, "mkdir", "-p", s.Path(bucket, "")); err != nil {
		return fmt.Errorf("create bucket %s: %w", bucket, err)
	}
	return nil
}

// Path returns the file of an object, or the directory of a key prefix, in the Shell container.
func (*S3) Path(bucket, key string) string { return path.Join(s3Root, bucket, key) }

// WriteSecret creates the Secret S3Secret, with the server's credentials, endpoint and region, in a namespace.
func (s *S3) WriteSecret(ctx context.Context, namespace string) error {
	secret := &corev1.Secret{
		Namespace: namespace, Name: S3Secret,
		StringData: map[string]string{
			"AWS_ACCESS_KEY_ID":     s.AccessKey,
			"AWS_SECRET_ACCESS_KEY": s.SecretKey,
			"AWS_ENDPOINT_URL":      s.Endpoint,
			"AWS_REGION":            S3Region,
		},
	}
	if err := s.k.Create(ctx, secret); err != nil {
		return fmt.Errorf("create Secret %s/%s: %w", namespace, S3Secret, err)
	}
	return nil
}

func (s *S3) checkReady(ctx context.Context) error {
	list := &discoveryv1.EndpointSliceList{}
	err := s.k.List(ctx, list, client.InNamespace(s.Shell.Namespace), client.MatchingLabels{discoveryv1.LabelServiceName: s3Name})
	if err != nil {
		return err
	}
	for _, slice := range list.Items {
		for _, endpoint := range slice.Endpoints {
			if ready := endpoint.Conditions.Ready; ready != nil && *ready {
				return nil
			}
		}
	}
	return errors.New("the Service has no ready endpoint")
}

// pod returns the server's pod, which meets the restricted Pod Security Standard.
func (s *S3) pod(image string) *corev1.Pod {
	restricted := &corev1.SecurityContext{
		AllowPrivilegeEscalation: new(false),
		Capabilities:             &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
	}
	mounts := []corev1.VolumeMount{{Name: "data", MountPath: s3Root}}
	server := corev1.Container{
		Name: s3Name, Image: image, ImagePullPolicy: corev1.PullAlways,
		Args: []string{"--port", ":" + strconv.Itoa(s3Port), "--region", S3Region, "--keep-alive", "posix", s3Root},
		Env: []corev1.EnvVar{
			{Name: "ROOT_ACCESS_KEY_ID", Value: s.AccessKey},
			{Name: "ROOT_SECRET_ACCESS_KEY", Value: s.SecretKey},
		},
		ReadinessProbe: &corev1.Probe{
			TCPSocket:     &corev1.TCPSocketAction{Port: intstr.FromInt32(s3Port)},
			PeriodSeconds: 1, FailureThreshold: 30,
		},
		SecurityContext: restricted, VolumeMounts: mounts,
	}
	shell := corev1.Container{
		Name: s.Shell.Name, Image: s.k.Image(), Command: []string{"sleep", "infinity"},
		SecurityContext: restricted, VolumeMounts: mounts,
	}
	return &corev1.Pod{
		Namespace: s.Shell.Namespace, Name: s3Name, Labels: map[string]string{"app.kubernetes.io/name": "s3-test-server"},
		Spec: corev1.PodSpec{
			AutomountServiceAccountToken:  new(false),
			EnableServiceLinks:            new(false),
			TerminationGracePeriodSeconds: new(int64(0)),
			SecurityContext: &corev1.PodSecurityContext{
				RunAsNonRoot: new(true), RunAsUser: new(int64(s3User)), RunAsGroup: new(int64(s3User)),
				SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
			Containers: []corev1.Container{server, shell},
			Volumes: []corev1.Volume{
				{Name: "data", EmptyDir: &corev1.EmptyDirVolumeSource{}},
			},
		},
	}
}
