// SPDX-License-Identifier: Apache-2.0

// Package collector exports the metrics of mysqld: those of Prometheus's mysqld_exporter under the same names, and the
// statement statistics of the clients. It reads them on its own connection, and only when it is scraped (ADR 0048).
package collector
