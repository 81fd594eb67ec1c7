// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	driver "github.com/go-sql-driver/mysql"
	"google.golang.org/grpc"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// This file is the replica's side of a session.

const (
	// format changes with the way in which a definition or a row is summed.
	format = 3
	// maxLag is the lag at which a replica needs all its resources to catch up.
	maxLag = 10 * time.Second
	// listChunk keeps a part of a listing within the size of a message.
	listChunk = 2000

	errNotRunning = unavailableError("its mysqld is not running")
)

type serverStream = grpc.BidiStreamingServer[wire.Document, wire.Document]

// peerRequest says who asks whom.
type peerRequest struct {
	Format  int    `json:"format"`
	Primary string `json:"primary"`
	Version string `json:"version"`
	Replica member `json:"replica"`
}

// refusal returns why a replica cannot be compared with the caller now, or nil.
func (r peerRequest) refusal(s *wire.Snapshot) error {
	switch {
	case r.Format != format:
		return unavailableError("its instance manager is of another release than the primary's")
	case s.GetState() != wire.State_STATE_RUNNING || s.GetServer() == nil:
		return errNotRunning
	case s.GetMysqlVersion() != r.Version && !r.isOneSeriesAheadOf(s):
		return unavailableError("it runs another version of MySQL than the primary")
	case s.GetLending():
		return unavailableError("it is the donor of a backup or a clone")
	case !r.isFollowedBy(s):
		return unavailableError("it does not replicate from the primary")
	case s.GetServer().GetLagMilliseconds() > maxLag.Milliseconds():
		return errBehind
	}
	return nil
}

// isOneSeriesAheadOf reports whether a member has stayed on the series from which the primary was upgraded.
func (r peerRequest) isOneSeriesAheadOf(s *wire.Snapshot) bool {
	primary, errPrimary := version.ParseMySQL(r.Version)
	own, errOwn := version.ParseMySQL(s.GetMysqlVersion())
	return errPrimary == nil && errOwn == nil && primary.Upgrades(own) && r.Replica.Name != naming.StandbySite
}

func (r peerRequest) isFollowedBy(s *wire.Snapshot) bool {
	marker, server := s.GetMarker(), s.GetServer()
	if r.Replica.Name == naming.StandbySite {
		return marker.GetClusterUid() == r.Replica.Incarnation && marker.GetFollowing() && server.GetOpen() && server.GetFeed().GetApplierError() == ""
	}
	return marker.GetIncarnation() == r.Replica.Incarnation && marker.GetRole() == wire.Role_ROLE_REPLICA && marker.GetSource() == r.Primary &&
		server.GetApplierRunning() && s.GetErrant() == ""
}

// checkMemory keeps the comparison from opening further tables in a full container. InnoDB never evicts one that has a
// foreign key. The buffer pool yields earlier than this.
func (s *service) checkMemory() error {
	if limit := s.paths.Cgroup.MemoryLimit(); limit > 0 && s.paths.Cgroup.MemoryInUse() > limit-2*mycnf.Margin(limit) {
		return unavailableError("it is short of memory; raise the memory limit if this lasts")
	}
	return nil
}

// Read implements wire.VerificationServer. It sends an error as a document, which the agents of two sites pass on.
func (s *service) Read(stream serverStream) error {
	own, err := s.open(stream.Context(), s.Reading)
	if err == nil {
		defer own.close()
		err = stream.Send(&wire.Document{})
	}
	for err == nil {
		err = s.answer(stream, own)
	}
	if errors.Is(err, io.EOF) {
		return nil
	} else if why, is := errors.AsType[unavailableError](err); is {
		return stream.Send(&wire.Document{Unavailable: why.Error()})
	}
	return stream.Send(&wire.Document{Failure: describe(err)})
}

// answer sends the parts of a listing and then an empty document, or an empty one once the snapshot is open and then
// the reading.
func (s *service) answer(stream serverStream, own *session) error {
	document, err := stream.Recv()
	if err != nil {
		return err
	}
	var r request
	if err := json.Unmarshal(document.GetJson(), &r); err != nil {
		return fmt.Errorf("decode the request: %w", err)
	}
	snapshot := s.snapshot()
	if err := errors.Join(r.refusal(snapshot), s.checkMemory()); err != nil {
		return err
	}
	if r.List {
		return sendListing(stream, own)
	}
	result, err := own.read(stream.Context(), r, func() { _ = stream.Send(&wire.Document{}) }) // the next call fails too
	if err != nil {
		return err
	}
	result.Coarse = r.isOneSeriesAheadOf(snapshot)
	return stream.Send(encode(result))
}

func sendListing(stream serverStream, own *session) error {
	keys, err := content.List(stream.Context(), own)
	if err != nil {
		return err
	}
	for chunk := range slices.Chunk(keys, listChunk) {
		if err := stream.Send(encode(chunk)); err != nil {
			return err
		}
	}
	return stream.Send(&wire.Document{})
}

func encode(value any) *wire.Document {
	text, _ := json.Marshal(value) //nolint:errchkjson // the types of this package can be encoded
	return &wire.Document{Json: text}
}

// describe omits the values that the message of a server may quote.
func describe(err error) string {
	if answer, is := errors.AsType[*driver.MySQLError](mysql.WithoutValues(err)); is {
		return answer.Error()
	}
	return err.Error()
}
