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

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/sqlobject"
	"github.com/keelson-dev/mysql-operator/internal/events"
	"github.com/keelson-dev/mysql-operator/internal/gtid"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

const (
	defaultGracePeriod = time.Hour
	// replicaTimeout is how long a new password is withheld from the connection Secret while a replica lacks it.
	replicaTimeout  = 15 * time.Second
	replicaInterval = 100 * time.Millisecond
)

// Apply implements sqlobject.Kind.
func (k kind) Apply(ctx context.Context, user *mysqlv1.MySQLUser, primary sqlobject.Primary, claim func() error) ([]string, error) {
	secrets, err := k.readSecrets(ctx, user)
	if err != nil {
		return nil, err
	}
	if err := k.refreshCA(ctx, user, &secrets); err != nil {
		return nil, err
	}
	if err := k.checkNames(ctx, user, secrets); err != nil {
		return nil, err
	}
	if err := secrets.check(user); err != nil {
		return nil, err
	}
	if err := claim(); err != nil {
		return nil, err
	}
	return k.applyAccount(ctx, user, primary, secrets)
}

func (k kind) applyAccount(ctx context.Context, user *mysqlv1.MySQLUser, primary sqlobject.Primary, secrets userSecrets) ([]string, error) {
	password, err := k.ensurePassword(ctx, user, primary.Cluster, secrets)
	if err != nil {
		return nil, err
	}
	request := requestFor(user, secrets.connection, k.Clock.Now())
	request.Term, request.Password = primary.Term, password
	call, cancel := context.WithTimeout(ctx, sqlobject.RequestTimeout)
	defer cancel()
	reply, err := primary.Accounts.ApplyUser(call, request)
	if err != nil {
		return nil, err
	}
	if step := reply.GetRotation(); step != "" {
		k.Events.Publish(user, []events.Event{events.PasswordChanged(step)})
	}
	if reply.GetPasswordPending() {
		password = request.GetPublishedPassword()
	} else if !bytes.Equal(password, request.GetPublishedPassword()) {
		k.awaitReplicas(ctx, primary.Cluster, reply.GetGtidExecuted())
	}
	connection := connectionSecret(user, primary.Cluster, secrets, password, k.Clock.Now())
	if err := k.writeSecret(ctx, secrets.connection, connection); err != nil {
		return reply.GetChanges(), err
	}
	reportMissing(user, reply.GetMissingDatabases(), k.Clock.Now())
	return reply.GetChanges(), report(user, connection, reply)
}

// requestFor returns the request without its term and password.
func requestFor(user *mysqlv1.MySQLUser, connection *corev1.Secret, now time.Time) *wire.UserRequest {
	request := &wire.UserRequest{
		Name: nameOf(user), Host: hostOf(user), MaxConnections: user.Spec.MaxConnections,
		PublishedPassword: publishedPassword(user, connection), InGracePeriod: now.Before(gracePeriodEnd(user, connection)),
	}
	for _, g := range user.Spec.Grants {
		grant := &wire.UserGrant{Database: string(g.Database), Table: g.Table}
		for _, privilege := range g.Privileges {
			grant.Privileges = append(grant.Privileges, string(privilege))
		}
		request.Grants = append(request.Grants, grant)
	}
	return request
}

// gracePeriodEnd returns when the password before the published one may be discarded.
func gracePeriodEnd(user *mysqlv1.MySQLUser, connection *corev1.Secret) time.Time {
	changed, _ := time.Parse(time.RFC3339, connection.Annotations[naming.AnnotationPasswordChanged]) // zero if absent
	if period := user.Spec.PasswordGracePeriod; period != nil {
		return changed.Add(period.Duration)
	}
	return changed.Add(defaultGracePeriod)
}

// report fills in the status, and returns why the user is not Ready, or nil.
func report(user *mysqlv1.MySQLUser, connection *corev1.Secret, reply *wire.UserReply) error {
	end := gracePeriodEnd(user, connection).Truncate(time.Second)
	user.Status.Host, user.Status.SecretName, user.Status.OldPasswordExpiryTime = hostOf(user), connection.Name, nil
	if reply.GetHasOldPassword() {
		user.Status.OldPasswordExpiryTime = &metav1.Time{Time: end}
	}
	switch {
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
		message += ". Each name is one database, without wildcards, escapes or quotes"
	}
	user.Status.Conditions = kube.SetCondition(user.Status.Conditions, kube.Condition{
		Type: mysqlv1.ConditionDatabaseMissing, Status: metav1.ConditionTrue, Reason: mysqlv1.ReasonUnknownDatabase, Message: message,
	}, user.Generation, now)
}

// awaitReplicas waits until every instance that can serve clients has applied a GTID set. Otherwise a client could read
// the new password from the Secret and be refused by a replica. The wait is limited, because a replica may lag.
func (k kind) awaitReplicas(ctx context.Context, cluster *mysqlv1.MySQLCluster, executed string) {
	want, _ := gtid.Parse(executed) // the empty set waits for nothing
	var names []string
	for _, instance := range cluster.Status.Instances {
		names = append(names, instance.Name)
	}
	for _, replica := range cluster.Status.ReadReplicas {
		names = append(names, replica.Name)
	}
	lacks := func(name string) bool {
		seen, _ := k.snapshots.Get(instances.Key{Namespace: cluster.Namespace, Cluster: cluster.Name, Instance: name})
		have, _ := gtid.Parse(seen.Snapshot.GetGtid().GetExecuted())
		return name != cluster.Status.HA.Primary && seen.Connected && seen.Snapshot.GetReady() && !have.Contains(want)
	}
	_ = wait.PollUntilContextTimeout(ctx, replicaInterval, replicaTimeout, true, func(context.Context) (bool, error) {
		return !slices.ContainsFunc(names, lacks), nil
	})
}
