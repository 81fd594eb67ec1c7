// SPDX-License-Identifier: Apache-2.0

package mysqluser

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/accounts/secrettemplate"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/sqlobject"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// userSecrets holds the Secrets of one user. One that does not exist has only its name and namespace.
type userSecrets struct {
	connection *corev1.Secret
	// source holds the wanted password under key.
	source *corev1.Secret
	key    string
	// app is the cluster's own Secret, from which the CA certificate is copied.
	app *corev1.Secret
}

func exists(secret *corev1.Secret) bool { return secret.UID != "" }

// isOurs reports whether the operator wrote a Secret for this user. The Secrets have no owner reference, because they
// must outlive the object whenever the account does.
func isOurs(user *mysqlv1.MySQLUser, secret *corev1.Secret) bool {
	return secret.Labels[naming.LabelUser] == user.Name && secret.Labels[naming.LabelCluster] == user.Spec.MySQLClusterRef.Name &&
		cmp.Or(secret.Labels[naming.LabelClusterNamespace], user.Namespace) == clusterOf(user).Namespace
}

func (k kind) findSecret(ctx context.Context, namespace, name string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	if err := k.Client.Find(ctx, client.ObjectKey{Namespace: namespace, Name: name}, secret); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("get Secret %s: %w", name, err)
	}
	secret.Namespace, secret.Name = namespace, name
	return secret, nil
}

func (k kind) readSecrets(ctx context.Context, user *mysqlv1.MySQLUser) (userSecrets, error) {
	s, source := userSecrets{key: naming.KeyAppPassword}, naming.SecretGeneratedPassword(user.Name)
	if ref := user.Spec.PasswordSecretRef; ref != nil {
		source, s.key = ref.Name, cmp.Or(ref.Key, s.key)
	}
	var errs [3]error
	s.connection, errs[0] = k.findSecret(ctx, user.Namespace, user.Name)
	s.source, errs[1] = k.findSecret(ctx, user.Namespace, source)
	s.app, errs[2] = k.findSecret(ctx, clusterOf(user).Namespace, naming.SecretApp(user.Spec.MySQLClusterRef.Name))
	return s, errors.Join(errs[:]...)
}

// refreshCA copies the CA certificate to an existing connection Secret. It does not depend on the password or on MySQL,
// because clients of a user that is not Ready would otherwise reject the server after a CA rotation.
func (k kind) refreshCA(ctx context.Context, user *mysqlv1.MySQLUser, cluster *mysqlv1.MySQLCluster, s *userSecrets) error {
	ca := s.app.Data[naming.KeyCACert]
	if !isOurs(user, s.connection) || len(ca) == 0 || s.connection.Data == nil || bytes.Equal(ca, s.connection.Data[naming.KeyCACert]) {
		return nil
	}
	live := s.connection
	s.connection = live.DeepCopy()
	s.connection.Data[naming.KeyCACert] = ca
	return k.writeConnection(ctx, user, cluster, live, s.connection)
}

// isReserved reports whether the operator keeps a Secret for anything other than this user. A cluster's Secret that was
// created in advance may have only the cluster label.
func isReserved(user *mysqlv1.MySQLUser, secret *corev1.Secret) bool {
	if secret.Labels[naming.LabelAppManagedBy] == naming.AppManagedBy {
		return !isOurs(user, secret)
	}
	cluster := cmp.Or(secret.Labels[naming.LabelCluster], user.Spec.MySQLClusterRef.Name)
	return secret.Name == naming.SecretInternal(cluster) || secret.Name == naming.SecretApp(cluster)
}

// password trims whitespace, as for the application's password, because files often end with a line break.
func (s userSecrets) password() []byte { return bytes.TrimSpace(s.source.Data[s.key]) }

func notReady(reason mysqlv1.Reason, format string, args ...any) error {
	return &sqlobject.NotReadyError{Reason: reason, Message: fmt.Sprintf(format, args...)}
}

// check returns an error if the Secrets do not allow the account to be changed.
func (s userSecrets) check(user *mysqlv1.MySQLUser) error {
	if user.Spec.PasswordSecretRef != nil && isReserved(user, s.source) {
		return notReady(mysqlv1.ReasonInvalidSpec, "spec.passwordSecretRef: Secret %s belongs to the operator; "+
			"put the password in a Secret of your own", s.source.Name)
	}
	switch password := s.password(); {
	case !exists(s.app):
		return notReady(mysqlv1.ReasonWaitingForCluster, "the cluster's Secret %s does not exist yet", s.app.Name)
	case len(password) == 0 && user.Spec.PasswordSecretRef != nil:
		return notReady(mysqlv1.ReasonSecretMissing, "Secret %s does not exist, or its key %s is missing or empty", s.source.Name, s.key)
	case len(password) > naming.MaxPassword || bytes.ContainsAny(password, "\x00\r\n"):
		return notReady(mysqlv1.ReasonPasswordInvalid, "the key %s of Secret %s must hold one line of at most %d bytes",
			s.key, s.source.Name, naming.MaxPassword)
	}
	return nil
}

// ensurePassword returns the wanted password. A generated one is stored before MySQL gets it; otherwise each retry
// would generate another, and displace the password that clients use.
func (k kind) ensurePassword(ctx context.Context, user *mysqlv1.MySQLUser, cluster *mysqlv1.MySQLCluster, s userSecrets) ([]byte, error) {
	password, generated := s.password(), naming.SecretGeneratedPassword(user.Name)
	if user.Spec.PasswordSecretRef == nil {
		if len(password) == 0 {
			password = []byte(rand.Text())
		}
		return password, k.writeSecret(ctx, s.source, withData(user, cluster, s.source, map[string][]byte{s.key: password}))
	}
	if s.source.Name == generated {
		return password, nil
	}
	// An unused generated password would become valid again when passwordSecretRef is removed.
	return password, k.deleteSecret(ctx, user, generated)
}

// publishedPassword returns the password that clients have for this account, if any.
func publishedPassword(user *mysqlv1.MySQLUser, connection *corev1.Secret) []byte {
	if string(connection.Data[naming.KeyAppUsername]) != nameOf(user) {
		return nil
	}
	return connection.Data[naming.KeyAppPassword]
}

// connectionSecret returns the desired connection Secret. The password and the start of the grace period are stored in
// one write.
func connectionSecret(user *mysqlv1.MySQLUser, cluster *mysqlv1.MySQLCluster, s userSecrets, password []byte, now time.Time) *corev1.Secret {
	login := mysqlv1.InitDBSpec{Owner: nameOf(user)}
	for _, g := range user.Spec.Grants {
		if !grants.IsSystemSchema(string(g.Database)) {
			login.Database = cmp.Or(login.Database, string(g.Database))
		}
	}
	host := resources.ConnectionHost(cluster, user.Spec, string(s.connection.Data[naming.KeyAppHost]))
	secret := withData(user, cluster, s.connection, resources.ConnectionData(cluster, host, login, password, s.app.Data[naming.KeyCACert]))
	if !bytes.Equal(password, publishedPassword(user, s.connection)) {
		metav1.SetMetaDataAnnotation(&secret.ObjectMeta, naming.AnnotationPasswordChanged, now.UTC().Format(time.RFC3339))
	}
	return secret
}

// withData returns a copy of a Secret with the operator's labels and these keys. Other keys are kept.
func withData(user *mysqlv1.MySQLUser, cluster *mysqlv1.MySQLCluster, live *corev1.Secret, data map[string][]byte) *corev1.Secret {
	secret := live.DeepCopy()
	inherited(user, cluster).SetOn(secret)
	if cluster.Namespace != user.Namespace {
		metav1.SetMetaDataLabel(&secret.ObjectMeta, naming.LabelClusterNamespace, cluster.Namespace)
	}
	for key, value := range resources.Labels(cluster) {
		metav1.SetMetaDataLabel(&secret.ObjectMeta, key, value)
	}
	metav1.SetMetaDataLabel(&secret.ObjectMeta, naming.LabelUser, user.Name)
	if secret.Data == nil {
		secret.Data = map[string][]byte{}
	}
	maps.Copy(secret.Data, data)
	for key, value := range data {
		if value == nil {
			secret.Data[key] = []byte{} // in a merge patch, null would delete the key
		}
	}
	return secret
}

// inherited is empty for a tenant, because the cluster's owner must not label or annotate Secrets in other namespaces.
func inherited(user *mysqlv1.MySQLUser, cluster *mysqlv1.MySQLCluster) resources.Metadata {
	if cluster.Namespace != user.Namespace {
		return resources.Metadata{}
	}
	return resources.Inherited(cluster)
}

// writeConnection applies spec.secretTemplate to want and writes it, so that all keys change together.
func (k kind) writeConnection(ctx context.Context, user *mysqlv1.MySQLUser, cluster *mysqlv1.MySQLCluster, live, want *corev1.Secret) error {
	rendered, err := resources.TemplateData(cluster, user.Spec.SecretTemplate, want.Data)
	if err != nil {
		return notReady(mysqlv1.ReasonInvalidSpec, "%v", err)
	}
	for key := range strings.SplitSeq(want.Annotations[naming.AnnotationTemplateKeys], ",") {
		if !secrettemplate.IsReserved(key) {
			delete(want.Data, key)
		}
	}
	maps.Copy(want.Data, rendered)
	inherited(user, cluster).With(user.Spec.SecretTemplate).SetOn(want)
	delete(want.Annotations, naming.AnnotationTemplateKeys)
	if len(rendered) > 0 {
		metav1.SetMetaDataAnnotation(&want.ObjectMeta, naming.AnnotationTemplateKeys, strings.Join(slices.Sorted(maps.Keys(rendered)), ","))
	}
	return k.writeSecret(ctx, live, want)
}

// writeSecret fails if the Secret has changed or was created since it was read.
func (k kind) writeSecret(ctx context.Context, live, want *corev1.Secret) error {
	if exists(live) {
		if equality.Semantic.DeepEqual(live, want) {
			return nil
		}
		return kube.PatchExact(ctx, k.Client, live, want, naming.OwnerAccounts)
	}
	if err := k.Client.Create(ctx, want, client.FieldOwner(naming.OwnerAccounts)); err != nil {
		return fmt.Errorf("create Secret %s: %w", want.Name, err)
	}
	return nil
}

// DeleteChildren implements sqlobject.Kind.
func (k kind) DeleteChildren(ctx context.Context, user *mysqlv1.MySQLUser) error {
	return errors.Join(k.deleteSecret(ctx, user, user.Name), k.deleteSecret(ctx, user, naming.SecretGeneratedPassword(user.Name)))
}

// deleteSecret deletes a Secret if it was written for this user. All such Secrets are cached.
func (k kind) deleteSecret(ctx context.Context, user *mysqlv1.MySQLUser, name string) error {
	secret := &corev1.Secret{}
	if err := k.Client.Get(ctx, client.ObjectKey{Namespace: user.Namespace, Name: name}, secret); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("get Secret %s: %w", name, err)
	}
	if !isOurs(user, secret) {
		return nil
	}
	_, err := kube.DeleteExact(ctx, k.Client, secret)
	return err
}
