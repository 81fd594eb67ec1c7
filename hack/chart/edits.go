// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strconv"
	"strings"
)

// edit replaces a text that occurs exactly once in the scaffold.
type edit struct{ file, old, replacement, why string }

// unusedSections returns the values.yaml options that the chart omits. The conversion webhook is always required, and
// the operator manages its own certificate; config/overlays/certmanager supports cert-manager.
func unusedSections() []string { return []string{"certManager", "webhook"} }

// edits returns the corrections to the scaffold. They remove the options that would break the operator from
// values.yaml; settle removes the conditions that use them from the templates.
func edits(replicas int32, release string) []edit {
	const manager, values = "templates/manager/manager.yaml", "values.yaml"
	const monitor = "templates/prometheus/controller-manager-metrics-monitor.yaml"
	return []edit{
		{manager, "        - /manager\n", "        - /manager\n        - operator\n", "the scaffold puts flags before the subcommand, and the manager would not start"},
		{values, "    - operator\n", "", "users must not be able to remove the subcommand"},
		{
			manager, "- containerPort: 8443\n          name: metrics\n", "- containerPort: {{ .Values.metrics.port }}\n          name: metrics\n",
			"the Service finds the port by its name, so it must be where the manager listens",
		},
		{values, "  replicas: 1\n", "  replicas: " + strconv.Itoa(int(replicas)) + "\n", "the plugin ignores the replica count of the manifests"},
		{values, `    tag: "v` + release + "\"\n", "    tag: \"\"\n", "an empty tag defaults to the chart's version"},
		{values, managerToggle, "", "a chart without the manager would leave the conversion webhook unanswered"},
		{values, nameOverrides, "", "the operator, the API server and network policies know its objects by name and label"},
		{values, "  ## Note: When enabled=true, respects nameOverride/fullnameOverride\n", "", "there are no such options"},
		{values, scopeToggle, "", "the operator watches nodes, which a Role cannot allow"},
		{values, keepToggle, "", "deleting the CRDs deletes every database"},
		{monitor, "    bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token\n", monitorToken, "OpenShift refuses a monitor that reads files"},
		{values, "  ## Health probes.\n", flagValues + "  ## Health probes.\n", "users who set manager.args can lose --leader-elect"},
		{manager, extraArguments, flagArguments + extraArguments, "these values become flags"},
		{manager, "if .Values.manager.extraVolumeMounts }}", "if $mounts }}", "the audit sink's Secrets are mounted too"},
		{manager, "toYaml .Values.manager.extraVolumeMounts ", "toYaml $mounts ", "the audit sink's Secrets are mounted too"},
		{manager, "if .Values.manager.extraVolumes }}", "if $volumes }}", "the audit sink's Secrets are volumes too"},
		{manager, "toYaml .Values.manager.extraVolumes ", "toYaml $volumes ", "the audit sink's Secrets are volumes too"},
		{manager, volumeMounts, auditVolumes + volumeMounts, "this defines $mounts and $volumes"},
		{values, "  ## Image pull secrets\n", pullSecretsComment, "instance pods cannot use the operator's pull secrets"},
		{values, rolesOff, rolesOn, "the user-facing roles are part of the manifests"},
	}
}

// fixed replaces the uses of omitted options: the webhook port, and conditions that are only partly known.
func fixed() *strings.Replacer {
	return strings.NewReplacer(
		"{{ .Values.webhook.port }}", "9443",
		"and .Values.networkPolicy.enabled .Values.webhook.enabled", ".Values.networkPolicy.enabled",
	)
}

// knownConditions returns the scaffold's conditions on omitted options, with their values.
func knownConditions() map[string]bool {
	return map[string]bool{
		`or (not (hasKey .Values.manager "enabled")) (.Values.manager.enabled)`: true,
		`.Values.crd.keep`:        true,
		`.Values.webhook.enabled`: true,
		`and .Values.crd.enabled (not .Values.webhook.enabled)`: false,
		`.Values.certManager.enabled`:                           false,
		`.Values.rbac.namespaced`:                               false,
	}
}

const (
	flagValues = `  ## DNS domain of the Kubernetes cluster, for server certificates (default: detected)
  ##
  clusterDomain: ""

  ## Leader election (defaults: 6s, 5s and 1s). With longer times the leader survives longer API server outages,
  ## and the standby takes over later.
  ##
  leaderElection:
    leaseDuration: ""
    renewDeadline: ""
    retryPeriod: ""

  ## Elasticsearch-compatible sink for audit records. The Secrets must be in the operator's namespace.
  ##
  audit:
    ## For example https://search.example.com:9200. If empty, records are only logged.
    url: ""
    ## Index, alias or data stream (default: keelson-audit)
    index: ""
    ## Secret with the key apiKey, or with username and password
    credentialsSecret: ""
    ## Secret with the key ca.crt (default: the system's CAs)
    caSecret: ""

`
	extraArguments = "        {{- range .Values.manager.args }}\n"
	flagArguments  = `        {{- with .Values.manager.clusterDomain }}
        - --cluster-domain={{ . }}
        {{- end }}
        {{- with (.Values.manager.leaderElection).leaseDuration }}
        - --leader-elect-lease-duration={{ . }}
        {{- end }}
        {{- with (.Values.manager.leaderElection).renewDeadline }}
        - --leader-elect-renew-deadline={{ . }}
        {{- end }}
        {{- with (.Values.manager.leaderElection).retryPeriod }}
        - --leader-elect-retry-period={{ . }}
        {{- end }}
        {{- with (.Values.manager.audit).url }}
        - {{ printf "--audit-sink-url=%s" . | quote }}
        {{- end }}
        {{- with (.Values.manager.audit).index }}
        - {{ printf "--audit-sink-index=%s" . | quote }}
        {{- end }}
        {{- if (.Values.manager.audit).credentialsSecret }}
        - --audit-sink-credentials-path=/etc/keelson/audit/credentials
        {{- end }}
        {{- if (.Values.manager.audit).caSecret }}
        - --audit-sink-ca-file=/etc/keelson/audit/ca/ca.crt
        {{- end }}
`
	// The Secrets are optional, because the operator must start without them.
	auditVolumes = `        {{- $mounts := .Values.manager.extraVolumeMounts | default list }}
        {{- $volumes := .Values.manager.extraVolumes | default list }}
        {{- range $name, $secret := dict "credentials" (.Values.manager.audit).credentialsSecret "ca" (.Values.manager.audit).caSecret }}
        {{- if $secret }}
        {{- $mounts = append $mounts (dict "name" (print "audit-" $name) "mountPath" (print "/etc/keelson/audit/" $name) "readOnly" true) }}
        {{- $volumes = append $volumes (dict "name" (print "audit-" $name) "secret" (dict "secretName" $secret "optional" true)) }}
        {{- end }}
        {{- end }}
`
	volumeMounts       = "        volumeMounts:\n"
	pullSecretsComment = `  ## Image pull secrets of the operator's pods. Instance and backup pods pull this image too, in their own
  ## namespace: give each MySQLCluster a pull secret in spec.imagePullSecrets.
`
	monitorToken = `    authorization:
      credentials:
        name: {{ include "mysql-operator.resourceName" (dict "suffix" "metrics-reader" "context" $) }}
        key: token
`
	managerToggle = `  ## Set to false to skip manager installation
  ##
  enabled: true

`
	nameOverrides = `## String to partially override chart.fullname template (will maintain the release name)
##
# nameOverride: ""

## String to fully override chart.fullname template
##
# fullnameOverride: ""

`
	scopeToggle = `  ## RBAC resource scope
  ## - false (default): ClusterRole/ClusterRoleBinding (all namespaces)
  ## - true: Role/RoleBinding (release namespace only)
  ##
  namespaced: false

`
	keepToggle = `  # Keep CRDs when uninstalling
  keep: true
`
	rolesOff = `    ## Install convenience admin/editor/viewer roles for CRDs
    ##
    enabled: false
`
	rolesOn = `    ## Add them to the roles admin, edit and view of Kubernetes
    ##
    enabled: true
`
)
