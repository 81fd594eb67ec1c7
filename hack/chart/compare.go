// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"slices"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

const keepAnnotation = "helm.sh/resource-policy"

// compareFiles returns an error if the rendered chart differs from the manifests.
func compareFiles(manifests, rendered string) error {
	want, err := readObjects(manifests)
	if err != nil {
		return err
	}
	have, err := readObjects(rendered)
	if err != nil {
		return err
	}
	return compare(want, have)
}

func compare(manifests, rendered []*unstructured.Unstructured) error {
	for _, object := range rendered {
		if object.GetKind() == "CustomResourceDefinition" && object.GetAnnotations()[keepAnnotation] != "keep" {
			return fmt.Errorf("%s has no annotation %s: keep, so uninstalling the chart would delete every database", object.GetName(), keepAnnotation)
		}
	}
	want, err := normalized(manifests)
	if err != nil {
		return err
	}
	have, err := normalized(rendered)
	if err != nil {
		return err
	}
	if diff := cmp.Diff(want, have); diff != "" {
		return fmt.Errorf("the chart differs from the manifests (-manifests +chart):\n%s", diff)
	}
	return nil
}

// normalized returns the objects by kind and name, without Helm's labels and annotations.
func normalized(objects []*unstructured.Unstructured) (map[string]any, error) {
	all := map[string]any{}
	for _, object := range objects {
		if object.GetKind() == "Namespace" {
			continue // helm install --create-namespace
		}
		object = object.DeepCopy()
		strip(object.Object, "metadata", "annotations", keepAnnotation)
		for _, path := range [][]string{{"metadata"}, {"spec", "template", "metadata"}} {
			for _, label := range []string{"app.kubernetes.io/managed-by", "app.kubernetes.io/instance", "helm.sh/chart"} {
				strip(object.Object, slices.Concat(path, []string{"labels", label})...)
			}
		}
		name := object.GetKind() + " " + object.GetNamespace() + "/" + object.GetName()
		all[name] = object.Object
		if object.GetKind() == "Deployment" {
			deployment, err := deploymentOf(object)
			if err != nil {
				return nil, err
			}
			all[name] = deployment
		}
	}
	return all, nil
}

// strip removes a field, and its parent map if that is then empty.
func strip(object map[string]any, path ...string) {
	unstructured.RemoveNestedField(object, path...)
	around := path[:len(path)-1]
	if left, found, err := unstructured.NestedMap(object, around...); err == nil && found && len(left) == 0 {
		unstructured.RemoveNestedField(object, around...)
	}
}

// deploymentOf reads a Deployment in a canonical form: flags and ports are sorted, and the default image pull policy is
// omitted.
func deploymentOf(object *unstructured.Unstructured) (*appsv1.Deployment, error) {
	deployment := &appsv1.Deployment{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, deployment); err != nil {
		return nil, fmt.Errorf("read Deployment %s: %w", object.GetName(), err)
	}
	for i := range deployment.Spec.Template.Spec.Containers {
		c := &deployment.Spec.Template.Spec.Containers[i]
		c.Command, c.Args = slices.Concat(c.Command, c.Args), nil
		if len(c.Command) > 2 {
			slices.Sort(c.Command[2:]) // after the program and its subcommand
		}
		if c.ImagePullPolicy == corev1.PullIfNotPresent {
			c.ImagePullPolicy = ""
		}
		slices.SortFunc(c.Ports, func(a, b corev1.ContainerPort) int { return int(a.ContainerPort - b.ContainerPort) })
	}
	return deployment, nil
}

// replicasOf returns the number of operator replicas in the manifests.
func replicasOf(objects []*unstructured.Unstructured) (int32, error) {
	for _, object := range objects {
		if object.GetKind() != "Deployment" {
			continue
		}
		deployment, err := deploymentOf(object)
		if err != nil {
			return 0, err
		}
		if deployment.Spec.Replicas != nil {
			return *deployment.Spec.Replicas, nil
		}
	}
	return 1, nil
}
