// SPDX-License-Identifier: Apache-2.0

// Package hosts maintains the addresses of a cluster's instances in /etc/hosts, which mysqld consults before DNS.
package hosts
