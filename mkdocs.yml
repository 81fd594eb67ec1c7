# `make site` builds the manual, and `mkdocs serve` previews it.
# The site loads nothing from other hosts. Web fonts, repo_url and Mermaid would each make the theme do so.
site_name: Keelson MySQL Operator
site_dir: _output/site
theme:
  name: material
  font: false
  features: [navigation.tabs, search.highlight]
hooks: [hack/site/hooks.py]
extra:
  source_url: https://github.com/keelson-dev/mysql-operator/blob/main
markdown_extensions:
- pymdownx.highlight
- pymdownx.superfences
- toc: {permalink: true}
nav:
- Start:
  - README.md
  - tutorial.md
  - installation.md
- Use:
  - connecting.md
  - change-data-capture.md
  - users.md
  - sharing.md
  - initial-sql.md
  - tls.md
  - configuration.md
  - sizing.md
  - high-availability.md
  - verification.md
  - read-replicas.md
  - router.md
  - gitops.md
  - platforms.md
- Operate:
  - updates.md
  - upgrades.md
  - rehearsal.md
  - maintenance.md
  - schema-changes.md
  - autopilot.md
  - advice.md
  - indexes.md
- Back up:
  - backup.md
  - restore.md
  - staging.md
  - import.md
  - sites.md
  - undo.md
  - backup-storage.md
  - snapshots.md
- Observe:
  - monitoring.md
  - troubleshooting.md
  - queries.md
  - diagnosis.md
  - audit.md
- Reference:
  - reference/api.md
  - reference/api-versions.md
  - reference/conditions.md
  - reference/operations.md
  - reference/updates.md
  - reference/accounts.md
  - reference/sites.md
  - reference/failover.md
  - reference/router.md
  - reference/imports.md
  - reference/restores.md
  - reference/table-restores.md
  - reference/autopilot.md
  - reference/network.md
  - reference/olm.md
  - reference/alerts.md
  - reference/events.md
  - reference/metrics.md
  - reference/config.md
  - reference/kubectl-mysql.md
  - reference/operator-flags.md
  - reference/labels-annotations.md
  - reference/webhooks.md
  - reference/backups.md
  - reference/backup-format.md
  - reference/logical-copies.md
  - reference/compatibility.md
  - reference/glossary.md
  - benchmarks.md
  - capability-levels.md
- Development:
  - development/architecture.md
  - development/imports.md
  - development/ha-protocol.md
  - development/lifecycle.md
  - development/scenarios.md
  - development/dev-cluster.md
  - development/heavy-tests.md
  - development/copy-tests.md
  - development/plain-tests.md
  - development/releasing.md
  - adr/README.md
