# Tests and measurements on a real Kubernetes. Without E2E_KUBECONFIG they bring up the development cluster.

E2E_KUBECONFIG ?=
E2E_MYSQL_VERSION ?=
# E2E_STORAGE_CLASS is one that enforces sizes and allows growth, where the default one does not.
E2E_STORAGE_CLASS ?=
# RUNS is how often a benchmark measures.
RUNS ?= 5
# PEER_RUNS is how often Group Replication is measured beside a MySQLCluster: each of its failovers takes a minute.
PEER_RUNS ?= $(RUNS)
# FAULTS picks some of what bench-failover measures: FAULTS="planned|asked_for".
FAULTS ?=

# on_cluster COMMANDS: brings up the development cluster with the operator on it, unless another is named, then runs them.
on_cluster = hack/on-cluster '$(DEVCLUSTER_NAME)' bash -euo pipefail -c '$(1)'

##@ On a real Kubernetes

.PHONY: quickstart
quickstart: ## From nothing to a replicating MySQL cluster (KUBECONTEXT=… IMAGE_REGISTRY=… for a cluster you have).
	KUBECONTEXT='$(KUBECONTEXT)' IMAGE_REGISTRY='$(if $(KUBECONTEXT),$(IMAGE_REGISTRY))' hack/quickstart

.PHONY: e2e-core
e2e-core: $(TOOL_gotestsum) ## One end-to-end test for each promise of the README.
	$(call on_cluster,$(call gotest,e2e-core,.,-tags e2e -count=1 -timeout 30m -run "^TestCore" ./test/e2e))

.PHONY: e2e
e2e: $(if $(E2E_KUBECONFIG),,test-devcluster) $(TOOL_gotestsum) ## Every end-to-end test, and first what the development cluster promises, when that is used.
	$(call on_cluster,$(call gotest,e2e,.,-tags e2e -count=1 -timeout 150m ./test/e2e))

.PHONY: chaos
chaos: $(TOOL_gotestsum) ## Faults of servers, disks, nodes, network and control plane, one after the other, under load (more than an hour).
	$(call on_cluster,$(call gotest,chaos,.,-tags e2e -count=1 -timeout 150m -run "^Test(Primary|Chaos|Clones|Outages|Nodes|DeadNode|Disks|Servers)" ./test/e2e))

.PHONY: evidence
evidence: ## Print for how long nobody could write in the last run of e2e or chaos, beside the bars, for docs/benchmarks.md.
	@echo '| what happened | acknowledged | longest pause | bar |'
	@echo '|---|---|---|---|'
	@sed -n 's/.*_test.go:[0-9]*: \(| .* |\)\\n"}$$/\1/p' $(or $(wildcard $(RESULTS)/e2e.jsonl $(RESULTS)/chaos.jsonl),/dev/null)

# KILLS is how often `make soak` kills.
KILLS ?= 200
# With ACCOUNTS=0 the clients of soak and benchmarks leave accounts alone. Those who change them hold up the others while a replica is lost (ADR 0020).
export ACCOUNTS ?= 1

# With two operators, one of which is killed now and then.
.PHONY: soak
soak: export OVERLAY = production
soak: ## Hit instances at random under load until KILLS=200 were killed: no acknowledged write may be lost. Ctrl-C ends it.
	$(call on_cluster,KILLS=$(KILLS) go test -tags e2e -count=1 -timeout 0 -v -run "^TestSoak$$" ./test/e2e)

.PHONY: bench-bootstrap
bench-bootstrap: ## Time from apply to Ready, next to a bare StatefulSet (RUNS=…).
	$(call on_cluster,RUNS=$(RUNS) go test -tags bench -count=1 -timeout 120m -v -run "^TestBootstrap$$" ./test/bench)

.PHONY: bench-failover
bench-failover: ## For how long nobody can write when a primary fails, next to Group Replication (RUNS=…, PEER_RUNS=…, FAULTS=…).
	$(call on_cluster,RUNS=$(RUNS) PEER_RUNS=$(PEER_RUNS) go test -tags bench -count=1 -timeout 0 -v -run "^TestFailover$$/($(FAULTS))" ./test/bench)

.PHONY: bench-switchover
bench-switchover: ## For how long one client cannot write when another primary is asked for, step by step (RUNS=…).
	$(call on_cluster,RUNS=$(RUNS) go test -tags bench -count=1 -timeout 0 -v -run "^TestSwitchover$$" ./test/bench)

.PHONY: bench-commit
bench-commit: ## What a commit takes, next to other ways to replicate (RUNS=…).
	$(call on_cluster,RUNS=$(RUNS) go test -tags bench -count=1 -timeout 0 -v -run "^TestCommit$$" ./test/bench)

.PHONY: bench-rejoin
bench-rejoin: ## Until an old primary is in sync again, next to a clone, at two sizes of data (RUNS=…).
	$(call on_cluster,RUNS=$(RUNS) go test -tags bench -count=1 -timeout 0 -v -run "^TestRejoin$$" ./test/bench)

.PHONY: cluster-kubeconfig
cluster-kubeconfig:
	@$(DEVCLUSTER) --name '$(DEVCLUSTER_NAME)' kubeconfig

.PHONY: cluster-bin
cluster-bin:
	@$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) kubernetes --bin

.PHONY: cluster-kubernetes
cluster-kubernetes:
	@$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) kubernetes

# The version that the MySQL tree of this machine really holds.
.PHONY: mysql-version
mysql-version:
	@"$$($(DEVCLUSTER) mysql-bin --series '$(MYSQL_SERIES)')/mysqld" --no-defaults --version | sed -E 's/.*Ver ([0-9]+\.[0-9]+\.[0-9]+).*/\1/'

.PHONY: version
version:
	@echo $(VERSION)
