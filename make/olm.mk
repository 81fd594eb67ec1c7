# What the Operator Lifecycle Manager installs from: the bundle of this release, and the catalog of all releases.
# docs/development/releasing.md says how they are used.

OLM_PACKAGE := keelson-mysql-operator
OLM_CSV := config/manifests/bases/$(OLM_PACKAGE).clusterserviceversion.yaml
OLM_CHANNELS := candidate-v0,fast-v0,stable-v0
OLM_DEFAULT_CHANNEL := $(shell sed -n 's/^ *defaultChannel: *//p' catalog/templates/basic.yaml)
# The first OpenShift on the Kubernetes that the bundle asks for (minKubeVersion); a test compares them.
OLM_OPENSHIFT := v4.17
# Versions of MySQL whose images a mirror has to hold: those that were run.
OLM_MYSQL := 9.7.4
BUNDLE_IMG ?= $(BUNDLE_IMAGE):v$(VERSION)
# The catalog's tag moves with each release and promotion: a cluster hears of them only by looking at the same tag again.
CATALOG_IMG ?= $(CATALOG_IMAGE):v$(firstword $(subst ., ,$(VERSION)))
# USE_IMAGE_DIGESTS=true names every image by its digest, as a release must. The images have to be in their registry.
USE_IMAGE_DIGESTS ?= false
comma := ,

# olm_mysql is the variable by which the operator is told the image of a version of MySQL.
olm_mysql = {"name": "RELATED_IMAGE_MYSQL_$(subst .,_,$(1))"$(comma) "value": "$(MYSQL_IMAGE):$(1)"}

# olm_kustomization gives the manifests the names of this run's images, in a file of its own under _output.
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
bundle: manifests $(TOOL_operator-sdk) $(TOOL_kustomize) ## Write bundle/, from which OLM installs this release (USE_IMAGE_DIGESTS=true for a release).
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

# The command exits with 0 in spite of warnings; they are what a reviewer of a catalog sends a bundle back for.
.PHONY: lint-bundle
lint-bundle: $(TOOL_operator-sdk) ## Judge bundle/ as OperatorHub does: neither errors nor warnings.
	@mkdir -p _output
	$(TOOL_operator-sdk) bundle validate ./bundle --select-optional suite=operatorframework --optional-values=k8s-version=1.37 2>&1 | tee _output/bundle.log
	@! grep -iE 'level=(warn|error)' _output/bundle.log >/dev/null

.PHONY: scorecard
scorecard: $(TOOL_operator-sdk) ## Run the scorecard's tests of bundle/ in pods of the cluster of your KUBECONFIG.
	$(TOOL_operator-sdk) scorecard ./bundle --wait-time 180s --untar-image '$(UNTAR_IMAGE)'

# RELEASED_BUNDLES has the bundle of every release as it is published. None ever changes: docs/adr/0021-immutable-released-bundles.md.
RELEASED_BUNDLES := test/olm/bundles

# Judged before it is kept: an image by its tag can be changed behind a mirror's back.
.PHONY: bundle-release
bundle-release: ## Keep the bundle of this release, with every image by digest. The images have to be in their registry.
	@[ ! -e '$(RELEASED_BUNDLES)/$(VERSION)' ] || { echo "$(VERSION) is released, and its bundle never changes" >&2; exit 1; }
	@rm -rf _output/bundle && mkdir -p _output && cp -r bundle _output/bundle
	$(MAKE) --no-print-directory bundle USE_IMAGE_DIGESTS=true
	sed -i 's/^\( *createdAt:\).*/\1 "'"$$(date -u +%Y-%m-%dT00:00:00Z)"'"/' bundle/manifests/*.clusterserviceversion.yaml
	$(MAKE) --no-print-directory lint-bundle
	cd test/olm && go test -count=1 ./... -run '^(TestImages|TestValidators|TestCommunityPipeline)$$' -release
	mv bundle '$(RELEASED_BUNDLES)/$(VERSION)' && mv _output/bundle bundle
	$(MAKE) --no-print-directory catalog

# Earlier releases by their commits. Tests upgrade from them, and `make olm-push` publishes them.
RELEASED := 0.1.0=24601ab 0.2.0=1bd0e48

.PHONY: images-released
images-released: $(foreach release,$(RELEASED),$(IMAGE_DIR)/mysql-operator-$(firstword $(subst =, ,$(release))).tar) ## Write the operator's image of earlier releases, from their commits.

# A release does not change, so its image is made once. IMG and PLATFORMS reach the earlier Makefile by their names.
$(IMAGE_DIR)/mysql-operator-%.tar:
	hack/at-commit '$(patsubst $*=%,%,$(filter $*=%,$(RELEASED)))' $(MAKE) --no-print-directory images-operator VERSION='$*' IMAGE_DIR='$(IMAGE_DIR)/released' PLATFORMS='$(PLATFORMS)'
	@mv '$(IMAGE_DIR)/released/mysql-operator.tar' '$@' && rmdir '$(IMAGE_DIR)/released'

CATALOG_TEMPLATE := catalog/templates/basic.yaml
DEVCATALOG = go run -C test/devcluster ./cmd/catalog
# render_catalog writes a catalog of what is released; with --bundle also of the release in the making.
render_catalog = $(DEVCATALOG) render --opm $(TOOL_opm) --template $(ROOT)/$(CATALOG_TEMPLATE) --icon $(ROOT)/docs/icon.svg --image '$(BUNDLE_IMAGE)' \
	--arch '$(subst linux/,,$(PLATFORMS))' --released $(ROOT)/$(RELEASED_BUNDLES)

.PHONY: catalog
catalog: $(TOOL_opm) ## Write catalog/, which offers all releases and the next one, from its template and the bundles. Nothing has to be published.
	$(render_catalog) --bundle $(ROOT)/bundle --out $(ROOT)/catalog/mysql-operator/catalog.yaml
	$(TOOL_opm) validate catalog

.PHONY: catalog-promote
catalog-promote: ## Offer a release to those who follow a channel (CHANNEL=fast-v0 VERSION=0.2.0).
	$(DEVCATALOG) promote --template $(ROOT)/$(CATALOG_TEMPLATE) --released $(ROOT)/$(RELEASED_BUNDLES) --channel '$(CHANNEL)' --version '$(VERSION)'
	$(MAKE) --no-print-directory catalog

# With the program opm, which is for one architecture, a catalog's image can serve itself; OLM needs that before 0.33.
CATALOG_SERVES ?= --opm $(TOOL_opm)
CATALOG_ARCH ?= $$(go env GOARCH)

.PHONY: images-bundles
images-bundles:
	@for dir in $(RELEASED_BUNDLES)/*/; do version="$$(basename "$$dir")"; $(DEVIMAGES) bundle --dir "$(ROOT)/$$dir" \
		--image "$(BUNDLE_IMAGE):v$$version" --arch '$(subst linux/,,$(PLATFORMS))' --out "$(IMAGE_DIR)/bundle-$$version.tar"; done

.PHONY: images-olm
images-olm: $(TOOL_opm) images-bundles ## Write the images of all bundles and of the catalog as OCI archives into dist/images, without Docker.
	$(DEVIMAGES) bundle --dir $(ROOT)/bundle --image '$(BUNDLE_IMG)' --arch '$(subst linux/,,$(PLATFORMS))' --out '$(IMAGE_DIR)/bundle.tar'
	$(DEVIMAGES) catalog --dir $(ROOT)/catalog/mysql-operator $(CATALOG_SERVES) --image '$(CATALOG_IMG)' --arch "$(CATALOG_ARCH)" --out '$(IMAGE_DIR)/catalog.tar'

# NEXT is a release that will never be: bundle/ under another version, so that a test can upgrade from this one. It is kept away from what is pushed.
NEXT := $(basename $(VERSION)).99

.PHONY: image-next
image-next:
	@rm -rf _output/next && mkdir -p _output/next && cp -r bundle _output/next/
	@sed -i 's/^\(  name: $(OLM_PACKAGE)\.v\)$(VERSION)$$/\1$(NEXT)/; s/^  version: $(VERSION)$$/  version: $(NEXT)/' _output/next/bundle/manifests/*.clusterserviceversion.yaml
	$(DEVIMAGES) bundle --dir $(ROOT)/_output/next/bundle --image '$(BUNDLE_IMAGE):v$(NEXT)' --arch "$$(go env GOARCH)" --out '$(ROOT)/_output/next/bundle.tar'

# What is published comes from the bundles that are kept, never from bundle/, which is the next release's. The operator comes first: what is
# offered can be pulled.
.PHONY: olm-push
olm-push: $(TOOL_opm) images-released images-bundles ## Publish the catalog of what is released, and what it offers if that is not there yet, without Docker (IMAGE_REGISTRY=…).
	@for archive in '$(IMAGE_DIR)'/mysql-operator-*.tar '$(IMAGE_DIR)'/bundle-*.tar; do $(DEVIMAGES) push "$$archive"; done
	@rm -rf _output/catalog
	$(render_catalog) --out $(ROOT)/_output/catalog/catalog.yaml
	$(TOOL_opm) validate _output/catalog
	$(DEVIMAGES) catalog --dir $(ROOT)/_output/catalog --image '$(CATALOG_IMG)' --arch '$(subst linux/,,$(PLATFORMS))' --out '$(IMAGE_DIR)/catalog.tar'
	$(DEVIMAGES) push --replace '$(IMAGE_DIR)/catalog.tar'

# In the project's registry it would take the place of the bundle that a release publishes.
.PHONY: bundle-push
bundle-push: bundle ## Publish the bundle of this checkout in a registry of yours, to be tried with operator-sdk (IMAGE_REGISTRY=…).
	$(DEVIMAGES) bundle --dir $(ROOT)/bundle --image '$(BUNDLE_IMG)' --arch '$(subst linux/,,$(PLATFORMS))' --out '$(IMAGE_DIR)/bundle.tar'
	@[ '$(replaces)' ] || { echo "bundle-push: name a registry of yours: IMAGE_REGISTRY=registry.example.com/me" >&2; exit 1; }
	$(DEVIMAGES) push $(replaces) '$(IMAGE_DIR)/bundle.tar'

.PHONY: bundle-build
bundle-build: docker-daemon ## Build the bundle's image with Docker.
	docker build -f bundle.Dockerfile -t '$(BUNDLE_IMG)' .

.PHONY: catalog-build
catalog-build: docker-daemon ## Build the catalog's image with Docker.
	docker build -f catalog.Dockerfile --build-arg OPM_IMAGE='$(OPM_IMAGE)' -t '$(CATALOG_IMG)' .

# OLM_DIR is a folder with the Operator Lifecycle Manager itself. docs/development/releasing.md says how to make one.
OLM_DIR ?=

.PHONY: test-olm
ifeq ($(OLM_DIR),)
test-olm: ## Scorecard, bundles and catalog with a real OLM: install, upgrade, uninstall, install again (OLM_DIR=…, root, 30 minutes).
	@echo "test-olm: SKIPPED, since OLM is no part of this repository: set OLM_DIR to a folder that has it (docs/development/releasing.md says how to make one)"
else
test-olm: DEVCLUSTER_NAME = olm
test-olm: $(TOOL_gotestsum) $(TOOL_operator-sdk)
	E2E_CATALOG_IMAGE='$(CATALOG_IMG)' E2E_BUNDLE_IMAGE='$(BUNDLE_IMAGE)' E2E_NEXT='$(NEXT)' E2E_OPERATOR_SDK='$(TOOL_operator-sdk)' \
		hack/on-olm '$(DEVCLUSTER_NAME)' '$(OLM_DIR)' bash -euo pipefail -c '$(MAKE) --no-print-directory scorecard; $(call gotest,test-olm,.,-tags e2e$(comma)olm -count=1 -timeout 60m -run "^TestOLM" ./test/e2e)'
endif
