# API lint rules for sigs.k8s.io/kube-api-linter (make lint-api). Each rule is enabled by name, and covers something
# that cannot be changed after the API is released.
version: "2"
run: {timeout: 10m, allow-parallel-runners: true}
linters:
  default: none
  enable: [kubeapilinter]
  settings:
    custom:
      kubeapilinter:
        type: module
        description: Kube API Linter
        settings:
          linters:
            disable: ["*"]
            enable:
              - commentstart
              - conditions
              - conflictingmarkers
              - duplicatemarkers
              - integers
              - jsontags
              - maxlength
              - nofloats
              - nomaps
              - notimestamp
              - optionalfields
              - optionalorrequired
              - requiredfields
              - ssatags
              - statusoptional
              - statussubresource
              - uniquemarkers
          lintersConfig:
            # Patch strategies and protobuf tags mean nothing in a custom resource.
            conditions: {isFirstField: Ignore, usePatchStrategy: Forbid, useProtobuf: Forbid}
            # omitzero does for structs what omitempty does for the rest.
            optionalfields:
              pointers: {preference: WhenRequired}
              omitempty: {policy: Ignore}
            requiredfields:
              omitempty: {policy: Ignore}
            conflictingmarkers:
              conflicts:
                - name: default_or_required
                  sets:
                    - [default, kubebuilder:default]
                    - [required, kubebuilder:validation:Required, k8s:required]
                  description: a required field is always given, so its default would never be used
  exclusions:
    generated: strict
    rules:
      - path-except: ^api/
        linters: [kubeapilinter]
      # Zero and absent mean the same in these APIs. Where they differ (replicas), the field is a pointer. Pointers
      # everywhere else would only add nil checks to every reader.
      - text: '(optional|required)fields: .*(should be a pointer|does not need to be a pointer)'
        linters: [kubeapilinter]
      # The keys are the autopilot's jobs, and only the operator writes these maps.
      - text: 'nomaps: field AutopilotStatus\.(CooldownUntil|LastActionTime) '
        linters: [kubeapilinter]
issues: {max-issues-per-linter: 0, max-same-issues: 0}
