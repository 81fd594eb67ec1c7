// SPDX-License-Identifier: Apache-2.0

package mysql

// nativeKeysTable is an empty table that records that InnoDB enforces the foreign keys of the data (ADR 0109).
const nativeKeysTable = "keelson_native_foreign_keys"

// NativeKeysFile is the file, relative to the data directory, that exists if the data has that record.
const NativeKeysFile = "mysql/" + nativeKeysTable + ".ibd"

// RecordNativeKeys returns the statement that makes the record. Run it without a binlog.
func RecordNativeKeys() string { return createRecord(nativeKeysTable) }
