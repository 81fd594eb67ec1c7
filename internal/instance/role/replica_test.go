// SPDX-License-Identifier: Apache-2.0

package role

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// A replica whose source does not respond must report that, not that it waits for admission.
func TestAwaitAdmissionReportsReason(t *testing.T) {
	source := Answer{ClusterUID: "u", Primary: true, Known: true}
	locked := source
	locked.Locked = []string{"keelson_repl_1"}
	catchesUp := mysql.Status{Channel: mysql.Channel{Receiver: mysql.ReceiverConnected, SourceHost: "host-0"}}
	acknowledges := catchesUp
	acknowledges.ReplicaEnabled = true
	for name, c := range map[string]struct {
		st    mysql.Status
		asker fakeAsker
		want  string // empty if it need not wait
	}{
		"admitted":                    {catchesUp, fakeAsker{"db-0": source}, ""},
		"not admitted yet":            {catchesUp, fakeAsker{"db-0": locked}, "catching up until db-0 admits this instance as a member"},
		"the source does not respond": {catchesUp, fakeAsker{}, "the source db-0 is not responding"},
		"already acknowledging":       {acknowledges, fakeAsker{}, ""},
		"no source so far":            {mysql.Status{}, fakeAsker{}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			p := &pass{ctx: t.Context(), st: c.st, Engine: &Engine{Asker: c.asker, ClusterUID: "u", Compared: &Comparison{Source: "db-0"}}}
			var got string
			if err := p.awaitAdmission(Replica{Source: "db-0", Host: "host-0", Account: "keelson_repl_1", Acking: true}); err != nil {
				got = err.Error()
			}
			if got != c.want {
				t.Errorf("awaitAdmission() = %q, want %q", got, c.want)
			}
		})
	}
}

// mysqld deletes its relay logs, and any acknowledged writes in them, if the source is changed while the applier is
// stopped.
func TestLosesReceived(t *testing.T) {
	const source = "11111111-2222-3333-4444-555555555555"
	received, part := gtid.MustParse(source+":1-9"), gtid.MustParse(source+":1-7")
	applies := mysql.Channel{Applier: true}
	for name, c := range map[string]struct {
		channel  mysql.Channel
		memory   Memory
		executed gtid.Set
		want     bool
	}{
		"applier running":                       {applies, Memory{}, part, false},
		"applier stopped":                       {mysql.Channel{}, Memory{}, part, true},
		"applier just restarted after an error": {applies, Memory{applier: threadRetry{since: time.Now()}}, part, true},
		"everything applied":                    {mysql.Channel{}, Memory{}, received, false},
		"just started, backlog not applied":     {applies, Memory{applierStarted: time.Now(), backlog: received}, part, true},
		"just started, backlog applied":         {applies, Memory{applierStarted: time.Now(), backlog: part}, part, false},
		"started long ago, backlog not applied": {applies, Memory{applierStarted: time.Now().Add(-provenAfter), backlog: received}, part, false},
	} {
		t.Run(name, func(t *testing.T) {
			c.channel.Configured, c.channel.Received = true, received
			p := &pass{st: mysql.Status{Executed: c.executed, Channel: c.channel}, Engine: &Engine{Memory: &c.memory}}
			if got := p.losesReceived(); got != c.want {
				t.Errorf("losesReceived() = %v", got)
			}
		})
	}
}

func TestLackOfRoomStopsNoMember(t *testing.T) {
	e := Engine{NoRoom: "full"}
	for replica, want := range map[Replica]string{{Source: "db-0"}: "full", {Source: "db-0", Acking: true}: "", {}: ""} {
		if got := e.whyNotApply(replica); got != want {
			t.Errorf("%+v: got %q, want %q", replica, got, want)
		}
	}
}
