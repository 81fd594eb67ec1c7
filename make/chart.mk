# The Helm chart, generated from the kustomize manifests.

CHART := charts/mysql-operator

##@ Helm chart

# kubebuilder runs in a separate directory, because it would add a workflow and make targets to the checkout. hack/chart
# post-processes its output.
.PHONY: generate-chart
generate-chart: render $(TOOL_kubebuilder) ## Generate the Helm chart in charts/mysql-operator.
	@rm -rf _output/chart && mkdir -p _output/chart
	@sed 's/^plugins:$$/&\n  helm.kubebuilder.io\/v2-alpha: {}/' PROJECT > _output/chart/PROJECT
	cd _output/chart && $(TOOL_kubebuilder) edit --plugins helm/v2-alpha --manifests ../deploy/install.yaml --output-dir scaffold 2>log || { cat log >&2; exit 1; }
	go run ./hack/chart finish _output/chart/scaffold/chart $(CHART) _output/deploy/install.yaml '$(VERSION)'
	@# The alerts contain Prometheus templates, which Helm must pass through.
	sed -e 's/{{[^}]*}}/{{`&`}}/g' -e 's/^  name: /&mysql-operator-/' -e 's/^  namespace: system/  namespace: {{ .Release.Namespace }}/' \
		-e '/managed-by: kustomize/d' -e '1i {{- if .Values.prometheus.enabled }}' -e '$$a {{- end }}' \
		config/prometheus/alerts.yaml > $(CHART)/templates/prometheus/alerts.yaml

.PHONY: lint-chart
lint-chart: render $(TOOL_helm) ## Lint the chart, and compare its output with the manifests.
	@mkdir -p _output/chart
	$(TOOL_helm) lint --strict --quiet $(CHART)
	$(TOOL_helm) lint --strict --quiet $(CHART) --set prometheus.enabled=true,metrics.secure=false,metrics.port=9000,networkPolicy.enabled=false
	$(TOOL_helm) template mysql-operator $(CHART) --namespace mysql-operator-system > _output/chart/rendered.yaml
	go run ./hack/chart compare _output/deploy/install.yaml _output/chart/rendered.yaml

PREVIOUS_CHART := $(ROOT)/_output/previous-chart

.PHONY: previous-chart
previous-chart:
	@rm -rf $(PREVIOUS_CHART) && mkdir -p $(PREVIOUS_CHART)
	git archive '$(patsubst $(PREVIOUS)=%,%,$(filter $(PREVIOUS)=%,$(RELEASED))):$(CHART)' | tar -x -C $(PREVIOUS_CHART)

.PHONY: chart-package
chart-package: $(TOOL_helm) ## Package the chart into dist/release.
	@mkdir -p $(RELEASE_DIR)
	$(TOOL_helm) package $(CHART) --destination $(RELEASE_DIR)

# Helm appends the chart's name. Without /charts, the chart would share the repository of the operator's image.
CHART_REGISTRY ?= oci://$(IMAGE_REGISTRY)/charts
# CHART_PUSH_FLAGS are Helm's flags for the registry, such as --plain-http or --ca-file.
CHART_PUSH_FLAGS ?=

# As with images, a version is replaced only in your own registry.
.PHONY: chart-push
chart-push: chart-package ## Push the chart to an OCI registry (IMAGE_REGISTRY=…).
	@[ '$(replaces)' ] || ! $(TOOL_helm) show chart '$(CHART_REGISTRY)/$(notdir $(CHART))' --version '$(VERSION)' $(CHART_PUSH_FLAGS) >/dev/null 2>&1 || \
		{ echo "chart-push: $(CHART_REGISTRY) already has version $(VERSION), and a published chart never changes" >&2; exit 1; }
	$(TOOL_helm) push '$(RELEASE_DIR)/$(notdir $(CHART))-$(VERSION).tgz' '$(CHART_REGISTRY)' $(CHART_PUSH_FLAGS)
