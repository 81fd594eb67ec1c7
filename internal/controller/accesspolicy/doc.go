// SPDX-License-Identifier: Apache-2.0

// Package accesspolicy installs the rules of package access in the API server, as a ValidatingAdmissionPolicy. They
// then apply while the webhooks, which fail open, are down. The operator writes the policy in every kind of
// installation, because an OLM bundle cannot hold one (ADR 0064).
package accesspolicy
