# Code and manifest generation with pinned tools. Do not edit generated files.

##@ Generate

.PHONY: generate
generate: generate-go manifests generate-proto generate-docs generate-chart generate-olm ## Regenerate all generated files.

.PHONY: generate-go
generate-go: $(TOOL_controller-gen) ## Generate deepcopy functions and apply configurations.
	rm -rf api/*/applyconfiguration api/*/zz_generated.deepcopy.go
	$(TOOL_controller-gen) object:headerFile=hack/boilerplate.go.txt applyconfiguration:headerFile=hack/boilerplate.go.txt paths=./api/...

.PHONY: manifests
manifests: $(TOOL_controller-gen) $(TOOL_kustomize) ## Generate the CRDs, RBAC and webhook configurations from the markers in the code.
	go run ./hack/ownedkeys api/v1/mysqlcluster_mysql.go
	rm -f config/crd/bases/*.yaml
	$(TOOL_controller-gen) crd paths=./api/... output:crd:artifacts:config=config/crd/bases
	@# Limit the digits of quantities: parsing 1e-999999999 or formatting a million digits would block the operator for hours.
	sed -i '/pattern: .*KMGTPE/ {s/\(|(\[eE\](\\+|-)?\).*/\1[0-9]{1,2}))?$$/; s/\[0-9\]+/[0-9]{1,32}/g; s/\[0-9\]\*/[0-9]{0,32}/g}' config/crd/bases/*.yaml
	$(TOOL_controller-gen) rbac:roleName=manager-role paths=./internal/... paths=./cmd/... output:rbac:artifacts:config=config/rbac
	$(TOOL_controller-gen) webhook paths=./internal/admission/webhook/... output:webhook:artifacts:config=config/webhook
	go test ./internal/observability/monitoring -count=1 -run '^TestConfigHas' -update
	$(TOOL_kustomize) build config/integrations > internal/controller/integrations/objects.yaml

.PHONY: generate-proto
generate-proto: $(TOOL_buf) $(TOOL_protoc-gen-go) $(TOOL_protoc-gen-go-grpc) ## Generate the Go code of the protocol between the operator and the instances.
	PATH="$(dir $(TOOL_protoc-gen-go)):$(dir $(TOOL_protoc-gen-go-grpc)):$$PATH" $(TOOL_buf) generate

# Some tables and diagrams are written by the tests that check them (go test -update).
.PHONY: generate-docs
generate-docs: $(TOOL_crd-ref-docs) ## Generate the reference pages, tables and diagrams.
	@mkdir -p docs/reference
	$(TOOL_crd-ref-docs) --source-path=api --config=hack/crd-ref-docs/config.yaml --renderer=markdown --log-level=ERROR --output-path=docs/reference/api.md
	sed -E -i -f hack/crd-ref-docs/tidy.sed docs/reference/api.md
	go test ./internal/testing/archtest -count=1 -run '^(TestLayersPicture|TestRBACIsExpected|TestConditionsPage|TestEventsPage|TestMetricsPage|TestCompatibilityPage|TestPluginKnowsEveryReason)$$' -update
	go test ./internal/mysql/mycnf ./internal/cluster/operation -count=1 -run '^TestReferencePage$$' -update
	go test ./internal/cluster/planner -count=1 -run '^Test(DecisionTableMatchesManual|EveryFailureModeHasScenario)$$' -update
	go test -C test/gitops -count=1 -run '^TestHealthChecksMatchManual$$' . -update

# Sequential, because the catalog contains the digest of the bundle.
.PHONY: generate-olm
generate-olm: bundle ## Generate the OLM bundle and catalog.
	$(MAKE) --no-print-directory catalog

# drift compares the tree before and after generation, so it also works with uncommitted changes.
.PHONY: drift
drift: ## Fail when regenerating changes any file.
	hack/drift
