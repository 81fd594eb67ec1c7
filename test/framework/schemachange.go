// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// SchemaChange is one run of the Job in examples/schema-change.yaml.
type SchemaChange struct {
	k   *Kubernetes
	job *batchv1.Job
}

// StartSchemaChange applies the example to a table of the database app, and returns without waiting for the pod. It
// replaces only what a user would: the image, the cluster and its instances, the table and the change. The image is
// that in E2E_TOOLKIT_IMAGE, which a make target gets with LOAD_TOOLKIT=1. Delete a run before starting the next.
func (k *Kubernetes) StartSchemaChange(ctx context.Context, c *mysqlv1.MySQLCluster, table, alter string) (*SchemaChange, error) {
	image := os.Getenv("E2E_TOOLKIT_IMAGE")
	if image == "" {
		return nil, errors.New("set E2E_TOOLKIT_IMAGE to the image that docs/schema-changes.md describes, or run make e2e-access, which sets it")
	}
	now, err := k.Read(ctx, c)
	if err != nil {
		return nil, err
	}
	user, job, config := &mysqlv1.MySQLUser{}, &batchv1.Job{}, &corev1.ConfigMap{}
	if err := readExample(ctx, "schema-change.yaml", c.Namespace, user, job, config); err != nil {
		return nil, err
	}
	user.Spec.MySQLClusterRef.Name = c.Name
	container := &job.Spec.Template.Spec.Containers[0]
	container.Image = image
	values := map[string]string{"TABLE": table, "ALTER": alter, "INSTANCES": instanceNames(now)}
	for i, variable := range container.Env {
		if value, ok := values[variable.Name]; ok {
			container.Env[i].Value = value
		}
	}
	err = errors.Join(client.IgnoreAlreadyExists(k.Create(ctx, user)), client.IgnoreAlreadyExists(k.Create(ctx, config)), k.Create(ctx, job))
	if err != nil {
		return nil, fmt.Errorf("apply example: %w", err)
	}
	return &SchemaChange{k: k, job: job}, nil
}

func instanceNames(c *mysqlv1.MySQLCluster) string {
	var names []string
	for i := range int(*c.Spec.Replicas) {
		names = append(names, naming.Instance(c.Name, i))
	}
	return strings.Join(names, " ")
}

// readExample parses the documents of a file in examples into objects, in order.
func readExample(ctx context.Context, name, namespace string, objects ...client.Object) error {
	module, err := here(ctx, nil, "go", "env", "GOMOD")
	if err != nil {
		return err
	}
	text, err := os.ReadFile(filepath.Join(filepath.Dir(module), "examples", name))
	if err != nil {
		return fmt.Errorf("read example: %w", err)
	}
	documents := bytes.Split(text, []byte("\n---\n"))
	if len(documents) != len(objects) {
		return fmt.Errorf("%s has %d documents, want %d", name, len(documents), len(objects))
	}
	for i, object := range objects {
		if err := yaml.UnmarshalStrict(documents[i], object); err != nil {
			return fmt.Errorf("parse %s: %w", name, err)
		}
		object.SetNamespace(namespace)
	}
	return nil
}

// Log returns what the tool has printed so far.
func (s *SchemaChange) Log(ctx context.Context) (string, error) {
	pods := &corev1.PodList{}
	err := s.k.List(ctx, pods, client.InNamespace(s.job.Namespace), client.MatchingLabels{batchv1.ControllerUidLabel: string(s.job.UID)})
	if err != nil {
		return "", fmt.Errorf("list pods: %w", err)
	}
	if len(pods.Items) != 1 {
		return "", fmt.Errorf("the Job %s has %d pods, want 1", s.job.Name, len(pods.Items))
	}
	options := &corev1.PodLogOptions{Container: s.job.Spec.Template.Spec.Containers[0].Name}
	log, err := s.k.Core.CoreV1().Pods(s.job.Namespace).GetLogs(pods.Items[0].Name, options).DoRaw(ctx)
	if err != nil {
		return "", fmt.Errorf("read log of %s: %w", pods.Items[0].Name, err)
	}
	return string(log), nil
}

// Prints waits until the log contains a text. The copy begins with "Copying approximately".
func (s *SchemaChange) Prints(ctx context.Context, atMost time.Duration, text string) error {
	return Poll(ctx, atMost, func() error {
		log, err := s.Log(ctx)
		if err == nil && !strings.Contains(log, text) {
			return fmt.Errorf("the log lacks %q:\n%s", text, log)
		}
		return err
	})
}

// Wait waits until the Job has finished, and reports whether it succeeded.
func (s *SchemaChange) Wait(ctx context.Context, atMost time.Duration) (succeeded bool, err error) {
	now := &batchv1.Job{}
	err = Poll(ctx, atMost, func() error {
		if err := s.k.Get(ctx, client.ObjectKeyFromObject(s.job), now); err != nil {
			return err
		}
		if now.Status.Succeeded+now.Status.Failed == 0 {
			return fmt.Errorf("the Job %s has not finished", now.Name)
		}
		return nil
	})
	return now.Status.Succeeded > 0, err
}

// Delete deletes the Job, and waits until it and its pod are gone. The MySQLUser and the ConfigMap stay.
func (s *SchemaChange) Delete(ctx context.Context) error {
	if err := s.k.Delete(ctx, s.job, client.PropagationPolicy(metav1.DeletePropagationForeground)); err != nil {
		return fmt.Errorf("delete Job: %w", err)
	}
	return Poll(ctx, 2*time.Minute, func() error {
		if err := s.k.Get(ctx, client.ObjectKeyFromObject(s.job), &batchv1.Job{}); err != nil {
			return client.IgnoreNotFound(err)
		}
		return fmt.Errorf("the Job %s still exists", s.job.Name)
	})
}
