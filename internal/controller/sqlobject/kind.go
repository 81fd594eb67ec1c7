// SPDX-License-Identifier: Apache-2.0

package sqlobject

import (
	"context"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// Kind is what differs between MySQLUser and MySQLDatabase.
type Kind[T client.Object] interface {
	New() T
	NewList() client.ObjectList
	Describe(object T) Description
	// Validate returns why the object must not be applied, or nil. Only a Recorder drops such an object.
	Validate(object T, cluster *mysqlv1.MySQLCluster) error
	// Apply makes MySQL match the object, and fills in the kind's own status fields. It must call claim before it changes
	// anything. It returns what it changed, even with an error.
	Apply(ctx context.Context, object T, primary Primary, claim func() error) (changes []string, err error)
	// Drop returns a *RetainedError if the account or database must stay.
	Drop(ctx context.Context, object T, primary Primary) error
	// DeleteChildren deletes the Kubernetes objects that Apply has written.
	DeleteChildren(ctx context.Context, object T) error
}

// Recorder is a Kind that can carry out a deletion after the object is gone, and repeat it after a restore.
type Recorder[T client.Object] interface {
	// RecordDeletion stores the deletion, with the timeline in which it was carried out or "". It returns false if the
	// cluster has no data in which to carry it out.
	RecordDeletion(ctx context.Context, object T, timeline string) (bool, error)
}

// Description is an object's spec with its defaults, and its status.
type Description struct {
	Cluster mysqlv1.ClusterReference
	// Name is the name in MySQL. Objects of one cluster with the same Identity claim the same account or database.
	Name, Identity string
	Policy         mysqlv1.DropPolicy
	// Managed is true once MySQL has accepted the object, even if only in part. Until then, deletion drops nothing.
	Managed bool
	// Expires is when the object stops being Ready without a change, or zero.
	Expires time.Time
	// Status points into the object.
	Status *mysqlv1.SQLObjectStatus
}

// Primary is the instance that runs the statements.
type Primary struct {
	Cluster  *mysqlv1.MySQLCluster
	Term     *wire.PrimaryTerm
	Accounts wire.AccountsClient
	// Requester is the namespace of the object.
	Requester *wire.Requester
}

// Instances reaches the instance managers. instances.Pool implements it.
type Instances interface {
	Accounts(key instances.Key) (wire.AccountsClient, error)
	InitialSQL(key instances.Key) (wire.InitialSQLClient, error)
}

// NotReadyError is a state that the Ready condition reports.
type NotReadyError struct {
	Reason  mysqlv1.Reason
	Message string
}

// Error returns the message.
func (e *NotReadyError) Error() string { return e.Message }

// RetainedError means that an account or a database was not dropped, and that another attempt would not drop it.
type RetainedError struct{ Cause string }

// Error returns the cause.
func (e *RetainedError) Error() string { return e.Cause }
