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
	// relatedPrefix begins the variables that name images which the operator starts.
	relatedPrefix = "RELATED_IMAGE_"
	// unknownBuilder is how operator-sdk calls itself when it is built from the module proxy.
	unknownBuilder = "operator-sdk-unknown"
	// webhookService ends the name of the Service of our webhooks.
	webhookService = "webhook-service"
	// webhookCertificate tells the operator where OLM mounts the certificate of its webhooks.
	webhookCertificate = "--webhook-cert-path=/tmp/k8s-webhook-server/serving-certs"
)

// clusterServiceVersion is what is read of one. The library's own type would bring its dependencies into the product's module.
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

// finishManifest returns a manifest as it belongs into the bundle, or nothing if it does not belong there.
func finishManifest(text []byte, more extras) ([]byte, error) {
	object := &unstructured.Unstructured{}
	if err := yaml.Unmarshal(text, &object.Object); err != nil {
		return nil, fmt.Errorf("parse manifest: %w", err)
	}
	unstructured.RemoveNestedField(object.Object, "metadata", "creationTimestamp")
	unstructured.RemoveNestedField(object.Object, "status")
	switch object.GetKind() {
	case "CustomResourceDefinition":
		// OLM writes this part itself. One that is in the bundle points to a Service that does not exist, and everybody who
		// reads a MySQLCluster is refused until OLM has corrected it.
		unstructured.RemoveNestedField(object.Object, "spec", "conversion")
	case "Service":
		// OLM makes a Service of its own for webhooks. The generator needed ours to find their port.
		if strings.HasSuffix(object.GetName(), webhookService) {
			return nil, nil
		}
	case "ClusterServiceVersion":
		if err := finishVersion(object, text, more); err != nil {
			return nil, err
		}
	}
	return yaml.Marshal(object.Object)
}

// finishVersion finishes a ClusterServiceVersion.
func finishVersion(object *unstructured.Unstructured, text []byte, more extras) error {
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
	annotations := object.GetAnnotations()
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
	)
	if err != nil || len(csv.Spec.WebhookDefinitions) == 0 {
		return err
	}
	return useCertificate(object)
}

// useCertificate has the operator serve its webhooks with the certificate that OLM gives it. One of its own making would be
// trusted by nobody: the privilege to change that is not in the bundle.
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

// images returns the operator's image, and with it all that a mirror needs, in the order of the manifest: the generator's
// own order changes from run to run when it resolves digests.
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

// byDigest tells whether every image is named by what it holds. Mirrors for clusters without the Internet rest on that.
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
