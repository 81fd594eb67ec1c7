// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/version"
	"sigs.k8s.io/yaml"
)

const (
	// mainKind is the kind that a console offers to create after installation.
	mainKind = "MySQLCluster"
	// relatedPrefix is the prefix of the environment variables that name the images which the operator starts.
	relatedPrefix = "RELATED_IMAGE_"
	// unknownBuilder is the version that operator-sdk reports when it is built from the module proxy.
	unknownBuilder = "operator-sdk-unknown"
	// webhookService is the suffix of the webhook Service's name.
	webhookService = "webhook-service"
	// webhookCertificate tells the operator where OLM mounts the certificate of its webhooks.
	webhookCertificate = "--webhook-cert-path=/tmp/k8s-webhook-server/serving-certs"
)

// clusterServiceVersion holds the fields that this command reads. The library's type would add its dependencies to the
// main module.
type clusterServiceVersion struct {
	Metadata struct {
		Annotations map[string]string `json:"annotations"`
	} `json:"metadata"`
	Spec struct {
		Install struct {
			Spec struct {
				Deployments []struct {
					Spec appsv1.DeploymentSpec `json:"spec"`
				} `json:"deployments"`
			} `json:"spec"`
		} `json:"install"`
		WebhookDefinitions []map[string]any `json:"webhookdefinitions"`
	} `json:"spec"`
}

// relatedImage is an image that a mirror needs.
type relatedImage struct{ name, image string }

// extras is what the generator cannot know.
type extras struct {
	createdAt string
	icon      []byte
	builder   string
}

// finishManifest returns the final form of a manifest, or nil if it does not belong in the bundle.
func finishManifest(text []byte, more extras) ([]byte, error) {
	object := &unstructured.Unstructured{}
	if err := yaml.Unmarshal(text, &object.Object); err != nil {
		return nil, fmt.Errorf("parse manifest: %w", err)
	}
	unstructured.RemoveNestedField(object.Object, "metadata", "creationTimestamp")
	unstructured.RemoveNestedField(object.Object, "status")
	switch object.GetKind() {
	case "CustomResourceDefinition":
		// OLM sets the conversion webhook itself. One in the bundle would point to a Service that does not exist, and
		// every read of a MySQLCluster would fail until OLM had corrected it.
		unstructured.RemoveNestedField(object.Object, "spec", "conversion")
	case "Service":
		// OLM creates its own webhook Service. The generator needed this one only to find the port.
		if strings.HasSuffix(object.GetName(), webhookService) {
			return nil, nil
		}
	case "ClusterServiceVersion":
		if err := finishCSV(object, text, more); err != nil {
			return nil, err
		}
	}
	return yaml.Marshal(object.Object)
}

// finishCSV finishes a ClusterServiceVersion.
func finishCSV(object *unstructured.Unstructured, text []byte, more extras) error {
	var csv clusterServiceVersion
	if err := yaml.Unmarshal(text, &csv); err != nil {
		return fmt.Errorf("parse ClusterServiceVersion: %w", err)
	}
	operator, related, err := images(csv)
	if err != nil {
		return err
	}
	example, err := mainExample(csv.Metadata.Annotations["alm-examples"])
	if err != nil {
		return err
	}
	examples, err := clustersFirst(csv.Metadata.Annotations["alm-examples"])
	if err != nil {
		return err
	}
	annotations := object.GetAnnotations()
	annotations["alm-examples"] = examples
	annotations["createdAt"] = more.createdAt
	annotations["containerImage"] = operator
	annotations["operatorframework.io/initialization-resource"] = example
	annotations["operators.operatorframework.io/builder"] = "operator-sdk-" + more.builder
	annotations["features.operators.openshift.io/disconnected"] = strconv.FormatBool(byDigest(related))
	object.SetAnnotations(annotations)

	icon := map[string]any{"base64data": base64.StdEncoding.EncodeToString(more.icon), "mediatype": "image/svg+xml"}
	list := make([]any, 0, len(related))
	for _, image := range related {
		list = append(list, map[string]any{"name": image.name, "image": image.image})
	}
	err = errors.Join(
		unstructured.SetNestedSlice(object.Object, []any{icon}, "spec", "icon"),
		unstructured.SetNestedSlice(object.Object, list, "spec", "relatedImages"),
		addPickers(object),
	)
	if err != nil || len(csv.Spec.WebhookDefinitions) == 0 {
		return err
	}
	return useCertificate(object)
}

// useCertificate makes the operator serve its webhooks with the certificate from OLM. The API server would not trust a
// self-managed one, because the bundle does not grant the permission to set the CA bundle.
func useCertificate(object *unstructured.Unstructured) error {
	outer := []string{"spec", "install", "spec", "deployments"}
	deployments, _, err := unstructured.NestedSlice(object.Object, outer...)
	if err != nil {
		return fmt.Errorf("find Deployment: %w", err)
	}
	deployment, _ := deployments[0].(map[string]any)
	inner := []string{"spec", "template", "spec", "containers"}
	containers, _, err := unstructured.NestedSlice(deployment, inner...)
	if err != nil {
		return fmt.Errorf("find container: %w", err)
	}
	container, _ := containers[0].(map[string]any)
	arguments, _, err := unstructured.NestedStringSlice(container, "args")
	if err != nil {
		return fmt.Errorf("find arguments: %w", err)
	}
	return errors.Join(
		unstructured.SetNestedStringSlice(container, append(arguments, webhookCertificate), "args"),
		unstructured.SetNestedSlice(deployment, containers, inner...),
		unstructured.SetNestedSlice(object.Object, deployments, outer...),
	)
}

// images returns the operator image and all images that a mirror needs, in manifest order. The generator's order is not
// stable when it resolves digests.
func images(csv clusterServiceVersion) (operator string, related []relatedImage, err error) {
	deployments := csv.Spec.Install.Spec.Deployments
	if len(deployments) != 1 || len(deployments[0].Spec.Template.Spec.Containers) != 1 {
		return "", nil, errors.New("want one Deployment of one container")
	}
	container := deployments[0].Spec.Template.Spec.Containers[0]
	related = []relatedImage{{container.Name, container.Image}}
	return container.Image, append(related, fromEnvironment(container.Env)...), nil
}

func fromEnvironment(variables []corev1.EnvVar) []relatedImage {
	var related []relatedImage
	for _, variable := range variables {
		if name, ok := strings.CutPrefix(variable.Name, relatedPrefix); ok {
			name = strings.ToLower(strings.ReplaceAll(name, "_", "-"))
			related = append(related, relatedImage{name, variable.Value})
		}
	}
	return related
}

// byDigest reports whether every image is named by digest, which mirrors for air-gapped clusters require.
func byDigest(images []relatedImage) bool {
	for _, image := range images {
		if !strings.Contains(image.image, "@sha256:") {
			return false
		}
	}
	return true
}

// mainExample returns, on one line, the example that a console offers after installation: the MySQLCluster with the
// most mature API version. The other kinds refer to a cluster, so they cannot be the first resource.
func mainExample(examples string) (string, error) {
	var list []json.RawMessage
	if err := json.Unmarshal([]byte(examples), &list); err != nil {
		return "", fmt.Errorf("parse alm-examples: %w", err)
	}
	list = slices.DeleteFunc(list, func(example json.RawMessage) bool { return typeOf(example).Kind != mainKind })
	if len(list) == 0 {
		return "", errors.New("alm-examples has no " + mainKind + ": add one to config/samples")
	}
	var line bytes.Buffer
	if err := json.Compact(&line, slices.MaxFunc(list, byMaturity)); err != nil {
		return "", fmt.Errorf("compact example: %w", err)
	}
	return line.String(), nil
}

// byMaturity orders manifests by API version: v1alpha1, v1beta1, v1, v2.
func byMaturity(a, b json.RawMessage) int {
	return version.CompareKubeAwareVersionStrings(path.Base(typeOf(a).APIVersion), path.Base(typeOf(b).APIVersion))
}

func typeOf(manifest json.RawMessage) metav1.TypeMeta {
	var meta metav1.TypeMeta
	_ = json.Unmarshal(manifest, &meta) // operator-sdk has already rejected examples that are not objects.
	return meta
}
