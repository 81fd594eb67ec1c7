# The records of earlier releases, against which test/compat and cmd/manager check the current code.

##@ Compatibility

# The recorder is copied into the release's checkout, so that it reads that release's code. The release must have the
# package layout of this checkout.
.PHONY: release-record
release-record: ## Record the public surface of a release that RELEASED lists (VERSION=…).
	@[ -n '$(filter $(VERSION)=%,$(RELEASED))' ] || { echo "add $(VERSION)=<commit> to RELEASED in make/olm.mk first" >&2; exit 1; }
	hack/at-commit '$(patsubst $(VERSION)=%,%,$(filter $(VERSION)=%,$(RELEASED)))' sh -ec 'rm -rf test/compat; cp -r "$$0" test/compat; \
		go build -trimpath -o manager ./cmd/manager; go run -trimpath ./test/compat/record ./manager "$$0/testdata/$(VERSION)"' '$(ROOT)/test/compat'

# RELEASED_BACKUPS contains the backup store that each release wrote. These never change.
RELEASED_BACKUPS := internal/instance/instancetest/testdata/backups

# The recorder is copied into the release's checkout, so that it runs that release's backup code and test harness.
# It too needs the package layout of this checkout.
.PHONY: release-backups
release-backups: ## Record a backup store with the code of a release that RELEASED lists (VERSION=…).
	@[ -n '$(filter $(VERSION)=%,$(RELEASED))' ] || { echo "add $(VERSION)=<commit> to RELEASED in make/olm.mk first" >&2; exit 1; }
	@[ ! -e '$(RELEASED_BACKUPS)/$(VERSION)' ] || { echo "$(RELEASED_BACKUPS)/$(VERSION) exists, and the backups of a release never change" >&2; exit 1; }
	mysql="$${KEELSON_MYSQL_BIN:-$$($(DEVCLUSTER) mysql-bin --series '$(MYSQL_SERIES)')}"; export KEELSON_MYSQL_BIN="$$mysql"; \
	hack/at-commit '$(patsubst $(VERSION)=%,%,$(filter $(VERSION)=%,$(RELEASED)))' sh -ec 'cd internal/instance/instancetest; \
		cp "$$0/backup_record_test.go" "$$0/backup_release_test.go" .; \
		go test -tags record -count=1 -v -run "^TestRecordBackups$$" . -into "$$1"' \
		'$(ROOT)/internal/instance/instancetest' '$(ROOT)/$(RELEASED_BACKUPS)/$(VERSION)'
