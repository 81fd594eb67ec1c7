// SPDX-License-Identifier: Apache-2.0

// Command chart post-processes the Helm chart that kubebuilder's helm/v2-alpha plugin generates from the manifests, and
// compares the rendered chart with those manifests.
//
// The plugin is generic. This operator has a subcommand, objects with fixed names, and a conversion webhook that must
// always be present. The command removes the options that would break it and adds what the plugin omits. Each edit
// names the text that it expects, so that a change in the plugin's scaffold is detected.
package main
