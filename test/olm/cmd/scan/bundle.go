// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

// bundle holds the objects that OLM creates from a bundle, except the CRDs.
type bundle struct {
	deployments []appsv1.Deployment
	grants      []grant
	bindings    []manifest
	others      [][]byte // the manifests outside the ClusterServiceVersion
}

// grant is the RBAC rules of a role or a service account.
type grant struct {
	holder string
	rules  []rbacv1.PolicyRule
}

// manifest holds the fields that the scan reads from any kind.
type manifest struct {
	Kind     string              `json:"kind"`
	Metadata metav1.ObjectMeta   `json:"metadata"`
	Rules    []rbacv1.PolicyRule `json:"rules"`
	RoleRef  rbacv1.RoleRef      `json:"roleRef"`
	Spec     struct {
		Install struct {
			Spec installSpec `json:"spec"`
		} `json:"install"`
	} `json:"spec"`
}

// installSpec is the part of a ClusterServiceVersion from which OLM creates Deployments and roles.
type installSpec struct {
	Deployments []struct {
		Name  string                `json:"name"`
		Label map[string]string     `json:"label"`
		Spec  appsv1.DeploymentSpec `json:"spec"`
	} `json:"deployments"`
	Permissions        []permission `json:"permissions"`
	ClusterPermissions []permission `json:"clusterPermissions"`
}

type permission struct {
	ServiceAccountName string              `json:"serviceAccountName"`
	Rules              []rbacv1.PolicyRule `json:"rules"`
}

func readBundle(dir string) (*bundle, error) {
	dir = filepath.Join(dir, "manifests")
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("list manifests: %w", err)
	}
	b := &bundle{}
	for _, file := range files {
		text, err := os.ReadFile(filepath.Join(dir, file.Name()))
		if err != nil {
			return nil, fmt.Errorf("read manifest: %w", err)
		}
		if err := b.add(text); err != nil {
			return nil, fmt.Errorf("parse %s: %w", file.Name(), err)
		}
	}
	if len(b.deployments) == 0 {
		return nil, fmt.Errorf("%s has no ClusterServiceVersion with a Deployment", dir)
	}
	return b, nil
}

func (b *bundle) add(text []byte) error {
	var m manifest
	if err := yaml.Unmarshal(text, &m); err != nil {
		return err
	}
	switch m.Kind {
	case "CustomResourceDefinition":
		return nil
	case "ClusterServiceVersion":
		b.install(m.Spec.Install.Spec)
		return nil
	case "Role", "ClusterRole":
		b.grants = append(b.grants, grant{m.Kind + "/" + m.Metadata.Name, m.Rules})
	case "RoleBinding", "ClusterRoleBinding":
		b.bindings = append(b.bindings, m)
	}
	b.others = append(b.others, text)
	return nil
}

// install adds the objects that OLM creates from a ClusterServiceVersion. For an operator that watches all namespaces,
// OLM grants the namespaced permissions cluster-wide too, so both lists are treated alike.
func (b *bundle) install(spec installSpec) {
	for _, d := range spec.Deployments {
		b.deployments = append(b.deployments, appsv1.Deployment{
			APIVersion: "apps/v1", Kind: "Deployment",
			Name: d.Name, Labels: d.Label,
			Spec: d.Spec,
		})
	}
	for _, p := range slices.Concat(spec.Permissions, spec.ClusterPermissions) {
		b.grants = append(b.grants, grant{"ServiceAccount/" + p.ServiceAccountName, p.Rules})
	}
}
