// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// StartPlainSchemaChange is like StartSchemaChange for three servers that run without an operator. Their StatefulSet,
// their headless Service and the Secret of their application must have the same name. Certificates are not verified.
func (k *Kubernetes) StartPlainSchemaChange(ctx context.Context, primary Container, table, alter string) (*SchemaChange, error) {
	ns, name := primary.Namespace, primary.Pod[:strings.LastIndex(primary.Pod, "-")]
	job, config, app := &batchv1.Job{}, &corev1.ConfigMap{}, &corev1.Secret{}
	err := errors.Join(readExample(ctx, "schema-change.yaml", ns, &mysqlv1.MySQLUser{}, job, config), k.Get(ctx, client.ObjectKey{Namespace: ns, Name: name}, app))
	if err != nil {
		return nil, err
	}
	service := &corev1.Service{Namespace: ns, Name: primary.Pod + "-rw", Spec: corev1.ServiceSpec{
		Selector: map[string]string{appsv1.StatefulSetPodNameLabel: primary.Pod}, Ports: []corev1.ServicePort{{Port: naming.PortMySQL}},
	}}
	secret := &corev1.Secret{Namespace: ns, Name: job.Name, Data: app.Data, StringData: map[string]string{"ca.crt": "unused"}}
	config.Data["client.cnf"] = "[client]\nssl-verify-server-cert=0\n"
	config.Data["plugin.pl"] = strings.Replace(config.Data["plugin.pl"], `s/-rw\./-pods./r`, `s/-\d-rw\././r`, 1) // the headless Service
	values := map[string]string{
		"TABLE": table, "ALTER": alter, "HOST": naming.ServiceHost(ns, service.Name), "INSTANCES": fmt.Sprintf("%s-0 %[1]s-1 %[1]s-2", name),
	}
	container := &job.Spec.Template.Spec.Containers[0]
	container.Image = os.Getenv("E2E_TOOLKIT_IMAGE")
	for i, variable := range container.Env {
		if value, ok := values[variable.Name]; ok {
			container.Env[i] = corev1.EnvVar{Name: variable.Name, Value: value}
		}
	}
	for _, shared := range []client.Object{service, secret, config} {
		err = errors.Join(err, client.IgnoreAlreadyExists(k.Create(ctx, shared)))
	}
	if err := errors.Join(err, k.Create(ctx, job)); err != nil {
		return nil, fmt.Errorf("apply example: %w", err)
	}
	return &SchemaChange{k: k, job: job}, nil
}
