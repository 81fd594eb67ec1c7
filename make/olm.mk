# The Operator Lifecycle Manager (OLM) bundle of this release, and the catalog of all releases. See
# docs/development/releasing.md.

OLM_PACKAGE := keelson-mysql-operator
OLM_CSV := config/manifests/bases/$(OLM_PACKAGE).clusterserviceversion.yaml
OLM_CHANNELS := candidate-v0,fast-v0,stable-v0
OLM_DEFAULT_CHANNEL := $(shell sed -n 's/^ *defaultChannel: *//p' catalog/templates/basic.yaml)
# The first OpenShift version that meets the bundle's minKubeVersion. A test checks this.
OLM_OPENSHIFT := v4.17
# The tested MySQL versions, whose images a mirror must contain.
OLM_MYSQL := 9.7.4
BUNDLE_IMG ?= $(BUNDLE_IMAGE):v$(VERSION)
# The catalog's tag moves with each release and promotion, because OLM discovers updates by polling the same tag.
CATALOG_IMG ?= $(CATALOG_IMAGE):v$(firstword $(subst ., ,$(VERSION)))
# USE_IMAGE_DIGESTS=true refers to every image by digest, as a release must. The images must be in their registry.
USE_IMAGE_DIGESTS ?= false
comma := ,

# olm_mysql is the environment variable that gives the operator the image of a MySQL version.
olm_mysql = {"name": "RELATED_IMAGE_MYSQL_$(subst .,_,$(1))"$(comma) "value": "$(MYSQL_IMAGE):$(1)"}

# olm_kustomization sets this run's image names, in a separate file under _output.
define olm_kustomization
resources: [../../config/manifests]
configurations: [images.yaml]
images:
- {name: $(BASE_NAME), newName: "$(IMG_NAME)", $(IMG_AT)}
- {name: scorecard-test, newName: "$(firstword $(subst :, ,$(SCORECARD_IMAGE)))", newTag: "$(lastword $(subst :, ,$(SCORECARD_IMAGE)))"}
patches:
- target: {kind: Deployment}
  patch: |-
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: any}
    spec: {template: {spec: {containers: [{name: manager, env: [$(foreach version,$(OLM_MYSQL),$(call olm_mysql,$(version))$(comma))]}]}}}
endef
export olm_kustomization

##@ Operator Lifecycle Manager

.PHONY: bundle
bundle: manifests $(TOOL_operator-sdk) $(TOOL_kustomize) ## Generate the OLM bundle of this release in bundle/ (USE_IMAGE_DIGESTS=true for a release).
	@rm -rf bundle bundle.Dockerfile _output/olm && mkdir -p _output/olm
	@cp config/scorecard/images.yaml _output/olm/
	@echo "$$olm_kustomization" > _output/olm/kustomization.yaml
	$(TOOL_operator-sdk) generate kustomize manifests --quiet --interactive=false --package $(OLM_PACKAGE) --output-dir _output/olm/manifests
	$(TOOL_kustomize) build _output/olm | $(TOOL_operator-sdk) generate bundle --quiet --package $(OLM_PACKAGE) --version $(VERSION) \
		--kustomize-dir _output/olm/manifests --channels $(OLM_CHANNELS) --default-channel $(OLM_DEFAULT_CHANNEL) \
		--extra-service-accounts mysql-operator-metrics-reader \
		$(if $(filter true,$(USE_IMAGE_DIGESTS)),--use-image-digests)
	go run ./hack/bundle -base $(OLM_CSV) -icon docs/icon.svg -openshift $(OLM_OPENSHIFT) \
		-builder "$$(go list -C tools/operator-sdk -m -f '{{.Version}}' github.com/operator-framework/operator-sdk)"

# operator-sdk exits with 0 despite warnings, but catalog reviewers reject bundles that have them. The exception is its warning
# about every RBAC rule for HorizontalPodAutoscalers: a rule names no API version, and the operator uses autoscaling/v2.
.PHONY: lint-bundle
lint-bundle: $(TOOL_operator-sdk) ## Validate bundle/ as OperatorHub does. Warnings are errors.
	@mkdir -p _output
	$(TOOL_operator-sdk) bundle validate ./bundle --select-optional suite=operatorframework --optional-values=k8s-version=1.37 2>&1 | tee _output/bundle.log
	@! grep -iE 'level=(warn|error)' _output/bundle.log | grep -v 'Migrate the API(s) for horizontalpodautoscalers: ([^ ]*ClusterPermissions[^ ]*)"$$'

.PHONY: scorecard
scorecard: $(TOOL_operator-sdk) ## Run the scorecard tests of bundle/ on the cluster of your KUBECONFIG.
	$(TOOL_operator-sdk) scorecard ./bundle --wait-time 180s --untar-image '$(UNTAR_IMAGE)'

# RELEASED_BUNDLES contains the published bundle of every release. These never change (ADR 0021).
RELEASED_BUNDLES := test/olm/bundles

# The bundle is validated before it is stored, because a mirror cannot pin an image that is named by tag.
.PHONY: bundle-release
bundle-release: ## Store the bundle of this release, with images by digest. The images must be in their registry.
	@[ ! -e '$(RELEASED_BUNDLES)/$(VERSION)' ] || { echo "$(VERSION) is released, and its bundle never changes" >&2; exit 1; }
	@rm -rf _output/bundle && mkdir -p _output && cp -r bundle _output/bundle
	$(MAKE) --no-print-directory bundle USE_IMAGE_DIGESTS=true
	sed -i 's/^\( *createdAt:\).*/\1 "'"$$(date -u +%Y-%m-%dT00:00:00Z)"'"/' bundle/manifests/*.clusterserviceversion.yaml
	$(MAKE) --no-print-directory lint-bundle scan-bundle
	cd test/olm && go test -count=1 . -run '^(TestImages|TestValidators|TestCommunityPipeline)$$' -release
	mv bundle '$(RELEASED_BUNDLES)/$(VERSION)' && mv _output/bundle bundle
	$(MAKE) --no-print-directory catalog

# The supported releases and their commits. Tests upgrade from them, and `make olm-push` publishes them.
RELEASED := 0.5.0=6b275e84 0.6.0=49807052

.PHONY: images-released
images-released: $(foreach release,$(RELEASED),$(IMAGE_DIR)/mysql-operator-$(firstword $(subst =, ,$(release))).tar) ## Build the operator images of earlier releases from their commits.

# A release does not change, so its image is built once. IMG and PLATFORMS are passed on to that commit's Makefile.
$(IMAGE_DIR)/mysql-operator-%.tar:
	hack/at-commit '$(patsubst $*=%,%,$(filter $*=%,$(RELEASED)))' $(MAKE) --no-print-directory images-operator VERSION='$*' IMAGE_DIR='$(IMAGE_DIR)/released' PLATFORMS='$(PLATFORMS)'
	@mv '$(IMAGE_DIR)/released/mysql-operator.tar' '$@' && rmdir '$(IMAGE_DIR)/released'

# RELEASED includes VERSION until the next release is started.
PREVIOUS := $(firstword $(subst =, ,$(lastword $(filter-out $(VERSION)=%,$(RELEASED)))))

# Prints the image name.
.PHONY: cluster-load-previous
cluster-load-previous: ## Load the operator image of the previous release into the cluster's registry.
	@$(MAKE) --no-print-directory '$(IMAGE_DIR)/mysql-operator-$(PREVIOUS).tar' "PLATFORMS=linux/$$(go env GOARCH)" >&2
	@$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) load '$(IMAGE_DIR)/mysql-operator-$(PREVIOUS).tar' >&2
	@echo '$(OPERATOR_IMAGE):v$(PREVIOUS)'

# The router of 0.5.0 is HAProxy. That commit builds an image from Debian's package, here under its default image's name.
PREVIOUS_ROUTER := $(ROOT)/_output/router-0.5.0.tar

$(PREVIOUS_ROUTER):
	@mkdir -p '$(@D)'
	hack/at-commit '$(patsubst 0.5.0=%,%,$(filter 0.5.0=%,$(RELEASED)))' \
		go run -C test/devcluster ./cmd/images haproxy --image docker.io/library/haproxy:3.2 --out '$@.partial'
	@mv '$@.partial' '$@'

.PHONY: cluster-load-previous-router
cluster-load-previous-router: $(PREVIOUS_ROUTER)
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) load '$<'

CATALOG_TEMPLATE := catalog/templates/basic.yaml
DEVCATALOG = go run -C test/devcluster ./cmd/catalog
# render_catalog renders a catalog of the released versions, and with --bundle also of the next release.
render_catalog = $(DEVCATALOG) render --opm $(TOOL_opm) --template $(ROOT)/$(CATALOG_TEMPLATE) --icon $(ROOT)/docs/icon.svg --image '$(BUNDLE_IMAGE)' \
	--arch '$(subst linux/,,$(PLATFORMS))' --released $(ROOT)/$(RELEASED_BUNDLES)

.PHONY: catalog
catalog: $(TOOL_opm) ## Render catalog/ from its template, with all releases and the next one. Nothing has to be published.
	$(render_catalog) --bundle $(ROOT)/bundle --out $(ROOT)/catalog/mysql-operator/catalog.yaml
	$(TOOL_opm) validate catalog

.PHONY: catalog-promote
catalog-promote: ## Add a release to a channel (CHANNEL=fast-v0 VERSION=0.6.0).
	$(DEVCATALOG) promote --template $(ROOT)/$(CATALOG_TEMPLATE) --released $(ROOT)/$(RELEASED_BUNDLES) --channel '$(CHANNEL)' --version '$(VERSION)'
	$(MAKE) --no-print-directory catalog

.PHONY: images-bundles
images-bundles:
	@for dir in $(RELEASED_BUNDLES)/*/; do version="$$(basename "$$dir")"; $(DEVIMAGES) bundle --dir "$(ROOT)/$$dir" \
		--image "$(BUNDLE_IMAGE):v$$version" --arch '$(subst linux/,,$(PLATFORMS))' --out "$(IMAGE_DIR)/bundle-$$version.tar"; done

# This catalog is for tests, and is never published. It offers the next release in every channel, as the published
# catalog will after the promotions, so that the upgrade of a stable-v0 Subscription can be tested before the release.
.PHONY: images-olm
images-olm: $(TOOL_opm) images-bundles ## Build the bundle images and a test catalog as OCI archives in dist/images, without Docker.
	$(DEVIMAGES) bundle --dir $(ROOT)/bundle --image '$(BUNDLE_IMG)' --arch '$(subst linux/,,$(PLATFORMS))' --out '$(IMAGE_DIR)/bundle.tar'
	$(render_catalog) --bundle $(ROOT)/bundle --promoted --out $(ROOT)/_output/catalog-promoted/catalog.yaml
	$(TOOL_opm) validate _output/catalog-promoted
	$(DEVIMAGES) catalog --dir $(ROOT)/_output/catalog-promoted --image '$(CATALOG_IMG)' --arch '$(subst linux/,,$(PLATFORMS))' --out '$(IMAGE_DIR)/catalog.tar'

# NEXT is a test-only version: bundle/ with a higher number, so that a test can upgrade from this release. Its image is
# kept out of IMAGE_DIR, so it is never pushed.
NEXT := $(basename $(VERSION)).99

.PHONY: image-next
image-next:
	@rm -rf _output/next && mkdir -p _output/next && cp -r bundle _output/next/
	@sed -i 's/^\(  name: $(OLM_PACKAGE)\.v\)$(VERSION)$$/\1$(NEXT)/; s/^  version: $(VERSION)$$/  version: $(NEXT)/' _output/next/bundle/manifests/*.clusterserviceversion.yaml
	$(DEVIMAGES) bundle --dir $(ROOT)/_output/next/bundle --image '$(BUNDLE_IMAGE):v$(NEXT)' --arch "$$(go env GOARCH)" --out '$(ROOT)/_output/next/bundle.tar'

# Only stored bundles are published, never bundle/, which belongs to the next release. Operator images are pushed first,
# so that everything in the catalog can be pulled.
.PHONY: olm-push
olm-push: $(TOOL_opm) images-released images-bundles ## Publish the catalog of released versions and any missing images, without Docker (IMAGE_REGISTRY=…).
	@for archive in '$(IMAGE_DIR)'/mysql-operator-*.tar '$(IMAGE_DIR)'/bundle-*.tar; do $(DEVIMAGES) push "$$archive"; done
	@rm -rf _output/catalog
	$(render_catalog) --out $(ROOT)/_output/catalog/catalog.yaml
	$(TOOL_opm) validate _output/catalog
	$(DEVIMAGES) catalog --dir $(ROOT)/_output/catalog --image '$(CATALOG_IMG)' --arch '$(subst linux/,,$(PLATFORMS))' --out '$(IMAGE_DIR)/catalog.tar'
	$(DEVIMAGES) push --replace '$(IMAGE_DIR)/catalog.tar'

# OWN_DIR holds the bundle and the catalog for a user's own registry.
OWN_DIR := $(ROOT)/_output/own

# In the project's registry, these targets would overwrite what a release publishes.
.PHONY: own-registry
own-registry:
	@[ '$(replaces)' ] || { echo "name a registry that you can push to and your cluster can pull from: IMAGE_REGISTRY=registry.example.com/me" >&2; exit 1; }

# The committed bundle is copied with another operator image, so that operator-sdk need not be built. The digest
# ensures that no node runs an earlier build with the same tag. The annotation build tells bundles of one version apart.
.PHONY: bundle-push
bundle-push: own-registry images-push ## Push the operator's image, and a bundle that names it by digest, to your own registry (IMAGE_REGISTRY=…).
	@rm -rf '$(OWN_DIR)' && mkdir -p '$(OWN_DIR)' && cp -r bundle '$(OWN_DIR)/'
	@csv=manifests/$(notdir $(OLM_CSV)); committed=$$(sed -n 's/^ *containerImage: //p' bundle/$$csv); \
		sed "s|$$committed\$$|$(call by_digest,$(IMG_NAME),$(IMAGE_DIR)/mysql-operator.tar)|" bundle/$$csv > '$(OWN_DIR)'/bundle/$$csv
	@cat '$(OWN_DIR)'/bundle/manifests/* | sha256sum | cut -c1-16 > '$(OWN_DIR)/build'
	@sed -i "s|^\( *\)containerImage: .*|&\n\1mysql.keelson.dev/build: \"$$(cat '$(OWN_DIR)/build')\"|" '$(OWN_DIR)/bundle/manifests/$(notdir $(OLM_CSV))'
	$(DEVIMAGES) bundle --dir '$(OWN_DIR)/bundle' --image '$(BUNDLE_IMG)' --arch '$(subst linux/,,$(PLATFORMS))' --out '$(OWN_DIR)/bundle.tar'
	$(DEVIMAGES) push --replace '$(OWN_DIR)/bundle.tar'

# The earlier releases are left out, because their bundles name images in the project's registry.
.PHONY: catalog-push
catalog-push: bundle-push $(TOOL_opm) ## Also push a catalog that offers this checkout in every channel (IMAGE_REGISTRY=…).
	$(render_catalog) --bundle '$(OWN_DIR)/bundle' --promoted --only '$(VERSION)' --out '$(OWN_DIR)/catalog/catalog.yaml'
	$(TOOL_opm) validate '$(OWN_DIR)/catalog'
	$(DEVIMAGES) catalog --dir '$(OWN_DIR)/catalog' --image '$(CATALOG_IMG)' --arch '$(subst linux/,,$(PLATFORMS))' --out '$(OWN_DIR)/catalog.tar'
	$(DEVIMAGES) push --replace '$(OWN_DIR)/catalog.tar'

olm_install = KUBECONTEXT='$(KUBECONTEXT)' hack/olm-install

# The cluster is checked first, because building the images can take minutes.
.PHONY: olm-install
olm-install: own-registry ## Push the images to your registry, subscribe to their catalog and wait for the operator (IMAGE_REGISTRY=…).
	@$(olm_install) check '$(VERSION)' '$(PREVIOUS)'
	$(MAKE) --no-print-directory catalog-push
	@$(olm_install) subscribe '$(VERSION)' "$(call by_digest,$(CATALOG_IMAGE),$(OWN_DIR)/catalog.tar)" "$$(cat '$(OWN_DIR)/build')"

.PHONY: bundle-build
bundle-build: docker-daemon ## Build the bundle's image with Docker.
	docker build -f bundle.Dockerfile -t '$(BUNDLE_IMG)' .

.PHONY: catalog-build
catalog-build: docker-daemon ## Build the catalog's image with Docker.
	docker build -f catalog.Dockerfile --build-arg OPM_IMAGE='$(OPM_IMAGE)' -t '$(CATALOG_IMG)' .

# toolbox NAME IMAGE PROGRAMS loads an image with BusyBox and the programs (NAME=FILE …) into the development cluster.
toolbox = $(DEVIMAGES) toolbox --image '$(2)' $(addprefix --program ,$(3)) --out '$(ROOT)/_output/$(1).tar' && \
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) load '$(ROOT)/_output/$(1).tar'

.PHONY: cluster-olm
cluster-olm: $(TOOL_olm) $(TOOL_opm) $(TOOL_grpc-health-probe) ## Install OLM into the development cluster.
	$(call toolbox,olm,$(OLM_TEST_IMAGE),$(foreach program,olm catalog cpb copy-content,$(program)=$(dir $(TOOL_olm))$(program)))
	$(call toolbox,opm,$(OPM_TEST_IMAGE),opm=$(TOOL_opm) grpc_health_probe=$(TOOL_grpc-health-probe))
	@echo "waiting for OLM"
	@export KUBECONFIG="$$($(DEVCLUSTER) $(DEVCLUSTER_FLAGS) kubeconfig)" PATH="$$($(DEVCLUSTER) $(DEVCLUSTER_FLAGS) kubernetes --bin):$$PATH"; \
	crds="$$(go list -C tools/olm -f '{{.Dir}}' github.com/operator-framework/api/crds)"; \
	kubectl apply --server-side -f "$$crds" && kubectl wait --for=condition=Established --timeout=60s -f "$$crds" && \
	sed 's|OLM_IMAGE|$(OLM_TEST_IMAGE)|; s|OPM_IMAGE|$(OPM_TEST_IMAGE)|' test/devcluster/olm.yaml | kubectl apply --server-side -f - && \
	kubectl -n olm rollout status deployment --timeout=300s

.PHONY: cluster-load-sdk
cluster-load-sdk: $(TOOL_operator-sdk)
	$(call toolbox,scorecard,$(SCORECARD_IMAGE),scorecard-test=$(dir $(TOOL_operator-sdk))scorecard-test)
	$(call toolbox,untar,$(UNTAR_IMAGE))
	$(call toolbox,gunzip,$(GUNZIP_IMAGE))

.PHONY: test-olm
test-olm: DEVCLUSTER_NAME = olm
test-olm: $(TOOL_gotestsum) $(TOOL_operator-sdk) ## Test scorecard, install, upgrades, uninstall and reinstall with a real OLM (root, 30 minutes).
	E2E_CATALOG_IMAGE='$(CATALOG_IMG)' E2E_BUNDLE_IMAGE='$(BUNDLE_IMAGE)' E2E_NEXT='$(NEXT)' E2E_OPERATOR_SDK='$(TOOL_operator-sdk)' \
		hack/on-olm '$(DEVCLUSTER_NAME)' bash -euo pipefail -c '$(MAKE) --no-print-directory scorecard; $(call gotest,test-olm,.,-tags e2e$(comma)olm -count=1 -failfast -timeout 90m -run "$(or $(TESTS),^TestOLM)" ./test/e2e)'
	@[ '$(SKIP_TESTS)' ] || grep -q '"Action":"pass",.*"Test":"TestOLM' $(RESULTS)/test-olm.jsonl || { echo "test-olm: no test has run" >&2; exit 1; }
