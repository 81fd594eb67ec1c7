// SPDX-License-Identifier: Apache-2.0

package naming

// AnnotationVerifyImport on a MySQLCluster starts a new comparison with the source whenever its value changes.
const AnnotationVerifyImport = Group + "/verify-import"

// OwnerImport is the field owner of status.import and of the objects that an import needs.
const OwnerImport = "mysql-operator/import"

// Keys of the Secret in spec.import.source.secretRef.
const (
	KeySourceUsername = "username"
	KeySourcePassword = "password"
)

// AccountImporter exists from the copy of an import to its end. It applies the last changes to accounts and events
// after the cutover. Like AccountLoader, it counts as a client.
const AccountImporter = "keelson-importer"

// TableImport is a table in the schema mysql that exists for as long as AccountImporter.
const TableImport = "keelson_import"

// SecretImporter returns the name of the Secret with KeyImporterPassword; compare SecretLoader.
func SecretImporter(cluster string) string { return cluster + ".importer" }

// KeyImporterPassword is the key of the Secret SecretImporter.
const KeyImporterPassword = "importer-password"

// ImporterPassword derives the password of AccountImporter from the password of AccountClone, as BackupPassword does.
func ImporterPassword(clonePassword string) string {
	return derivedPassword(clonePassword, AccountImporter)
}
