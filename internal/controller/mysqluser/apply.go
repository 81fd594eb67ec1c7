// SPDX-License-Identifier: Apache-2.0

package mysqluser

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/accounts/tenancy"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/controller/sqlobject"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

const (
	defaultGracePeriod = time.Hour
	// replicaTimeout is how long a new password is withheld from the connection Secret while a replica lacks it.
	replicaTimeout  = 15 * time.Second
	replicaInterval = 100 * time.Millisecond
)

const messageAcknowledged = "a client of this account acknowledged commits as a semi-sync replica, which can lose writes in a failover, " +
	"so REPLICATION SLAVE was revoked; set rpl_semi_sync_replica_enabled=OFF on that client, and then make any change to this spec"

// Apply implements sqlobject.Kind.
func (k kind) Apply(ctx context.Context, user *mysqlv1.MySQLUser, primary sqlobject.Primary, claim func() error) ([]string, error) {
	secrets, err := k.readSecrets(ctx, user)
	if err != nil {
		return nil, err
	}
	if err := k.refreshCA(ctx, user, primary.Cluster, &secrets); err != nil {
		return nil, err
	}
	if err := k.checkNames(ctx, user, secrets); err != nil {
		return nil, err
	}
	if err := secrets.check(user); err != nil {
		return nil, err
	}
	if err := checkManager(ctx, user, primary); err != nil {
		return nil, err
	}
	if err := claim(); err != nil {
		return nil, err
	}
	return k.applyAccount(ctx, user, primary, secrets)
}

// checkManager fails if the primary runs the instance manager of release 0.5.0, which would ignore the expiry.
func checkManager(ctx context.Context, user *mysqlv1.MySQLUser, primary sqlobject.Primary) error {
	if user.Spec.ExpiryTime == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, sqlobject.RequestTimeout)
	defer cancel()
	_, err := primary.Accounts.CheckExpiry(ctx, &wire.UserRequest{})
	return err
}

func (k kind) applyAccount(ctx context.Context, user *mysqlv1.MySQLUser, primary sqlobject.Primary, secrets userSecrets) ([]string, error) {
	if err := k.forgetDeletion(ctx, user, primary); err != nil {
		return nil, err
	}
	password, err := k.ensurePassword(ctx, user, primary.Cluster, secrets)
	if err != nil {
		return nil, err
	}
	request := requestFor(user, secrets.connection, k.Clock.Now())
	request.Term, request.Requester, request.Password = primary.Term, primary.Requester, password
	request.DirectDumps = directDumps(user, primary.Cluster, secrets.connection)
	reply, err := k.send(ctx, primary, request)
	if err != nil {
		return nil, err
	}
	k.Events.Publish(user, eventsOf(user, reply))
	if reply.GetPasswordPending() {
		password = request.GetPublishedPassword()
	} else if !bytes.Equal(password, request.GetPublishedPassword()) {
		k.awaitReplicas(ctx, primary.Cluster, reply.GetGtidExecuted())
	}
	connection := connectionSecret(user, primary.Cluster, secrets, password, k.Clock.Now())
	if err := k.writeConnection(ctx, user, primary.Cluster, secrets.connection, connection); err != nil {
		return reply.GetChanges(), err
	}
	reportMissing(user, reply.GetMissingDatabases(), k.Clock.Now())
	reportShared(user, reply.GetSharedDatabases(), k.Clock.Now())
	reportBinlog(user, primary.Cluster, connection, reply, k.Clock.Now())
	return reply.GetChanges(), report(user, connection, reply)
}

// send gives a tenant's request the permissions that the tenant has now.
func (k kind) send(ctx context.Context, primary sqlobject.Primary, request *wire.UserRequest) (reply *wire.UserReply, err error) {
	ctx, cancel := context.WithTimeout(ctx, sqlobject.RequestTimeout)
	defer cancel()
	if !primary.Requester.GetTenant() {
		return primary.Accounts.ApplyUser(ctx, request)
	}
	namespace := primary.Requester.GetNamespace()
	err = k.WithLatestPermissions(ctx, primary.Cluster, func(latest *mysqlv1.MySQLCluster) (err error) {
		if request.Requester, err = k.RequesterOf(ctx, latest, namespace); err != nil {
			return err
		}
		if request.GetRequester() == nil {
			return notReady(mysqlv1.ReasonNamespaceNotAllowed, "%s", tenancy.NotAllowed(client.ObjectKeyFromObject(latest), namespace))
		}
		reply, err = primary.Accounts.ApplyUser(ctx, request)
		return err
	})
	return reply, err
}

func eventsOf(user *mysqlv1.MySQLUser, reply *wire.UserReply) (list []events.Event) {
	if step := reply.GetRotation(); step != "" {
		list = append(list, events.PasswordChanged(step))
	}
	if reply.GetReplicationRevoked() && !sqlobject.HasReason(user.Status.Conditions, mysqlv1.ReasonReplicationRevoked) {
		list = append(list, events.ReplicationRevoked(messageAcknowledged))
	}
	if reply.GetExpired() && !sqlobject.HasReason(user.Status.Conditions, mysqlv1.ReasonExpired) {
		list = append(list, events.UserExpired(nameOf(user)))
	}
	return list
}

// requestFor returns the request without its term, requester and password.
func requestFor(user *mysqlv1.MySQLUser, connection *corev1.Secret, now time.Time) *wire.UserRequest {
	var expires int64
	if at, _ := validation.UserExpiry(user); !at.IsZero() { // it has been validated
		expires = at.Unix()
	}
	return &wire.UserRequest{
		Name: nameOf(user), Host: hostOf(user), MaxConnections: user.Spec.MaxConnections, ExpiresAt: expires,
		PublishedPassword: publishedPassword(user, connection), InGracePeriod: now.Before(gracePeriodEnd(user, connection)),
		Grants: sqlobject.WireGrants(tenancy.Grants(user.Spec.Grants)), Revision: fmt.Sprintf("%s/%d", user.UID, user.Generation),
	}
}

// gracePeriodEnd returns when the password before the published one may be discarded.
func gracePeriodEnd(user *mysqlv1.MySQLUser, connection *corev1.Secret) time.Time {
	changed, _ := time.Parse(time.RFC3339, connection.Annotations[naming.AnnotationPasswordChanged]) // zero if absent
	return changed.Add(ptr.Deref(user.Spec.PasswordGracePeriod, metav1.Duration{Duration: defaultGracePeriod}).Duration)
}

// report fills in the status, and returns why the user is not Ready, or nil.
func report(user *mysqlv1.MySQLUser, connection *corev1.Secret, reply *wire.UserReply) error {
	end := gracePeriodEnd(user, connection).Truncate(time.Second)
	user.Status.Host, user.Status.SecretName, user.Status.OldPasswordExpiryTime = hostOf(user), connection.Name, nil
	if reply.GetHasOldPassword() {
		user.Status.OldPasswordExpiryTime = &metav1.Time{Time: end}
	}
	switch {
	case reply.GetExpired():
		return notReady(mysqlv1.ReasonExpired, "the account is locked, because it expired at %s; set a later spec.expiryTime, or delete this object", user.Spec.ExpiryTime)
	case reply.GetReplicationRevoked():
		return notReady(mysqlv1.ReasonReplicationRevoked, messageAcknowledged)
	case len(reply.GetWithheld()) > 0:
		return notReady(mysqlv1.ReasonGrantNotAllowed, "namespace %s may not have %s; a new database needs a MySQLDatabase in this namespace, "+
			"and another database or a global privilege needs an entry in the cluster's spec.allowedNamespaces[].allowedGrants", user.Namespace, strings.Join(reply.GetWithheld(), "; "))
	case len(reply.GetFailures()) > 0:
		return &sqlobject.NotReadyError{Reason: mysqlv1.ReasonStatementFailed, Message: strings.Join(reply.GetFailures(), "; ")}
	case reply.GetPasswordPending():
		return &sqlobject.NotReadyError{Reason: mysqlv1.ReasonPasswordChangePending, Message: fmt.Sprintf(
			"the new password will be set at %s, when the grace period of the previous change ends; "+
				"shorten spec.passwordGracePeriod to set it sooner", end.UTC().Format(time.RFC3339))}
	}
	return nil
}

// reportMissing sets or removes the condition DatabaseMissing.
func reportMissing(user *mysqlv1.MySQLUser, databases []string, now time.Time) {
	if len(databases) == 0 {
		meta.RemoveStatusCondition(&user.Status.Conditions, string(mysqlv1.ConditionDatabaseMissing))
		return
	}
	names := strings.Join(databases, ", ")
	message := "spec.grants names databases that do not exist: " + names + "; correct the names, or create the databases"
	if strings.ContainsAny(names, "*\\.`'\"") {
		message += ". Each name is one database, without wildcards, escapes or quotes; for several, use databasePattern"
	}
	user.Status.Conditions = kube.SetCondition(user.Status.Conditions, kube.Condition{
		Type: mysqlv1.ConditionDatabaseMissing, Status: metav1.ConditionTrue, Reason: mysqlv1.ReasonUnknownDatabase, Message: message,
	}, user.Generation, now)
}

// reportShared sets or removes the condition DatabaseShared.
func reportShared(user *mysqlv1.MySQLUser, databases []string, now time.Time) {
	if len(databases) == 0 {
		meta.RemoveStatusCondition(&user.Status.Conditions, string(mysqlv1.ConditionDatabaseShared))
		return
	}
	user.Status.Conditions = kube.SetCondition(user.Status.Conditions, kube.Condition{
		Type: mysqlv1.ConditionDatabaseShared, Status: metav1.ConditionTrue, Reason: mysqlv1.ReasonOwnedByTenant,
		Message: "this user may write to databases that another namespace owns and can read, such as " + strings.Join(databases, ", ") +
			"; narrow spec.grants unless that is intended",
	}, user.Generation, now)
}

// awaitReplicas waits until every instance that can serve clients has applied a GTID set. Otherwise a client could read
// the new password from the Secret and be refused by a replica. The wait is limited, because a replica may lag.
func (k kind) awaitReplicas(ctx context.Context, cluster *mysqlv1.MySQLCluster, executed string) {
	want, _ := gtid.Parse(executed) // the empty set waits for nothing
	names := sqlobject.InstanceNames(cluster)
	lacks := func(name string) bool {
		seen, _ := k.snapshots.Get(instances.Key{Namespace: cluster.Namespace, Cluster: cluster.Name, Instance: name})
		have, _ := gtid.Parse(seen.Snapshot.GetGtid().GetExecuted())
		return name != cluster.Status.HA.Primary && seen.Connected && seen.Snapshot.GetReady() && !have.Contains(want)
	}
	_ = wait.PollUntilContextTimeout(ctx, replicaInterval, replicaTimeout, true, func(context.Context) (bool, error) {
		return !slices.ContainsFunc(names, lacks), nil
	})
}
