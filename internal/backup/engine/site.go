// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"

	"github.com/keelson-dev/mysql-operator/internal/backup/datadir"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/follow/site/link"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

// This file has both ends of a clone between sites.

// Lend leases the first of the donors that is available, until use returns or its context ends. The recipient
// runs at the other site, so its memory limit is unknown.
func (r Runner) Lend(ctx context.Context, client *source.Client, donors []string, use func(context.Context, link.Offer) error) error {
	r.Task.Backup = &task.Backup{Donors: donors}
	return clusterBackup{Runner: r, client: client}.withDonor(ctx, 0, func(ctx context.Context, d donor) error {
		offer := link.Offer{Instance: d.Name, Settings: d.lease.Settings, Manifest: plan.Manifest{
			ID: "of site " + r.Task.Site.Self, Timeline: r.Task.Timeline.ID, Database: r.Task.Cluster.Database, Owner: r.Task.Cluster.Owner,
		}}
		if err := d.describe(ctx, &offer.Manifest); err != nil {
			return err
		}
		return use(ctx, offer)
	})
}

// copySite clones the other site, and offers the copy as a restore does.
func (r Runner) copySite(ctx context.Context) error {
	w := &restoration{Runner: r, directory: filepath.Join(r.Task.WorkDir, "data")}
	manifest, err := w.cloneSite(ctx)
	if err != nil {
		return fmt.Errorf("copy site %s: %w", r.Task.Site.Peer, err)
	}
	w.plan = plan.Restore{Timeline: manifest.Timeline, Backups: []plan.Manifest{manifest}}
	w.begin(task.StageChecking, 0)
	flags, err := w.donorFlags()
	if err != nil {
		return err
	}
	server, err := w.Programs.Start(ctx, w.directory, append(w.dataFlags(manifest.Variables), flags...)...)
	if err != nil {
		return err
	}
	defer server.Kill()
	if w.plan.Set, err = server.Executed(ctx); err != nil {
		return err
	}
	if err := errors.Join(prepareData(ctx, server.DB, `RESET REPLICA ALL`), w.awaitCommitted(ctx)); err != nil {
		return err
	}
	w.compareVariables(manifest.Variables)
	return w.serve(ctx, server)
}

func (w *restoration) cloneSite(ctx context.Context) (none plan.Manifest, _ error) {
	credentials, err := source.ReadCredentials(w.Task.Cluster.CredentialsDir)
	if err != nil {
		return none, err
	}
	scratch := filepath.Join(w.Task.WorkDir, "recipient")
	recipient, err := w.startRecipient(ctx, scratch, credentials)
	if err != nil {
		return none, err
	}
	defer func() { _ = os.RemoveAll(scratch) }() // the volume is deleted with the pod anyway
	defer recipient.Kill()
	var manifest plan.Manifest
	err = link.Hold(ctx, *w.Task.Site, func(ctx context.Context, offer link.Offer) error {
		manifest = offer.Manifest
		if err := w.checkSite(ctx, manifest); err != nil {
			return err
		}
		port, err := w.forward(ctx, &offer)
		if err != nil {
			return err
		}
		w.begin(task.StageCloning, 0)
		defer datadir.StartWriteback(w.Task.WorkDir)()
		return w.receive(ctx, recipient, w.directory, mysql.Donor{Host: "127.0.0.1", Port: port, User: naming.AccountBackup, Settings: offer.Settings})
	})
	return manifest, err
}

func (r Runner) checkSite(ctx context.Context, other plan.Manifest) error {
	own, err := r.Programs.Version(ctx)
	if err != nil {
		return err
	}
	if stored, err := version.ParseMySQL(other.MySQLVersion); err != nil || !own.Opens(stored) {
		return task.Permanent(fmt.Errorf("it runs MySQL %s, whose data MySQL %s cannot clone; create the standby with that version", other.MySQLVersion, own))
	}
	return r.checkSettings(other)
}

// forward returns a local port that leads to the donor. The recipient logs in here, with this pod's certificate.
func (r Runner) forward(ctx context.Context, offer *link.Offer) (port int, _ error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	server := protocol.Server{Version: offer.Manifest.MySQLVersion, User: naming.AccountBackup, TLS: source.ServerTLS(*r.Task.Cluster, naming.IdentityBackup)}
	go link.Serve(ctx, listener, func(socket net.Conn) {
		recipient, err := server.Login(ctx, socket)
		var session net.Conn
		if err == nil {
			session, _, err = link.Open(ctx, *r.Task.Site, link.Message{Kind: link.Clone, Offer: offer})
		}
		if err != nil {
			r.Log.Error(err, "Failed to connect the recipient to the donor")
			return
		}
		recipient.Splice(session)
	})
	address, err := netip.ParseAddrPort(listener.Addr().String())
	return int(address.Port()), err
}

// awaitCommitted is primaryWith for the other site.
func (w *restoration) awaitCommitted(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, primaryTimeout)
	defer cancel()
	for {
		conn, reply, err := link.Open(ctx, *w.Task.Site, link.Message{Kind: link.Exchange})
		if err == nil {
			_ = conn.Close() // the reply has been read
			var state struct {
				Executed *gtid.Set `json:"executed"`
			}
			if json.Unmarshal(reply.State, &state) == nil && state.Executed != nil && state.Executed.Contains(w.plan.Set) {
				return nil
			}
		}
		if !backoff.Sleep(ctx, primaryPoll) {
			return errors.Join(errors.New("the other site has not confirmed that it has committed every transaction in the copy"), err)
		}
	}
}
