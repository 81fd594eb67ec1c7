// SPDX-License-Identifier: Apache-2.0

// Package timezone generates the content of MySQL's time zone tables from Go's time zone database, because an image
// may have neither /usr/share/zoneinfo nor mysql_tzinfo_to_sql.
package timezone
