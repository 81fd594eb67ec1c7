// SPDX-License-Identifier: Apache-2.0

package naming

const (
	// LabelUser names the MySQLUser that a Secret was written for.
	LabelUser = Group + "/user"
	// LabelClusterNamespace names the cluster's namespace on the Secrets of a MySQLUser in another one.
	LabelClusterNamespace = Group + "/cluster-namespace"
	// AnnotationTemplateKeys lists the keys of a connection Secret that come from a MySQLUser's spec.secretTemplate.
	AnnotationTemplateKeys = Group + "/template-keys"
	// AnnotationPasswordChanged is when a MySQLUser's connection Secret received its password, in RFC 3339 format. The
	// grace period of the previous password starts then.
	AnnotationPasswordChanged = Group + "/password-changed"
	// AnnotationDeletedUsers lists the accounts of deleted MySQLUsers on the internal Secret, which is retained with
	// the PVCs.
	AnnotationDeletedUsers = Group + "/deleted-users"
	// OwnerAccounts is the field owner of what the operator writes for MySQLUsers and MySQLDatabases.
	OwnerAccounts = "mysql-operator/accounts"
)

// SecretGeneratedPassword returns the name of the Secret that holds a MySQLUser's generated password.
func SecretGeneratedPassword(user string) string { return user + "-generated-password" }
