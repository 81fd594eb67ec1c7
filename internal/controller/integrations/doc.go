// SPDX-License-Identifier: Apache-2.0

// Package integrations creates the objects that an Operator Lifecycle Manager (OLM) bundle cannot contain, because OLM
// does not install them everywhere: the operator's NetworkPolicies, and its Prometheus and Grafana configuration.
// Installations without OLM apply the same objects from config/.
package integrations
