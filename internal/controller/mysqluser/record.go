// SPDX-License-Identifier: Apache-2.0

package mysqluser

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// This file stores the deleted accounts of a cluster on its internal Secret, which lasts as long as the data (ADR
// 0093).

// maxRecord is half of what Kubernetes allows for the annotations of an object.
const maxRecord = 128 << 10

var errRecordFull = errors.New("too many accounts of this cluster wait to be dropped")

// account identifies the account of a MySQLUser in a namespace.
type account struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	Host      string `json:"host"`
}

func accountOf(user *mysqlv1.MySQLUser) account {
	return account{Namespace: user.Namespace, Name: nameOf(user), Host: hostOf(user)}
}

// deletion is a MySQLUser that was deleted with the policy Delete.
type deletion struct {
	account
	Time metav1.Time `json:"time"`
	// Timeline is the data in which the account was last dropped, if any. A restore starts another, which may have the
	// account again.
	Timeline string `json:"timeline,omitempty"`
}

func (d deletion) wasDropped() bool { return d.Timeline != "" }

func (d deletion) isDue(timeline string) bool { return !d.wasDropped() || d.Timeline != timeline }

// deletions is sorted by age, oldest first.
type deletions []deletion

func (d deletions) index(a account) int {
	return slices.IndexFunc(d, func(one deletion) bool { return one.account == a })
}

func (d deletions) without(a account) deletions {
	return slices.DeleteFunc(slices.Clone(d), func(one deletion) bool { return one.account == a })
}

// encode omits the oldest deletions that were carried out if the list is too long.
func (d deletions) encode() (string, error) {
	for {
		text, err := json.Marshal(d)
		if err != nil {
			return "", fmt.Errorf("encode the deleted accounts: %w", err)
		}
		if len(text) <= maxRecord {
			return string(text), nil
		}
		oldest := slices.IndexFunc(d, deletion.wasDropped)
		if oldest < 0 {
			return "", errRecordFull
		}
		d = d.without(d[oldest].account)
	}
}

// record is the stored list. secret does not exist if the cluster's data does not.
type record struct {
	secret *corev1.Secret
	deletions
}

func (k kind) readRecord(ctx context.Context, cluster client.ObjectKey) (r record, err error) {
	if r.secret, err = k.findSecret(ctx, cluster.Namespace, naming.SecretInternal(cluster.Name)); err != nil {
		return r, err
	}
	if text := r.secret.Annotations[naming.AnnotationDeletedUsers]; text != "" {
		if err := json.Unmarshal([]byte(text), &r.deletions); err != nil {
			return r, fmt.Errorf("the annotation %s of Secret %s is damaged; correct or remove it: %w", naming.AnnotationDeletedUsers, r.secret.Name, err)
		}
	}
	return r, nil
}

// updateRecord stores the list that change returns, even with an error. It excludes other updates meanwhile; otherwise
// a recorded deletion could drop the account that a new MySQLUser has just created.
func (k kind) updateRecord(ctx context.Context, cluster client.ObjectKey, change func(record) (deletions, error)) error {
	k.Permissions.LockKey(cluster.String())
	defer func() { _ = k.Permissions.UnlockKey(cluster.String()) }() // it never fails
	r, err := k.readRecord(ctx, cluster)
	if err != nil {
		return err
	}
	list, failed := change(r)
	if slices.Equal(list, r.deletions) {
		return failed
	}
	text, err := list.encode()
	if err != nil {
		return err
	}
	after := r.secret.DeepCopy()
	metav1.SetMetaDataAnnotation(&after.ObjectMeta, naming.AnnotationDeletedUsers, text)
	if len(list) == 0 {
		delete(after.Annotations, naming.AnnotationDeletedUsers)
	}
	if err := kube.PatchExact(ctx, k.Client, r.secret, after, naming.OwnerAccounts); err != nil {
		return err
	}
	return failed
}

// RecordDeletion implements sqlobject.Recorder.
func (k kind) RecordDeletion(ctx context.Context, user *mysqlv1.MySQLUser, timeline string) (recorded bool, err error) {
	err = k.updateRecord(ctx, clusterOf(user), func(r record) (deletions, error) {
		if recorded = exists(r.secret); !recorded {
			return nil, nil
		}
		a := accountOf(user)
		return append(r.without(a), deletion{account: a, Time: *user.DeletionTimestamp, Timeline: timeline}), nil
	})
	return recorded && err == nil, err
}
