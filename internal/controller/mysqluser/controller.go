// SPDX-License-Identifier: Apache-2.0

package mysqluser

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/accounts/tenancy"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/sqlobject"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlusers,verbs=get;list;patch;watch
// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlusers/status,verbs=patch
// +kubebuilder:rbac:groups="",resources=secrets,verbs=create;delete;get;list;patch;watch

// bySecret is the cache index of the Secrets that a user reads or writes.
const bySecret = "secret"

// Snapshots has the latest reports of the instances. instances.Pool implements it.
type Snapshots interface {
	Get(key instances.Key) (instances.Observation, bool)
}

// Setup adds the controllers of MySQLUsers and of their recorded deletions to the manager.
func Setup(ctx context.Context, mgr ctrl.Manager, shared sqlobject.Dependencies, snapshots Snapshots) error {
	k := kind{shared, snapshots}
	r := &sqlobject.Reconciler[*mysqlv1.MySQLUser]{Dependencies: shared, Kind: k}
	if err := mgr.GetFieldIndexer().IndexField(ctx, &mysqlv1.MySQLUser{}, bySecret, secretNames); err != nil {
		return fmt.Errorf("index MySQLUsers: %w", err)
	}
	b, err := r.Builder(ctx, mgr)
	if err == nil {
		// The cache holds only Secrets with the cluster label. The periodic check reads the others.
		err = r.Complete(mgr, b.Watches(&corev1.Secret{}, handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, secret client.Object) []ctrl.Request {
			return r.Requests(ctx, metav1.NamespaceAll, client.MatchingFields{bySecret: client.ObjectKeyFromObject(secret).String()})
		}), builder.WithPredicates(kube.Changed())))
	}
	if err != nil {
		return fmt.Errorf("build controller mysqluser: %w", err)
	}
	return setupDropper(mgr, k)
}

func secretNames(object client.Object) []string {
	user, ok := object.(*mysqlv1.MySQLUser)
	if !ok {
		return nil
	}
	here, cluster := user.Namespace+"/", clusterOf(user)
	names := []string{here + user.Name, here + naming.SecretGeneratedPassword(user.Name), cluster.Namespace + "/" + naming.SecretApp(cluster.Name)}
	if ref := user.Spec.PasswordSecretRef; ref != nil {
		names = append(names, here+ref.Name)
	}
	return names
}

type kind struct {
	sqlobject.Dependencies
	snapshots Snapshots
}

var _ sqlobject.Recorder[*mysqlv1.MySQLUser] = kind{}

// New implements sqlobject.Kind.
func (kind) New() *mysqlv1.MySQLUser { return &mysqlv1.MySQLUser{} }

// NewList implements sqlobject.Kind.
func (kind) NewList() client.ObjectList { return &mysqlv1.MySQLUserList{} }

// Describe implements sqlobject.Kind.
func (kind) Describe(user *mysqlv1.MySQLUser) sqlobject.Description {
	expires, _ := validation.UserExpiry(user) // Validate reports the error
	return sqlobject.Description{
		Cluster: user.Spec.MySQLClusterRef, Name: nameOf(user), Identity: nameOf(user) + "@" + hostOf(user),
		Policy: cmp.Or(user.Spec.DeletionPolicy, mysqlv1.DropPolicyDelete), Status: &user.Status.SQLObjectStatus, Expires: expires,
		// An account with a refused grant has no applied generation, but clients can log in with its Secret.
		Managed: user.Status.AppliedGeneration > 0 || user.Status.SecretName != "",
	}
}

func nameOf(user *mysqlv1.MySQLUser) string { return cmp.Or(user.Spec.Name, user.Name) }

func clusterOf(user *mysqlv1.MySQLUser) client.ObjectKey {
	return tenancy.Cluster(user.Spec.MySQLClusterRef, user.Namespace)
}

func hostOf(user *mysqlv1.MySQLUser) string { return cmp.Or(user.Spec.Host, "%") }

// Validate implements sqlobject.Kind.
func (kind) Validate(user *mysqlv1.MySQLUser, cluster *mysqlv1.MySQLCluster) error {
	var owner string
	if cluster != nil {
		owner = resources.InitDB(cluster).Owner
	}
	return validation.ValidateUser(user, owner).ToAggregate()
}

// Drop implements sqlobject.Kind.
func (kind) Drop(ctx context.Context, user *mysqlv1.MySQLUser, primary sqlobject.Primary) error {
	ctx, cancel := context.WithTimeout(ctx, sqlobject.RequestTimeout)
	defer cancel()
	reply, err := primary.Accounts.DropUser(ctx, &wire.UserRequest{Term: primary.Term, Requester: primary.Requester, Name: nameOf(user), Host: hostOf(user)})
	if failures := reply.GetFailures(); len(failures) > 0 {
		return &sqlobject.RetainedError{Cause: strings.Join(failures, "; ")}
	}
	return err
}
