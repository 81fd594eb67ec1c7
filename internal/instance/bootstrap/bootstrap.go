// SPDX-License-Identifier: Apache-2.0

package bootstrap

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/staging"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// RemoveLeftovers removes what an interrupted Initialize or Clone left behind.
func RemoveLeftovers(p layout.Paths) error {
	return removeAll(p.Incoming(), p.Scratch())
}

// RemoveData removes the datadir. Call it only after the marker records that the datadir is incomplete.
func RemoveData(p layout.Paths) error {
	return removeAll(p.Datadir())
}

func removeAll(paths ...string) error {
	for _, path := range paths {
		if err := os.RemoveAll(path); err != nil {
			return fmt.Errorf("remove leftovers: %w", err)
		}
	}
	return nil
}

// Initialize creates the cluster's initial datadir with the operator's accounts and, if named, the database and its
// owner.
func Initialize(ctx context.Context, l *mysqld.Launcher, database, owner string) error {
	if err := errors.Join(RemoveLeftovers(l.Paths), RemoveData(l.Paths)); err != nil {
		return err
	}
	credentials, err := l.Paths.ReadCredentials()
	if err == nil {
		err = credentials.CheckOwner()
	}
	if err != nil {
		return err
	}
	if owner != "" && owner != credentials.Owner {
		return fmt.Errorf("the command names owner %q, but the mounted Secret names %q; wait for the kubelet to update the Secret", owner, credentials.Owner)
	}
	first := mysql.InitialData{Accounts: mysqld.Accounts(credentials), Database: database}
	first.Owner = owner
	if err := l.Initialize(ctx, l.Paths.Incoming(), mysql.InitializeFile(first)); err != nil {
		return err
	}
	return adopt(l.Paths)
}

// TakeStaged makes the verified data of a restore Job the datadir.
func TakeStaged(p layout.Paths) error {
	if err := RemoveLeftovers(p); err != nil {
		return err
	}
	if err := staging.Take(p.Staging(), p.Datadir()); err != nil {
		return err
	}
	return mysqld.SyncVolume(p.Datadir())
}

// adopt renames the complete incoming directory to the datadir.
func adopt(p layout.Paths) error {
	if err := mysqld.SyncVolume(p.Incoming()); err != nil {
		return err
	}
	if err := os.Rename(p.Incoming(), p.Datadir()); err != nil {
		return fmt.Errorf("rename datadir: %w", err)
	}
	return marker.SyncDir(p.Data)
}

// Source is the donor of a clone.
type Source struct {
	Host     string
	Port     int
	Settings map[string]string // donor variables that must match on the recipient
	// RestoreJob is true if the donor is a restore Job, which admits the backup account only.
	RestoreJob bool
}

// Prepare creates the datadir of the scratch server that receives a clone. This needs no donor and takes half the time
// of a small clone, so an empty instance does it while it waits for an order.
func Prepare(ctx context.Context, l *mysqld.Launcher) error {
	if err := RemoveLeftovers(l.Paths); err != nil {
		return err
	}
	return l.Initialize(ctx, l.Paths.Scratch(), "")
}

// StartScratch starts the scratch server and waits until it responds.
func StartScratch(ctx context.Context, l *mysqld.Launcher) (*mysqld.Server, error) {
	scratch, err := l.StartScratch()
	if err != nil {
		return nil, err
	}
	if err := scratch.Await(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("start scratch server: %w", err), scratch.Kill(), scratch.DB.Close())
	}
	return scratch, nil
}

// Clone copies the donor's data through the scratch server and makes it the datadir. It calls progress periodically.
func Clone(ctx context.Context, l *mysqld.Launcher, scratch *mysqld.Server, s Source, progress func(mysql.CloneProgress)) error {
	credentials, err := l.Paths.ReadCredentials()
	if err != nil {
		return err
	}
	donor := mysql.Donor{Host: s.Host, Port: s.Port, User: naming.AccountClone, Password: credentials.Clone, Settings: s.Settings}
	if s.RestoreJob {
		donor.User, donor.Password = naming.AccountBackup, naming.BackupPassword(credentials.Clone)
	}
	done := make(chan error, 1)
	go func() { done <- scratch.DB.Clone(ctx, donor, l.Paths.Incoming()) }()
	if err := watch(ctx, scratch, done, progress); err != nil {
		return err
	}
	if err := Discard(scratch); err != nil {
		return err
	}
	if err := os.RemoveAll(l.Paths.Scratch()); err != nil {
		return fmt.Errorf("remove scratch server: %w", err)
	}
	return adopt(l.Paths)
}

// progressInterval is how often the progress of a clone is read.
const progressInterval = 500 * time.Millisecond

// stallTimeout is the minimum time without progress after which a clone is aborted.
const stallTimeout = 30 * time.Second

func watch(ctx context.Context, scratch *mysqld.Server, done <-chan error, progress func(mysql.CloneProgress)) error {
	tick := time.NewTicker(progressInterval)
	defer tick.Stop()
	stall := mysql.CloneStall{MinTimeout: stallTimeout}
	for {
		select {
		case err := <-done:
			return err
		case <-scratch.Exited():
			return errors.Join(errors.New("the scratch server exited during the clone"), scratch.Err(), <-done)
		case <-tick.C:
			if p, err := scratch.DB.CloneProgress(ctx); err == nil {
				progress(p)
				if err := stall.Check(p, time.Now()); err != nil {
					// The caller kills the scratch server and releases the donor, which closes both ends of the connection.
					return err
				}
			}
		}
	}
}

// Discard kills the scratch server. Its own data is not needed, and the kernel already has the cloned data that it
// wrote.
func Discard(scratch *mysqld.Server) error {
	_ = scratch.DB.Close() // the server is killed next
	return scratch.Kill()
}
