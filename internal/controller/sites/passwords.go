// SPDX-License-Identifier: Apache-2.0

package sites

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/accounts/tenancy"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// passwords returns a digest of the password that this site has for each account. A missing Secret counts as empty.
func (r *Reconciler) passwords(ctx context.Context, cluster *mysqlv1.MySQLCluster) (map[string]string, error) {
	var users mysqlv1.MySQLUserList
	err := r.Tasks.Client.List(ctx, &users, client.UnsafeDisableDeepCopy, client.DisableReadYourWritesConsistency)
	read := func(namespace, name string) map[string][]byte {
		var secret corev1.Secret
		err = errors.Join(err, client.IgnoreNotFound(r.Tasks.Client.Find(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &secret)))
		return secret.Data
	}
	digests := map[string]string{}
	add := func(account string, password []byte) {
		// Two bytes show a difference almost always, and are too few to find a password with.
		sum := sha256.Sum256(fmt.Appendln(nil, cluster.Spec.Sites.Group, account, bytes.TrimSpace(password)))
		digests[account] = hex.EncodeToString(sum[:2])
	}
	app := read(cluster.Namespace, naming.SecretApp(cluster.Name))
	add(string(app[naming.KeyAppUsername])+"@%", app[naming.KeyAppPassword])
	for _, user := range users.Items {
		if tenancy.Cluster(user.Spec.MySQLClusterRef, user.Namespace) != client.ObjectKeyFromObject(cluster) {
			continue
		}
		name, key := naming.SecretGeneratedPassword(user.Name), naming.KeyAppPassword
		if ref := user.Spec.PasswordSecretRef; ref != nil {
			name, key = ref.Name, cmp.Or(ref.Key, key)
		}
		add(cmp.Or(user.Spec.Name, user.Name)+"@"+cmp.Or(user.Spec.Host, "%"), read(user.Namespace, name)[key])
	}
	return digests, err
}
