// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	utilvalidation "k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Messages that the CEL rules in api/v1 also use.
const (
	messageControllerLabel = "Kubernetes sets this label on pods and selects them by it: choose another key"
	messageSourceRanges    = "loadBalancerSourceRanges requires type LoadBalancer; for other types, restrict clients with networkPolicy.clients"
	messageNodePort        = "nodePort requires type NodePort or LoadBalancer"
	messagePolicyDisabled  = "clients and metrics have no effect while the NetworkPolicy is disabled: remove them, or set enabled to true"
)

// Messages that only this package uses.
const (
	messageNodePortTwice = "services.rw and services.ro cannot share a nodePort"
	messageCIDR          = "must be a network address with a prefix length, for example 203.0.113.0/24 or 203.0.113.7/32"
	messageExcept        = "must be a smaller network within cidr"
	messagePeer          = "set either ipBlock, or one or both of podSelector and namespaceSelector"
	messageDNSName       = "must be a DNS name in lower case without a port, for example db.example.com or *.db.example.com"
	messageIPAddress     = "clients do not match an IP address against a DNS name: give the address a DNS name, or connect with VERIFY_CA"
)

// validateObjects checks the settings that are copied into Services, NetworkPolicies, certificates and the metadata of
// all objects, where an error would be harder to notice.
func validateObjects(s *mysqlv1.MySQLClusterSpec, path *field.Path) field.ErrorList {
	services := path.Child("services")
	errs := slices.Concat(
		validateService(&s.Services.RW, services.Child("rw")),
		validateService(&s.Services.RO, services.Child("ro")),
		validateNetworkPolicy(&s.NetworkPolicy, path.Child("networkPolicy")),
		validateDNSNames(s.TLS.ExtraDNSNames, path.Child("tls", "extraDNSNames")),
		validateInherited(s.InheritedMetadata, path.Child("inheritedMetadata")),
		validateAllowedNamespaces(s.AllowedNamespaces, path.Child("allowedNamespaces")),
		validateSecretTemplate(s.SecretTemplate, path.Child("secretTemplate")),
	)
	if port := s.Services.RO.NodePort; port != 0 && port == s.Services.RW.NodePort {
		errs = append(errs, field.Invalid(services.Child("ro", "nodePort"), port, messageNodePortTwice))
	}
	return errs
}

func validateInherited(m mysqlv1.InheritedMetadata, path *field.Path) field.ErrorList {
	labels := path.Child("labels")
	return slices.Concat(
		validateKeys(m.Labels, labels, messageLabels, naming.IsOperatorLabel),
		validateKeys(m.Labels, labels, messageControllerLabel, naming.IsControllerLabel),
		metav1validation.ValidateLabels(m.Labels, labels),
		validateAnnotations(m.Annotations, path.Child("annotations")),
	)
}

// validateTrackingLabel refuses to pass on the label by which a tool may track the cluster itself.
func validateTrackingLabel(c *mysqlv1.MySQLCluster) field.ErrorList {
	value := c.Spec.InheritedMetadata.Labels[naming.LabelAppInstance]
	if value == "" || value != c.Labels[naming.LabelAppInstance] {
		return nil
	}
	return field.ErrorList{field.Invalid(field.NewPath("spec", "inheritedMetadata", "labels").Key(naming.LabelAppInstance), value,
		"a tool that tracks the cluster by this label, such as Argo CD, would take the PVCs and Secrets for objects that were removed "+
			"from Git; remove the label here, or move it to podTemplate.labels")}
}

func validateAnnotations(annotations map[string]string, path *field.Path) field.ErrorList {
	return slices.Concat(
		validateKeys(annotations, path, messageAnnotations, naming.IsOperatorKey),
		apivalidation.ValidateAnnotations(annotations, path),
	)
}

func validateService(s *mysqlv1.ServiceSpec, path *field.Path) field.ErrorList {
	errs := validateAnnotations(s.Annotations, path.Child("annotations"))
	if s.NodePort != 0 && s.Type != corev1.ServiceTypeNodePort && s.Type != corev1.ServiceTypeLoadBalancer {
		errs = append(errs, field.Invalid(path.Child("nodePort"), s.NodePort, messageNodePort))
	}
	ranges := path.Child("loadBalancerSourceRanges")
	if len(s.LoadBalancerSourceRanges) > 0 && s.Type != corev1.ServiceTypeLoadBalancer {
		errs = append(errs, field.Forbidden(ranges, messageSourceRanges))
	}
	for i, text := range s.LoadBalancerSourceRanges {
		if _, ok := parseNetwork(text); !ok {
			errs = append(errs, field.Invalid(ranges.Index(i), text, messageCIDR))
		}
	}
	return errs
}

// parseNetwork parses a CIDR without host bits. 10.0.0.7/8 could mean one host or the network, and newer API servers
// reject it.
func parseNetwork(text string) (netip.Prefix, bool) {
	network, err := netip.ParsePrefix(text)
	return network, err == nil && network == network.Masked()
}

func validateNetworkPolicy(p *mysqlv1.NetworkPolicySpec, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	if !ptr.Deref(p.Enabled, true) && len(p.Clients)+len(p.Metrics) > 0 {
		errs = append(errs, field.Invalid(path.Child("enabled"), false, messagePolicyDisabled))
	}
	for i, peer := range p.Clients {
		errs = append(errs, validatePeer(peer, path.Child("clients").Index(i))...)
	}
	for i, peer := range p.Metrics {
		errs = append(errs, validatePeer(peer, path.Child("metrics").Index(i))...)
	}
	return errs
}

func validatePeer(peer networkingv1.NetworkPolicyPeer, path *field.Path) field.ErrorList {
	selects := peer.PodSelector != nil || peer.NamespaceSelector != nil
	if selects == (peer.IPBlock != nil) {
		return field.ErrorList{field.Invalid(path, field.OmitValueType{}, messagePeer)}
	}
	if peer.IPBlock != nil {
		return validateIPBlock(peer.IPBlock, path.Child("ipBlock"))
	}
	var strict metav1validation.LabelSelectorValidationOptions
	return slices.Concat(
		metav1validation.ValidateLabelSelector(peer.PodSelector, strict, path.Child("podSelector")),
		metav1validation.ValidateLabelSelector(peer.NamespaceSelector, strict, path.Child("namespaceSelector")),
	)
}

func validateIPBlock(block *networkingv1.IPBlock, path *field.Path) field.ErrorList {
	network, ok := parseNetwork(block.CIDR)
	if !ok {
		return field.ErrorList{field.Invalid(path.Child("cidr"), block.CIDR, messageCIDR)}
	}
	var errs field.ErrorList
	for i, text := range block.Except {
		switch except, ok := parseNetwork(text); {
		case !ok:
			errs = append(errs, field.Invalid(path.Child("except").Index(i), text, messageCIDR))
		case !network.Contains(except.Addr()) || except.Bits() <= network.Bits():
			errs = append(errs, field.Invalid(path.Child("except").Index(i), text, messageExcept))
		}
	}
	return errs
}

func validateDNSNames(names []string, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	for i, name := range names {
		if _, err := netip.ParseAddr(name); err == nil {
			errs = append(errs, field.Invalid(path.Index(i), name, messageIPAddress))
		} else if len(utilvalidation.IsDNS1123Subdomain(strings.TrimPrefix(name, "*."))) > 0 {
			errs = append(errs, field.Invalid(path.Index(i), name, messageDNSName))
		}
	}
	return errs
}
