# The same statements run on an instance and on a plain mysqld. See docs/development/plain-tests.md.

# FILES and SHAPES are patterns that select files of MySQL's test suite, and generated shapes.
FILES ?=
SHAPES ?=
# SIZES are the memory limits of the shapes, in MiB.
SIZES ?= 512,1024,4096

PLAIN_OUTPUTS := $(ROOT)/_output/plain
export_suite = suite="$${KEELSON_MYSQL_SUITE:-$$($(DEVCLUSTER) mysql-suite)}"; export KEELSON_MYSQL_SUITE="$$suite"
# The files of the suite come from outside the project, so they run without a network.
PLAIN_FLAGS = -tags e2e -count=1 -parallel 1 -timeout 90m -exec $(ROOT)/hack/loopback-only ./internal/instance/instancetest
# plain_test NAME PATTERN
plain_test = rm -rf $(PLAIN_OUTPUTS)/$(1); mkdir -p $(PLAIN_OUTPUTS)/$(1); $(default_mysql_bin); status=0; \
	( $(call gotest,plain-$(1),.,$(PLAIN_FLAGS) -run '$(2)' -artifacts -outputdir $(PLAIN_OUTPUTS)/$(1) \
		-plain.files '$(FILES)' -plain.shapes '$(SHAPES)' -plain.sizes '$(SIZES)' -plain.seed '$(SEED)') ) || status=$$?; \
	grep -aoE 'total of [^\\]*' $(RESULTS)/plain-$(1).jsonl || true; exit $$status

##@ Test

.PHONY: test-plain
test-plain: test-plain-suite test-plain-shapes ## Compare the answers of an instance with those of a plain mysqld (root).

.PHONY: test-plain-suite
test-plain-suite: $(TOOL_gotestsum)
	$(export_suite); $(call plain_test,suite,^TestPlainSuite)

.PHONY: test-plain-shapes
test-plain-shapes: $(TOOL_gotestsum)
	$(call plain_test,shapes,^TestPlainShapes)

.PHONY: test-relay
test-relay: $(TOOL_gotestsum) ## Run mysql_client_test and the files of test-plain through the relay, and move 300 generated sessions.
	$(export_suite); $(default_mysql_bin); \
	$(call gotest,relay,.,-tags e2e -count=1 -timeout 40m -exec $(ROOT)/hack/loopback-only $(if $(TESTS),-run '$(TESTS)') ./internal/mysql/relay -seeds 300)

.PHONY: select-plain
select-plain: ## Select the files of MySQL's test suite that test-plain runs.
	$(export_suite); $(call mysql_bin,KEELSON_MYSQL_BIN,9.7); go test $(PLAIN_FLAGS) -v -run '^TestPlainSuite' -plain.select
