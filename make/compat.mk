# The records of earlier releases, against which test/compat and cmd/manager check the current code.

##@ Compatibility

# The recorder is copied into the release's checkout, so that it reads that release's code.
.PHONY: release-record
release-record: ## Record the public surface of a release that RELEASED lists (VERSION=0.2.0).
	@[ -n '$(filter $(VERSION)=%,$(RELEASED))' ] || { echo "add $(VERSION)=<commit> to RELEASED in make/olm.mk first" >&2; exit 1; }
	hack/at-commit '$(patsubst $(VERSION)=%,%,$(filter $(VERSION)=%,$(RELEASED)))' sh -ec 'rm -rf test/compat; cp -r "$$0" test/compat; \
		go build -trimpath -o manager ./cmd/manager; go run -trimpath ./test/compat/record ./manager "$$0/testdata/$(VERSION)"' '$(ROOT)/test/compat'
