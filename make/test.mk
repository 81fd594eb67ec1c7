# Tests. Each run leaves its events in _output/test/*.jsonl, from which .ci/run counts.

RESULTS := _output/test
# FUZZTIME is how long each fuzz target runs.
FUZZTIME ?= 30s
# FUZZED are the packages whose fuzz targets run.
FUZZED ?= ./...

# gotest NAME DIRECTORY ARGUMENTS
gotest = mkdir -p $(RESULTS) && cd $(2) && $(TOOL_gotestsum) --format pkgname --format-hide-empty-pkg --jsonfile $(ROOT)/$(RESULTS)/$(1).jsonl -- $(3)

# KEELSON_S3_SERVER is the versitygw binary that tests start as their S3 server.
test-unit test-mysql: export KEELSON_S3_SERVER ?= $(TOOL_versitygw)

##@ Test

.PHONY: test
test: test-unit test-modules e2e-core ## Unit tests, tests on real mysqld and a real API server, and each promise of the README on a real cluster.
	@echo "test: passed"

# kube-apiserver, etcd and mysqld are real; test/devcluster builds them once per machine. The package that takes longest is the first: its tests wait
# for servers while others compute.
.PHONY: test-unit
test-unit: $(TOOL_gotestsum) $(TOOL_versitygw) ## Tests of the product's module.
	assets="$${KUBEBUILDER_ASSETS:-$$($(DEVCLUSTER) assets)}"; mysql="$${KEELSON_MYSQL_BIN:-$$($(DEVCLUSTER) mysql-bin --series '$(MYSQL_SERIES)')}"; \
	export KUBEBUILDER_ASSETS="$$assets" KEELSON_MYSQL_BIN="$$mysql"; \
	$(call gotest,unit,.,-race -shuffle=on -timeout 40m ./internal/instance/instancetest ./...)
	@$(MAKE) --no-print-directory fuzz FUZZED=./internal/gtid FUZZTIME=1x # so that the nightly workflow runs only what CI ran

# MYSQL_TESTED are the packages whose tests ask a real mysqld.
MYSQL_TESTED := ./internal/gtid ./internal/mycnf ./internal/mysql/... ./internal/pki ./internal/instance/...
# TESTS is a pattern of names, for fewer of them.
TESTS ?=

.PHONY: test-mysql
test-mysql: $(TOOL_gotestsum) $(TOOL_versitygw) ## Of the unit tests those on a real mysqld, which may be one of the other series (MYSQL_SERIES=8.4).
	mysql="$${KEELSON_MYSQL_BIN:-$$($(DEVCLUSTER) mysql-bin --series '$(MYSQL_SERIES)')}"; export KEELSON_MYSQL_BIN="$$mysql"; \
	$(call gotest,mysql-$(MYSQL_SERIES),.,-shuffle=on -timeout 40m $(if $(TESTS),-run '$(TESTS)') $(MYSQL_TESTED))

.PHONY: test-modules
test-modules: $(TOOL_gotestsum) ## Unit tests of the modules below test/.
	$(foreach module,$(filter-out .,$(MODULES)),( $(call gotest,$(notdir $(module)),$(module),-race -shuffle=on -timeout 30m ./...) );)

# SEEDS is how many scenarios are played, beginning with SEED. A scenario that fails is told with as few faults as it needs.
SEEDS ?= 100000
SEED ?= 0

.PHONY: simulate
simulate: ## Play SEEDS=100000 scenarios of faults against the planner.
	go test -count=1 -timeout 0 -v -run '^TestSimulation$$' ./internal/planner/plannertest -seeds $(SEEDS) -seed $(SEED)

# Where the planner decides who may lead and who counts, a test must notice every wrong condition. A mistake that makes no
# difference is no exception: its condition says too much.
MUTATED := election failover switchover members acklist primary detection adopt repair cooldown
MUTATE := $(ROOT)/_output/mutate

.PHONY: mutate
mutate: ## Turn each condition of elections and of the in-sync set around: a test must notice.
	@rm -rf $(MUTATE) && mkdir -p $(MUTATE)
	go run ./hack/mutate $(MUTATE) internal/planner $(MUTATED:%=%.go)
	go test -c -vet=off -overlay $(MUTATE)/overlay.json -o $(MUTATE)/test ./internal/planner
	cd internal/planner && $(MUTATE)/test >$(MUTATE)/log || { cat $(MUTATE)/log; exit 1; }
	@cd internal/planner && seq "$$(wc -l <$(MUTATE)/mutants)" | xargs -P "$$(getconf _NPROCESSORS_ONLN)" -I% sh -c \
		'if MUTANT=% $(MUTATE)/test -test.failfast -test.timeout=1m >/dev/null 2>&1; then sed -n %p $(MUTATE)/mutants; fi' >$(MUTATE)/survivors
	@echo "$$(wc -l <$(MUTATE)/mutants) mistakes, $$(wc -l <$(MUTATE)/survivors) of them unnoticed"
	@! grep . $(MUTATE)/survivors

# COVERED is how many percent of the planner's statements its tests must reach.
COVERED := 95

.PHONY: cover-planner
cover-planner: ## Show that the planner's tests reach its statements.
	@mkdir -p _output
	go test -count=1 -coverpkg=./internal/planner -coverprofile=_output/planner.cover ./internal/planner ./internal/planner/plannertest
	@go tool cover -func=_output/planner.cover | awk '$$3 + 0 < 80 && !/^total/ {print} \
		/^total/ {print "the planner is covered to " $$3 ", at least $(COVERED)% are wanted"; exit $$3 + 0 < $(COVERED)}'

# go list cannot name fuzz targets; go test -list does.
.PHONY: fuzz
fuzz: ## Run every fuzz target for FUZZTIME; targets are found, not listed.
	go test -list '^Fuzz' $(FUZZED) | awk '/^Fuzz/ {names[n++] = $$1; next} $$1 == "ok" {for (i = 0; i < n; i++) print $$2, names[i]; n = 0}' | \
	while read -r package name; do \
		echo "== $$package $$name"; \
		go test -run '^$$' -fuzz "^$$name\$$" -fuzztime $(FUZZTIME) "$$package" </dev/null; \
	done
